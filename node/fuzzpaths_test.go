package node

import (
	"fmt"
	"net/netip"

	"github.com/zyremesh/go-zyre/zre"
)

// In half of all runs, the fuzzer's peers accept preambles, and use reverse connections and relays.

// pathInput returns an input about paths that fits the state of a peer, or almost does.
func (f *fuzzer) pathInput() Input {
	id := pick(f, fuzzIDs[:3])
	switch f.n(8) {
	case 0:
		return &CallbackWanted{Peer: id, Nonce: 7}
	case 1:
		return &Listening{Ports: []uint16{80, 81}[:f.n(3)]}
	}
	in := &Reversed{Peer: id, Remote: netip.AddrPortFrom(pick(f, fuzzAddrs), f.port())}
	if p := f.e.peers.get(id); p != nil && p.mailbox != nil && f.n(4) > 0 {
		in.Replaces = p.mailbox.link
	}
	return in
}

// choosePath completes up as the driver would for the dial of its link.
func (f *fuzzer) choosePath(up *Up) {
	d := f.dials[up.Link]
	if f.n(8) > 0 {
		up.Peer = d.Peer
		up.Preambles = true
	}
	if len(d.Relays) > 0 && (len(d.Endpoints) == 0 || f.n(2) == 0) {
		up.Relay = pick(f, d.Relays)
	}
}

// pathMessage turns m into a message about paths.
func (f *fuzzer) pathMessage(m *zre.Msg) {
	id := pick(f, fuzzIDs)
	introduction := fmt.Sprintf("%s %s %s tcp://%s:%d", verbPeer, id, f.key(id), pick(f, fuzzHosts), f.port())
	m.Kind = zre.KindLeader
	m.Group = pathGroup
	m.Node = pick(f, []string{
		introduction, introduction, introduction, introduction[:f.n(len(introduction))],
		verbGone + " " + id.String(), verbReset, verbCallback + " 7", verbPorts + " 80 x",
	})
}

// checkPaths checks the state of reverse connections and relays.
func (o *observer) checkPaths() error {
	e := o.e
	intros := 0
	for _, p := range e.peers.sorted {
		intros += len(p.introductions())
		var h handoverState
		if p.path.extra != nil {
			h = p.path.extra.handover
		}
		path, relay := p.shownPath()
		switch {
		case relay.IsZero() == (path == Relayed):
			return fmt.Errorf("%s has the path %s and the relay %s", short(p.id), path, short(relay))
		case h.candidate != nil && (!p.visible() || !e.links.isLive(h.candidate)):
			return fmt.Errorf("%s has a probe without a session or a link", short(p.id))
		}
	}
	if intros != e.introduced.count {
		return fmt.Errorf("%d introductions are counted as %d", intros, e.introduced.count)
	}
	for _, relay := range e.introduced.relays {
		if !relay.visible() {
			return fmt.Errorf("%s has exited, and is still a relay", short(relay.id))
		}
	}
	return nil
}
