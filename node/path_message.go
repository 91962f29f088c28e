package node

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/internal/node/leaves"
	"github.com/zyremesh/go-zyre/zre"
)

// Messages about paths are LEADER messages for pathGroup, which has no members. Their text is a
// verb and its arguments. They are sent only to peers that accept preambles.
const (
	pathGroup   = "X-ZYRE-PATHS"
	maxPathText = 255

	verbPorts    = "ports"    // PORT…: the listeners that the sender's inbox serves
	verbCallback = "callback" // NONCE: open a connection to the sender
	verbPeer     = "peer"     // ID KEY ENDPOINT…: the sender relays to this peer
	verbGone     = "gone"     // ID: the sender no longer does
	verbUnrouted = "unrouted" // ID: like gone, but the sender has seen no sign of a crash; only in lossless sessions
	verbReset    = "reset"    // forget all of the sender's introductions
	verbLeaves   = "leaves"   // COUNT: the sender has that many leaves; only to leaves
)

// sendPathMsg sends a message about paths, if p can receive one.
func (e *Engine) sendPathMsg(now mono.Time, p *peer, text string, fx *Effects) {
	if p.canSend() && p.mailbox.acceptsPreambles {
		e.sendControl(now, p, &zre.Msg{Kind: zre.KindLeader, Group: pathGroup, Node: text}, fx)
	}
}

// pathMsg handles a message about paths. It ignores unknown verbs, so that later releases can add
// some.
func (e *Engine) pathMsg(now mono.Time, p *peer, text string, fx *Effects) {
	if !p.route().Preambles {
		return
	}
	verb, args, _ := strings.Cut(text, " ")
	switch verb {
	case verbPorts:
		p.extra().listenerPorts = parsePorts(args)
	case verbCallback:
		p.callbackRequested(args, e.cfg, fx)
	case verbPeer:
		e.peerIntroduced(now, p, args, fx)
	case verbGone, verbUnrouted:
		e.introductionWithdrawn(now, p, args, verb == verbUnrouted, fx)
	case verbReset:
		e.introduced.forget(p)
		e.budget.updateCharge(p)
	case verbLeaves:
		e.leaves.noteCount(now, p, leaves.ParseCount(args), e.peers.sorted)
	}
}

// Listening lists the ports of the other listeners that this node's inbox serves. The driver passes
// it to Step whenever they change. The ports are announced to peers, so that they can find the node
// behind an address and port.
type Listening struct{ Ports []uint16 }

func (*Listening) input() {}

func (i *Listening) String() string { return "listening" + formatPorts(i.Ports) }

func (e *Engine) listening(now mono.Time, in *Listening, fx *Effects) {
	e.listenerPorts = slices.Clone(in.Ports[:min(len(in.Ports), maxListeners)])
	for _, p := range slices.Clone(e.peers.sorted) { // a full queue removes its peer
		e.sendPorts(now, p, fx)
	}
}

func (e *Engine) sendPorts(now mono.Time, p *peer, fx *Effects) {
	e.sendPathMsg(now, p, verbPorts+formatPorts(e.listenerPorts), fx)
}

func formatPorts(ports []uint16) string {
	var b strings.Builder
	for _, port := range ports {
		fmt.Fprintf(&b, " %d", port)
	}
	return b.String()
}

func parsePorts(text string) (ports []uint16) {
	for word := range strings.FieldsSeq(text) {
		if port, err := strconv.ParseUint(word, 10, 16); err == nil && len(ports) < maxListeners {
			ports = append(ports, uint16(port))
		}
	}
	return ports
}

// ListenerAt returns the entered peer that has a listener at addr, and serves it through its inbox.
// A peer that is connected at that address takes precedence over those that only claim it. If
// several peers match equally well, the address is ambiguous, and ListenerAt reports false.
func (e *Engine) ListenerAt(addr netip.AddrPort) (zre.ID, bool) {
	host := addr.Addr().WithZone("")
	var connected, claiming []zre.ID
	for _, p := range e.peers.sorted {
		hasPort := p.path.extra != nil && slices.Contains(p.path.extra.listenerPorts, addr.Port())
		switch {
		case !hasPort || !p.visible():
		case p.route().Remote.Addr().WithZone("") == host, preamble.RelayedAddr(p.id) == host:
			connected = append(connected, p.id)
		case p.claimsAddr(host, e.statics):
			claiming = append(claiming, p.id)
		}
	}
	matches := connected
	if len(matches) == 0 {
		matches = claiming
	}
	if len(matches) != 1 {
		return zre.ID{}, false
	}
	return matches[0], true
}
