package tester

import (
	"fmt"
	"net/netip"
	"time"

	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// attack sends node a input that no correct node would send.
func (w *World) attack(f *Fault, a, b *host) {
	if !a.alive || a.isBlocked() || a.engine == nil {
		return
	}
	if f.Kind == Spoof {
		a.step(&node.Heard{Beacon: zre.Beacon{ID: b.id}, From: b.addr})
		return
	}
	if f.Kind == Forget || f.Kind == Malformed {
		a.corruptSession(f.Kind, f.X)
		return
	}
	id := zre.ID{0xee, byte(f.X), byte(f.X >> 8), 6: 0x40, 8: 0x80}
	at := netip.AddrPortFrom(machineAddr(200), uint16(f.X>>16)|1)
	switch f.Kind {
	case Impostor:
		id = b.id
	case Liar:
		at = b.inbox()
	}
	hello := zre.Msg{Kind: zre.KindHello, Seq: 1, Hello: &zre.Hello{
		Endpoint: "tcp://" + at.String(), Name: "stranger", Groups: []string{"ALL"},
	}, Status: byte(f.X >> 24)}
	msgs := []zre.Msg{hello}
	switch {
	case f.Kind == Early:
		msgs = []zre.Msg{
			{Kind: zre.KindWhisper, Seq: 1, Content: [][]byte{[]byte("early")}},
			{Kind: zre.KindPing, Seq: 1}, {Kind: zre.KindJoin, Seq: 2, Group: "EARLY", Status: 1}, {Kind: zre.KindGoodbye, Seq: 3},
		}
		if f.X&1 == 0 {
			id = b.id
		}
	case f.X&1 == 0:
		hello.Seq = uint16(f.X >> 32)
		msgs = []zre.Msg{hello, {Kind: zre.KindPing, Seq: hello.Seq + 1}}
		if f.X&4 == 0 {
			msgs = msgs[:1]
		}
	case f.X&2 == 0:
		for i := range 40 {
			msgs = append(msgs, zre.Msg{Kind: zre.KindJoin, Seq: uint16(i + 2), Status: byte(i), Group: fmt.Sprintf("G%d", i%7)})
		}
	}
	a.sendAsStranger(id, at.Addr(), msgs, w.since()+f.For)
}

// sendAsStranger connects to the inbox of h, sends msgs, and hangs up later.
func (h *host) sendAsStranger(id zre.ID, from netip.Addr, msgs []zre.Msg, until time.Duration) {
	h.lastIn += 2
	link := h.lastIn
	h.links[link] = &linkState{seen: sentState{up: true}}
	h.step(&node.Accepted{Link: link, Peer: id, Remote: netip.AddrPortFrom(from, 44000)})
	if h.links[link] != nil {
		h.step(&node.Read{Link: link, Msgs: msgs})
	}
	h.at(epoch.Add(min(until, h.sc.Span)), h, func() { h.lose(link, "eof") })
}

// corruptSession ends one of h's sessions with a wrong sequence number or with data that is not
// ZRE. Alternatively, it makes h receive data on a mailbox, which is meant only for sending.
func (h *host) corruptSession(k FaultKind, x uint64) {
	if n := uint64(len(h.watch.open)); k == Malformed && x&1 == 0 && n > 0 {
		h.step(&node.Read{Link: h.watch.open[x>>1%n], Msgs: []zre.Msg{
			{Kind: zre.KindWhisper, Seq: 2, Content: [][]byte{[]byte("backward")}}, {Kind: zre.KindGoodbye, Seq: 3},
		}})
		return
	}
	for _, c := range h.conns {
		if c.to != h || h.links[c.in] == nil || h.links[c.in].conn != c {
			continue
		}
		switch seq := uint16(40000); {
		case k == Malformed:
			h.step(&node.Malformed{Link: c.in, What: "cut"})
		default:
			if l := h.watch.ins[c.in]; l != nil && x&1 == 0 {
				seq = l.seq // a repetition
			}
			h.step(&node.Read{Link: c.in, Msgs: []zre.Msg{{Kind: zre.KindPing, Seq: seq}}})
		}
		return
	}
}
