package tester

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// slowReader is the queue between libzmq and a node that takes time for each message.
type slowReader struct {
	unread     []unreadMsg
	perMessage time.Duration
	nextAt     mono.Time // when the node is ready for the next message
	until      mono.Time // when it becomes fast again
}

type unreadMsg struct {
	from zre.ID
	msg  zre.Msg
}

// dueAt returns when the next message is read, or mono.Never.
func (r *slowReader) dueAt() mono.Time {
	if len(r.unread) == 0 {
		return mono.Never
	}
	return r.nextAt.Min(r.until)
}

// discard drops the unread messages of a node.
func (r *slowReader) discard(id zre.ID) {
	r.unread = slices.DeleteFunc(r.unread, func(u unreadMsg) bool { return u.from == id })
}

// read queues messages with the identity of their connection, and handles those that the node is ready for.
func (f *foreign) read(now mono.Time, in *node.Read, fx *node.Effects) {
	i := slices.IndexFunc(f.ins, func(l foreignIn) bool { return l.link == in.Link })
	if i < 0 {
		return
	}
	for _, m := range in.Msgs {
		f.reader.unread = append(f.reader.unread, unreadMsg{f.ins[i].id, m})
	}
	f.readQueued(now, fx)
}

func (f *foreign) readQueued(now mono.Time, fx *node.Effects) {
	r := &f.reader
	for now >= r.dueAt() {
		u := r.unread[0]
		r.unread = r.unread[1:]
		r.nextAt = now.Add(r.perMessage)
		f.readOne(now, u.from, &u.msg, fx)
	}
}

func (f *foreign) readOne(now mono.Time, id zre.ID, m *zre.Msg, fx *node.Effects) {
	if m.Kind == zre.KindHello {
		f.hello(now, id, m, fx)
		return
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

func (f *foreign) hello(now mono.Time, id zre.ID, m *zre.Msg, fx *node.Effects) {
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
	p.ready = true
	p.want = 1
	p.lastHeard = now
	if m.Seq != 1 {
		f.remove(p, fx)
		return
	}
	p.name = m.Hello.Name
	p.groups = slices.Clone(m.Hello.Groups)
	p.status = m.Status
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
