package gossip

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// worldWire connects a leaf to a hub.
type worldWire struct {
	leaf, hub     *party
	atLeaf, atHub Link
}

type letter struct {
	at   mono.Time
	to   *party
	link Link
	msg  Msg
}

func (w *world) connect(p *party, d Dial) {
	hub := w.at(d.Endpoint)
	if hub == nil {
		p.step(&Lost{Link: d.Link, Why: "refused"})
		return
	}
	wire := &worldWire{leaf: p, hub: hub, atLeaf: d.Link, atHub: hub.next}
	hub.next += 2
	w.wires = append(w.wires, wire)
	up := &Up{Link: d.Link}
	if hub.czmq != nil {
		hub.czmq.leaves = append(hub.czmq.leaves, &czmqLeaf{link: wire.atHub, heard: w.now})
	} else {
		up.Hub = zre.ID{0xEE, byte(hub.index)}
		hub.step(&Accepted{Link: wire.atHub})
	}
	p.step(up)
}

// send delivers a message to the other end of a connection.
func (w *world) send(from *party, link Link, m Msg) {
	for _, wire := range w.wires {
		to, at := wire.hub, wire.atHub
		switch {
		case wire.leaf == from && wire.atLeaf == link:
		case wire.hub == from && wire.atHub == link:
			to, at = wire.leaf, wire.atLeaf
		default:
			continue
		}
		w.mail = append(w.mail, letter{w.now.Add(time.Millisecond), to, at, m})
		if m.Kind == KindPublish && !(from.e != nil && !from.id.IsZero() && m.Key == from.id.String() && m.Value == from.e.own) {
			w.said++
		}
	}
	if from.e != nil {
		from.e.Step(w.now, &Wrote{Link: link, Bytes: m.Size()}, &Effects{})
	}
}

// cut ends a connection of p. Messages in flight arrive if flush is true.
func (w *world) cut(p *party, link Link, flush bool) {
	i := slices.IndexFunc(w.wires, func(x *worldWire) bool {
		return x.leaf == p && x.atLeaf == link || x.hub == p && x.atHub == link
	})
	if i < 0 {
		return
	}
	wire := w.wires[i]
	if flush {
		w.deliverTo(wire)
	}
	w.wires = slices.DeleteFunc(w.wires, func(x *worldWire) bool { return x == wire })
	for _, end := range []struct {
		p    *party
		link Link
	}{{wire.leaf, wire.atLeaf}, {wire.hub, wire.atHub}} {
		w.mail = slices.DeleteFunc(w.mail, func(l letter) bool { return l.to == end.p && l.link == end.link })
		if end.p != p || !flush {
			end.p.hungUp(end.link)
		}
	}
}

func (w *world) deliverTo(wire *worldWire) {
	for {
		i := slices.IndexFunc(w.mail, func(l letter) bool {
			return l.to == wire.leaf && l.link == wire.atLeaf || l.to == wire.hub && l.link == wire.atHub
		})
		if i < 0 {
			return
		}
		l := w.mail[i]
		w.mail = slices.Delete(w.mail, i, i+1)
		l.to.receive(l.link, l.msg)
	}
}

func (p *party) hungUp(link Link) {
	if p.czmq != nil {
		p.czmq.leaves = slices.DeleteFunc(p.czmq.leaves, func(l *czmqLeaf) bool { return l.link == link })
		return
	}
	p.step(&Lost{Link: link, Why: "cut"})
}

func (p *party) receive(link Link, m Msg) {
	if p.czmq != nil && p.alive {
		p.czmq.take(p, link, m)
		return
	}
	p.step(&Read{Link: link, Msgs: []Msg{m}})
}
