package tester

import (
	"slices"

	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// inboundSeq is a connection to our inbox, with the number of its last message.
type inboundSeq struct {
	id      zre.ID
	counted bool // seq is the number of the last message
	seq     uint16
}

// verdict is the reaction that a Read requires from the engine.
type verdict uint8

const (
	anyEffect      verdict = iota // any effect is allowed
	noEffect                      // before HELLO: no effect is allowed
	mustClose                     // a gap, or GOODBYE: the link must be closed
	inOrder                       // a link of ours continues with the next numbers, without a gap
	ignoreMessages                // mailboxes only send: nothing read there reaches the application
)

// checkRead examines a Read before the engine does. It counts the messages of each
// connection itself.
func (w *checker) checkRead(in node.Input) {
	w.verdict = anyEffect
	switch in := in.(type) {
	case *node.Accepted:
		w.ins[in.Link] = &inboundSeq{id: in.Peer}
	case *node.Lost:
		delete(w.ins, in.Link)
	case *node.Malformed:
		w.verdict = mustClose
	case *node.Read:
		if in.Link.Dialled() {
			w.verdict = ignoreMessages
		} else if l := w.ins[in.Link]; l != nil {
			ours := l.counted && w.fromOurs(in.Link)
			w.verdict = w.judge(l, in.Msgs)
			if w.verdict == anyEffect && ours {
				w.verdict = inOrder
			}
		}
	}
}

// isNextSeq reports whether seq may follow last. The numbers may wrap around after lastCommon.
func isNextSeq(last, seq uint16) bool {
	wrapsEarly := last == lastCommon && seq == 0
	return seq == last+1 || wrapsEarly
}

// judge checks that HELLO has sequence 1, each later message has the next number, and
// nothing precedes HELLO. It accepts anything after a session that we ended.
func (w *checker) judge(l *inboundSeq, msgs []zre.Msg) (v verdict) {
	_, visible := slices.BinarySearchFunc(w.h.talkerApp.peers, l.id, byKnown)
	for i := range msgs {
		m := &msgs[i]
		_, said := slices.BinarySearchFunc(w.greetedBy, l.id, zre.ID.Compare)
		switch {
		case m.Kind == zre.KindHello && m.Seq != 1:
			return mustClose
		case m.Kind == zre.KindHello:
			if k, found := slices.BinarySearchFunc(w.greetedBy, l.id, zre.ID.Compare); !found {
				w.greetedBy = slices.Insert(w.greetedBy, k, l.id)
			}
			l.counted = true
			v = anyEffect
		case !said:
			v = noEffect
		case visible && l.counted && !isNextSeq(l.seq, m.Seq):
			return mustClose
		case visible && l.counted && m.Kind == zre.KindGoodbye:
			return mustClose
		default:
			l.counted = true
		}
		l.seq = m.Seq
	}
	return v
}

// checkVerdict compares the effects with the verdict.
func (w *checker) checkVerdict(in node.Input, fx *node.Effects) {
	var link node.Link
	switch in := in.(type) {
	case *node.Read:
		link = in.Link
	case *node.Malformed:
		link = in.Link
	}
	closed := slices.ContainsFunc(fx.Closes, func(c node.Close) bool { return c.Link == link && c.Reason != noHello })
	switch w.verdict {
	case noEffect:
		id := w.ins[link].id
		wasReported := slices.ContainsFunc(fx.Events, func(ev node.Event) bool { return ev.Peer == id })
		sent := slices.ContainsFunc(fx.Sends, func(s node.Send) bool { return w.leadsTo(s.Link, id) })
		if closed || wasReported || sent {
			w.fail("early", "%s precedes HELLO but is not ignored:\n%s", in, fx)
		}
	case mustClose:
		if !closed && !w.stopped {
			w.fail("sequence", "%s: the link was not closed", in)
		}
	case inOrder:
		for i := range fx.Events {
			if ev := &fx.Events[i]; ev.Kind == node.Exit && ev.Reason == node.ReasonSequence {
				w.fail("sequence", "%s: the messages are in order, but there is %s", in, ev)
			}
		}
	case ignoreMessages:
		for i := range fx.Events {
			ev := &fx.Events[i]
			isFromMessage := ev.Kind >= node.Join && ev.Kind <= node.Shout
			blamesMessage := ev.Reason == node.ReasonSequence || ev.Reason == node.ReasonProtocol
			isExitForMessage := ev.Kind == node.Exit && blamesMessage
			if isFromMessage || isExitForMessage {
				w.fail("dealer", "%s: messages from a mailbox must be ignored, but there is %s", in, ev)
			}
		}
	}
}

// noHello is the reason for which the engine closes connections without HELLO.
const noHello = "no HELLO"

// fromOurs reports whether a connection to our inbox comes from one of our engines.
func (w *checker) fromOurs(link node.Link) bool {
	l := w.h.links[link]
	return l != nil && l.conn != nil && l.conn.from.spec.Kind == Ours
}

// leadsTo reports whether a link of ours leads to id.
func (w *checker) leadsTo(link node.Link, id zre.ID) bool {
	l := w.h.links[link]
	return l != nil && l.conn != nil && l.conn.toID == id
}
