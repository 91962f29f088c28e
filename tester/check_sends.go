package tester

import (
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// sentState describes what was sent through a mailbox.
type sentState struct {
	up, greeted bool
	sentGoodbye bool // GOODBYE was sent
	seq         uint16
	status      byte
	peer        zre.ID // the peer that the engine expects there
	// queued is the number of messages that the network has not accepted, and moved when it
	// last accepted one.
	queued int
	moved  mono.Time
	// ahead is the number of these messages up to and including an unanswered PING. asked is when the network
	// accepted that PING.
	ahead int
	asked mono.Time
	// lastPing is the number of queued messages up to and including the latest PING.
	lastPing int
	// reportedAt is when the last report arrived, and reportsReturned when one last ended a pause of outageGap.
	reportedAt, reportsReturned mono.Time
	// After a HELLO that resumes a session, resendsDue messages must still follow. resendsQueued is how many
	// of the queued messages are that HELLO or resent. Only they may exceed the limit of the queue.
	resendsDue, resendsQueued int
}

// send checks a message: HELLO comes first, with sequence 1, and once. Each message has
// the next number. Status and groups are ours.
func (w *checker) send(s *node.Send) error {
	l := w.h.links[s.Link]
	if l != nil && !s.Link.Dialled() {
		return w.checkReport(l, s.Msg)
	}
	if l == nil || !l.seen.up {
		return fmt.Errorf("the link is not open")
	}
	v := &l.seen
	switch hello := s.Msg.Kind == zre.KindHello; {
	case !v.greeted && (!hello || s.Seq != 1):
		return fmt.Errorf("the first message must be HELLO with sequence 1")
	case v.greeted && hello:
		return fmt.Errorf("a second HELLO")
	case v.greeted && s.Seq != v.seq+1 && (v.seq != lastCommon || s.Seq != 0):
		return fmt.Errorf("the last sequence was %d", v.seq)
	}
	if v.seq = s.Seq; v.queued == 0 {
		v.moved = w.awakeTime()
	}
	v.queued++
	switch s.Msg.Kind {
	case zre.KindHello:
		return w.hello(s, v)
	case zre.KindJoin, zre.KindLeave:
		v.status++
		if s.Msg.Status != v.status {
			return fmt.Errorf("expected status %d", v.status)
		}
	case zre.KindElect, zre.KindLeader:
		w.h.report.Votes++
	case zre.KindGoodbye:
		v.sentGoodbye = true
	case zre.KindPing:
		to := w.mailboxPeer(l)
		w.pinged[to] = w.awakeTime()
		v.lastPing = v.queued
		if v.ahead == 0 && v.asked <= w.timeouts.lastHeard[to].awake {
			v.ahead = v.queued
		}
	case zre.KindWhisper, zre.KindShout:
		if v.resendsDue > 0 {
			v.resendsDue--
		} else if v.queued > w.limits.QueueMsgs {
			return fmt.Errorf("%d messages are queued", v.queued)
		}
		if len(s.Msg.Content) == 0 {
			return fmt.Errorf("no content: the C implementation would read the next event as the content")
		}
	}
	return nil
}

func (w *checker) hello(s *node.Send, v *sentState) error {
	w.checkResume(s.Msg.Hello, w.h.links[s.Link])
	w.hellos++
	w.h.report.Hellos++
	w.h.greets[w.h.links[s.Link].conn.to.n]++
	w.timeouts.greeted(w.mailboxPeer(w.h.links[s.Link]), w.awakeTime())
	v.greeted, v.status = true, s.Msg.Status
	i, _ := slices.BinarySearch(w.open, s.Link)
	w.open = slices.Insert(w.open, i, s.Link)
	if s.Msg.Status != w.status || !slices.Equal(s.Msg.Hello.Groups, w.own) {
		return fmt.Errorf("expected groups %v with status %d", w.own, w.status)
	}
	if want := fmt.Sprintf("tcp://%s:%d", w.h.links[s.Link].conn.fromAddr, w.h.port); s.Msg.Hello.Endpoint != want {
		return fmt.Errorf("expected endpoint %s", want)
	}
	return nil
}
