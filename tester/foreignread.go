package tester

import (
	"fmt"
	"math"
	"net/netip"
	"slices"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// read handles messages by the identity of their connection.
func (f *foreign) read(now mono.Time, in *node.Read, fx *node.Effects) {
	i := slices.IndexFunc(f.ins, func(l foreignIn) bool { return l.link == in.Link })
	if i < 0 {
		return
	}
	id, addr := f.ins[i].id, f.ins[i].addr
	for k := range in.Msgs {
		m := &in.Msgs[k]
		if m.Kind == zre.KindHello {
			f.hello(now, id, addr, m, fx)
			continue
		}
		// Number 65535 may only fill the sequence: see docs/design/sessions.md.
		if isVote(m.Kind) && !f.votes && m.Seq != math.MaxUint16 {
			f.strayVoter = id
		}
		// Messages from unknown peers, or before HELLO, are dropped.
		if p := f.peer(id); p != nil && p.ready && f.inOrder(p, m, fx) {
			p.lastHeard = now
			f.message(p, m, fx)
		}
	}
}

func (f *foreign) hello(now mono.Time, id zre.ID, from netip.Addr, m *zre.Msg, fx *node.Effects) {
	ep, err := zre.ParseEndpoint(m.Hello.Endpoint)
	if err != nil || ep == (zre.Endpoint{Host: f.home(), Port: f.cfg.Port}) {
		return
	}
	p := f.peer(id)
	if p != nil && p.ready {
		f.remove(p, fx)
		p = nil
	}
	if p == nil {
		p = f.meet(now, id, ep, fx)
	}
	p.ready, p.want, p.lastHeard = true, 1, now
	if m.Seq != 1 {
		f.remove(p, fx)
		return
	}
	p.name, p.groups, p.status = m.Hello.Name, slices.Clone(m.Hello.Groups), m.Status
	fx.Events = append(fx.Events, node.Event{Kind: node.Enter, Peer: id, Name: p.name, Endpoint: ep.String()})
	for _, g := range p.groups {
		fx.Events = append(fx.Events, node.Event{Kind: node.Join, Peer: id, Name: p.name, Group: g})
	}
	f.peerEntered(p, fx)
}

func isVote(k zre.Kind) bool { return k == zre.KindElect || k == zre.KindLeader }

// inOrder counts a message, and removes the peer after a gap.
func (f *foreign) inOrder(p *foreignPeer, m *zre.Msg, fx *node.Effects) bool {
	if m.Kind > zre.KindPingOK && f.unknown == unknownSkipped {
		return false
	}
	seq, want := m.Seq, p.want+1
	if m.Kind > zre.KindPingOK && f.unknown == unknownRemoves {
		seq = 0
	}
	if p.want == f.wrap {
		want = 0
	}
	if seq != want {
		if !f.stallsOnGap {
			f.remove(p, fx)
		}
		return false
	}
	p.want = want
	return true
}

func (f *foreign) message(p *foreignPeer, m *zre.Msg, fx *node.Effects) {
	switch m.Kind {
	case zre.KindWhisper:
		fx.Events = append(fx.Events, node.Event{Kind: node.Whisper, Peer: p.id, Name: p.name, Frames: m.Content})
	case zre.KindShout:
		fx.Events = append(fx.Events, node.Event{Kind: node.Shout, Peer: p.id, Name: p.name, Group: m.Group, Frames: m.Content})
	case zre.KindPing:
		f.send(p, zre.Msg{Kind: zre.KindPingOK}, fx)
	case zre.KindJoin, zre.KindLeave:
		f.membership(p, m, fx)
		f.groupChanged(p, m, fx)
	case zre.KindElect, zre.KindLeader:
		if f.votes {
			f.vote(p, m, fx)
		}
	}
}

func (f *foreign) membership(p *foreignPeer, m *zre.Msg, fx *node.Effects) {
	p.status++
	if p.status != m.Status {
		if f.asserts {
			f.crashBy = p.id
			f.crash = fmt.Sprintf("%s of %.40q with status %d, expected %d, from %s", m.Kind, m.Group, m.Status, p.status, p.name)
		}
		p.status = m.Status
	}
	ev := node.Event{Kind: node.Join, Peer: p.id, Name: p.name, Group: m.Group}
	if m.Kind == zre.KindJoin {
		p.groups = append(p.groups, m.Group)
	} else {
		p.groups = slices.DeleteFunc(p.groups, func(g string) bool { return g == m.Group })
		ev.Kind = node.Leave
	}
	fx.Events = append(fx.Events, ev)
}
