// Package pathmtu detects MTU black holes: paths that deliver small packets and silently drop
// large ones.
//
// On such a path, handshakes and heartbeats succeed, so the peer looks healthy. A connection stalls
// at its first full-sized TCP segment, and every retry stalls at the same point. Timeouts alone
// cannot distinguish that from an outage, so this package probes the path, but only on demand or
// after something has stalled. It costs a healthy node no traffic and no wake-ups.
//
// The doctor uses the same kind of probe to measure packet loss: see [MeasureLoss].
package pathmtu

import (
	"cmp"
	"fmt"
	"net/netip"
	"runtime"
	"strings"

	"github.com/zyremesh/go-zyre/zyre"
)

// safeMTU is suggested when the limit of the path is unknown. It is the minimum of IPv6, so
// nearly every tunnel carries it.
const safeMTU = 1280

// A Hole describes an MTU black hole between this host and a peer. It is also the error of a
// command that cannot continue because of it.
type Hole struct {
	Peer      zyre.ID
	Name      string     // the name that the peer claims
	Host      netip.Addr // the peer's address
	Interface string     // the local interface toward the peer; empty if unknown

	// Passes is the size of the largest probe that arrived, and Dropped is the size of the probes
	// that were lost. Both are in bytes, including IP headers. Both are zero if the hole was
	// inferred from a stall.
	Passes, Dropped int
	// Inbound is true if the lost packets are those that the peer sends.
	Inbound bool
	// Relayed is true if the hole may be on either side of a relay.
	Relayed bool
}

func (h *Hole) Error() string {
	direction := "to or from"
	switch {
	case h.Inbound:
		direction = "from"
	case h.Passes > 0:
		direction = "to"
	}
	return fmt.Sprintf("large packets %s %s do not arrive, probably because of an MTU black hole", direction, h.peer())
}

func (h *Hole) peer() string { return fmt.Sprintf("%q at %s", h.Name, h.Host) }

// Text describes the evidence in complete sentences.
func (h *Hole) Text() string {
	switch {
	case h.Passes > 0:
		return fmt.Sprintf("The path to %s is an MTU black hole: small packets (up to about %d bytes) pass, "+
			"but large ones (%d bytes) are silently dropped. Large messages, calls and files stall.", h.peer(), h.Passes, h.Dropped)
	case h.Relayed:
		return fmt.Sprintf("The path through a relay to %s seems to be an MTU black hole: small packets pass, but large ones do not.", h.peer())
	case h.Inbound:
		return fmt.Sprintf("Messages from %s have stalled, although it accepts new connections. The likely cause is an MTU black hole: "+
			"small packets pass, but large ones from that host do not. Run zyre doctor there to confirm it.", h.peer())
	}
	return fmt.Sprintf("The connection with %s keeps stalling, although the peer is running. The likely cause is an MTU black hole: "+
		"small packets pass, but large ones do not.", h.peer())
}

// Advice returns the fix for every supported system, in the format of zyre.Finding.Advice.
func (h *Hole) Advice() string { return h.adviceOn(runtime.GOOS) }

// adviceOn returns the advice for a host that runs goos. The commands for other systems contain
// the interface name that is most common there.
func (h *Hole) adviceOn(goos string) string {
	names := map[string]string{"linux": "eth0", "darwin": "en0", "windows": "Ethernet"}
	if !h.Relayed {
		names[goos] = cmp.Or(h.Interface, names[goos])
	}
	family := "ipv4"
	if h.Host.Is6() {
		family = "ipv6"
	}
	sender := "this host"
	switch {
	case h.Inbound:
		sender = "the peer's host"
	case h.Passes == 0:
		sender = "the sending host"
	}
	where := "this host's interface"
	if h.Relayed {
		where = "the relay's interfaces" // the relay terminates both TCP connections
		sender = "the host whose packets are dropped"
	}
	mtu := cmp.Or(h.Passes, safeMTU)
	// TCP derives the segment size of both directions from the smaller MTU of the two hosts.
	const form = `Lower the MTU of %[7]s to %[1]d, which fixes both directions. On Linux:
sudo ip link set dev %[2]s mtu %[1]d

On macOS:
sudo ifconfig %[3]s mtu %[1]d

On Windows, as administrator:
netsh interface %[5]s set subinterface "%[4]s" mtu=%[1]d store=persistent

Or, if %[6]s runs Linux, enable TCP's MTU probing there:
sudo sysctl -w net.ipv4.tcp_mtu_probing=1`
	return fmt.Sprintf(form, mtu, names["linux"], names["darwin"], names["windows"], family, sender, where)
}

// Lines returns the text and the advice as lines for a log, with one line for each command.
func (h *Hole) Lines() []string {
	lines := []string{h.Text()}
	for paragraph := range strings.SplitSeq(h.Advice(), "\n\n") {
		lines = append(lines, strings.ReplaceAll(paragraph, "\n", " "))
	}
	return lines
}
