package netlab

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
)

// Direction is a direction as seen from a host.
type Direction string

// The directions.
const (
	In   Direction = "in"
	Out  Direction = "out"
	Both Direction = "both"
)

// faults describes what the bridges do to packets.
type faults struct {
	cut          map[portPair]bool
	loss         int            // packets lost of 1000, at each bridge
	datagramLoss int            // UDP datagrams lost of 1000, in addition
	portLoss     map[string]int // packets lost of 1000 to and from each port, in addition
}

// portPair is one direction through a bridge, between two ports. An empty name is any
// port.
type portPair struct{ from, to string }

func comparePortPairs(a, b portPair) int {
	return cmp.Or(strings.Compare(a.from, b.from), strings.Compare(a.to, b.to))
}

// Cut drops all packets to the host, from it, or both, on one interface, until Mend.
// Neither side is notified, as the link stays up.
func (h *Host) Cut(ctx context.Context, iface string, d Direction) error {
	port := h.port(iface)
	return h.lab.change(ctx, func(f *faults) {
		f.cut[portPair{from: port}] = f.cut[portPair{from: port}] || d != In
		f.cut[portPair{to: port}] = f.cut[portPair{to: port}] || d != Out
	})
}

// CutFrom drops all packets from other to h, on interfaces of the same bridge, until
// Mend. The other direction stays open: unless it is cut too, ARP and IPv6 neighbor
// discovery still pass, because h could not send without their replies.
func (h *Host) CutFrom(ctx context.Context, iface string, other *Host, otherIface string) error {
	from, to := other.port(otherIface), h.port(iface)
	return h.lab.change(ctx, func(f *faults) { f.cut[portPair{from, to}] = true })
}

// Split drops all packets between the hosts of one side and those of the other, on their
// interfaces of this name, until Mend. All pairs are cut at the same instant.
func (l *Lab) Split(ctx context.Context, iface string, one, other []*Host) error {
	return l.change(ctx, func(f *faults) {
		for _, a := range one {
			for _, b := range other {
				f.cut[portPair{a.ports[iface], b.ports[iface]}] = true
				f.cut[portPair{b.ports[iface], a.ports[iface]}] = true
			}
		}
	})
}

// SetCuts atomically replaces all cuts and splits of the lab. Each pair is a sender and a receiver,
// and is cut on their interfaces of this name as by [Host.CutFrom]. Packet loss is not affected.
func (l *Lab) SetCuts(ctx context.Context, iface string, pairs [][2]*Host) error {
	return l.change(ctx, func(f *faults) {
		clear(f.cut)
		for _, pair := range pairs {
			f.cut[portPair{pair[0].ports[iface], pair[1].ports[iface]}] = true
		}
	})
}

// Mend undoes Cut, CutFrom and Split on an interface of the host.
func (h *Host) Mend(ctx context.Context, iface string) error {
	port := h.port(iface)
	return h.lab.change(ctx, func(f *faults) {
		maps.DeleteFunc(f.cut, func(w portPair, _ bool) bool { return w.from == port || w.to == port })
	})
}

// Lose makes bridges and radios drop of1000 out of every 1000 packets at random. Passing 0 disables
// the loss.
func (l *Lab) Lose(ctx context.Context, of1000 int) error {
	return l.setLoss(ctx, of1000, func(f *faults) { f.loss = of1000 })
}

// Lose is like [Lab.Lose], and in addition to it, but drops only packets that one interface of the
// host sends or receives.
func (h *Host) Lose(ctx context.Context, iface string, of1000 int) error {
	port := h.port(iface)
	if port == "" {
		return fmt.Errorf("netlab: cannot drop the packets of %s: the interface is not attached to a network", iface)
	}
	return h.lab.setLoss(ctx, of1000, func(f *faults) {
		if f.portLoss == nil {
			f.portLoss = map[string]int{}
		}
		f.portLoss[port] = of1000
	})
}

// LoseDatagrams is like Lose, but drops only UDP datagrams, such as beacons.
func (l *Lab) LoseDatagrams(ctx context.Context, of1000 int) error {
	return l.setLoss(ctx, of1000, func(f *faults) { f.datagramLoss = of1000 })
}

// setLoss validates a loss rate, and then applies the change that sets it.
func (l *Lab) setLoss(ctx context.Context, of1000 int, set func(*faults)) error {
	if of1000 < 0 || of1000 > 1000 {
		return fmt.Errorf("netlab: invalid loss of %d in 1000 packets: must be between 0 and 1000", of1000)
	}
	return l.change(ctx, set)
}

// Limit caps an interface's outgoing traffic at rate bits per second. It queues up to 100 ms of
// data plus 8 KiB, and drops the rest. The kernel must support the tbf qdisc.
func (h *Host) Limit(ctx context.Context, iface string, rate int) error {
	// Without this, the queue would accept or drop up to 64 KiB as one packet.
	if err := ip(ctx, h.ns, "link set "+iface+" gso_max_segs 1"); err != nil {
		return err
	}
	return shape(ctx, h.ns, iface, rate)
}

// Throttle is like Limit, but it also limits what the interface receives. A rate
// of 0 ends an earlier Throttle.
func (h *Host) Throttle(ctx context.Context, iface string, rate int) error {
	if err := h.Limit(ctx, iface, rate); err != nil {
		return err
	}
	if r := h.radio(iface); r != nil {
		r.throttle(h.port(iface), rate)
		return nil
	}
	return shape(ctx, h.lab.bridgeNamespace, h.port(iface), rate)
}

// shape limits what a device sends, or ends the limit if rate is 0.
func shape(ctx context.Context, ns, device string, rate int) error {
	change := []string{"replace", "dev", device, "root", "tbf", "rate", fmt.Sprintf("%dbit", rate), "burst", "8k", "latency", "100ms"}
	if rate == 0 {
		change = []string{"del", "dev", device, "root"}
	}
	_, err := pipe(ctx, "", "tc", append([]string{"-n", ns, "qdisc"}, change...)...)
	return err
}

// MendAll removes all cuts and packet loss.
func (l *Lab) MendAll(ctx context.Context) error {
	return l.change(ctx, func(f *faults) { *f = faults{cut: map[portPair]bool{}} })
}

func (h *Host) port(iface string) string {
	h.lab.mu.Lock()
	defer h.lab.mu.Unlock()
	return h.ports[iface]
}

// radio returns the relay of an interface, or nil if it is not on a radio.
func (h *Host) radio(iface string) *relay {
	h.lab.mu.Lock()
	defer h.lab.mu.Unlock()
	return h.radios[iface]
}

// change changes the faults, and applies all of them at once.
func (l *Lab) change(ctx context.Context, how func(*faults)) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.faults.cut == nil {
		l.faults.cut = map[portPair]bool{}
	}
	how(&l.faults)
	for _, r := range l.relays {
		r.obey(l.faults)
	}
	_, err := pipe(ctx, l.faults.rules(), "ip", "netns", "exec", l.bridgeNamespace, "nft", "-f", "-")
	return err
}

// isOneWay reports whether p is cut between two specific ports, while its reverse is not.
func (f *faults) isOneWay(p portPair) bool {
	return p.from != "" && p.to != "" && f.cut[p] && !f.cut[portPair{p.to, p.from}]
}

// drops reports whether a frame between two ports of a radio is lost.
func (f *faults) drops(p portPair, frame []byte) bool {
	isExempt := f.isOneWay(p) && isAddressResolution(frame)
	isPairCut := f.cut[p] && !isExempt
	isCut := isPairCut || f.cut[portPair{from: p.from}] || f.cut[portPair{to: p.to}]
	return isCut || isLost(f.loss) || isLost(f.portLoss[p.from]) || isLost(f.portLoss[p.to])
}

func isLost(of1000 int) bool { return of1000 > 0 && rand.IntN(1000) < of1000 }

// rules returns a transaction that replaces the whole table. It first adds the table, so
// that there is one to delete.
func (f *faults) rules() string {
	var b, oneWay strings.Builder
	b.WriteString("table bridge zyre {\n}\ndelete table bridge zyre\n" +
		"table bridge zyre {\n chain wires {\n  type filter hook forward priority 0\n")
	for _, w := range slices.SortedFunc(maps.Keys(f.cut), comparePortPairs) {
		if !f.cut[w] {
			continue
		}
		if f.isOneWay(w) {
			fmt.Fprintf(&oneWay, "  iifname %q oifname %q drop\n", w.from, w.to)
			continue
		}
		b.WriteString("  ")
		if w.from != "" {
			fmt.Fprintf(&b, "iifname %q ", w.from)
		}
		if w.to != "" {
			fmt.Fprintf(&b, "oifname %q ", w.to)
		}
		b.WriteString("drop\n")
	}
	if f.loss > 0 {
		fmt.Fprintf(&b, "  numgen random mod 1000 <= %d drop\n", f.loss-1)
	}
	for _, port := range slices.Sorted(maps.Keys(f.portLoss)) {
		if loss := f.portLoss[port]; loss > 0 {
			fmt.Fprintf(&b, "  iifname %q numgen random mod 1000 <= %d drop\n", port, loss-1)
			fmt.Fprintf(&b, "  oifname %q numgen random mod 1000 <= %d drop\n", port, loss-1)
		}
	}
	if f.datagramLoss > 0 {
		fmt.Fprintf(&b, "  meta l4proto udp numgen random mod 1000 <= %d drop\n", f.datagramLoss-1)
	}
	if oneWay.Len() > 0 {
		b.WriteString("  ether type arp accept\n  icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept\n")
		b.WriteString(oneWay.String())
	}
	b.WriteString(" }\n}\n")
	return b.String()
}
