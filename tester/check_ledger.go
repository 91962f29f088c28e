package tester

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// sessionCounts counts the whispers and shouts to and from one peer. The numbers that the engine sends when it
// acknowledges or resumes must agree with them. Our direction begins with a HELLO that does not resume. It
// can outlast an EXIT, if that HELLO has crossed the peer's. The other direction begins with ENTER.
type sessionCounts struct {
	accepted int // from our application
	acked    int // the highest number in the peer's reports
	waiting  int // accepted since the mailbox broke

	delivered int       // to our application
	owedOn    node.Link // the link that brought messages which we have not acknowledged; 0 if there are none
	owedSince mono.Time // on the clock of awakeTime; valid if owedOn is set
}

const (
	// maxInFlight is how many messages may be unacknowledged on an open mailbox, beyond the limit of its queue.
	maxInFlight = 256 << 10
	// ackDelay is the longest that a message may wait for its acknowledgment.
	ackDelay = 100 * time.Millisecond
)

// parseReport returns the number of messages that a report acknowledges.
func parseReport(m *zre.Msg) (count int, ok bool) {
	text, isAck := strings.CutPrefix(m.Node, "ack,")
	count, err := strconv.Atoi(text)
	return count, isAck && err == nil
}

// parseResume returns the counts of a HELLO that asks to resume a session: how many messages were sent
// in it, and how many of them follow again.
func parseResume(h *zre.Hello) (sent, resent int, ok bool) {
	text, _ := h.Headers.Get(sessionHeader)
	fields := strings.Split(text, ",")
	if len(fields) != 7 {
		return 0, 0, false
	}
	sent, errSent := strconv.Atoi(fields[4])
	resent, errResent := strconv.Atoi(fields[5])
	return sent, resent, errSent == nil && errResent == nil
}

// counts returns the counts for a peer.
func (w *checker) counts(id zre.ID) *sessionCounts {
	s := w.sessions[id]
	if s == nil {
		s = &sessionCounts{}
		w.sessions[id] = s
	}
	return s
}

// countCommand counts a whisper or shout that the engine has accepted.
func (w *checker) countCommand(c node.Command) {
	switch c := c.(type) {
	case *node.WhisperTo:
		w.countAccepted(c.Peer)
	case *node.ShoutTo:
		for _, k := range w.h.talkerApp.peers {
			if _, isMember := slices.BinarySearch(k.groups, c.Group); isMember {
				w.countAccepted(k.id)
			}
		}
	}
}

func (w *checker) countAccepted(id zre.ID) {
	s := w.counts(id)
	s.accepted++
	if w.isReconnecting(id) {
		s.waiting++
	}
	if s.waiting > w.limits.QueueMsgs {
		w.fail("kept", "%d messages wait for a connection", s.waiting)
	}
}

// countEvent updates the counts after an event.
func (w *checker) countEvent(ev *node.Event) {
	switch ev.Kind {
	case node.Enter:
		w.counts(ev.Peer).delivered = 0
	case node.Exit:
		s := w.counts(ev.Peer)
		s.acked = s.accepted // EXIT has reported the others as lost, so they must not be resent
		s.waiting = 0
		s.owedOn = 0
		w.reports = slices.DeleteFunc(w.reports, func(r sentReport) bool { return r.peer == ev.Peer })
	case node.Whisper, node.Shout:
		s := w.counts(ev.Peer)
		s.delivered++
		link := w.timeouts.lastHeard[ev.Peer].by
		if l := w.h.links[link]; s.owedOn == 0 && l != nil && l.conn != nil && l.conn.isLossless() {
			s.owedOn = link
			s.owedSince = w.awakeTime()
		}
	}
}

// noteReports records the acknowledgments that the engine is about to read on a mailbox.
func (w *checker) noteReports(l *linkState, msgs []zre.Msg) {
	if w.awakeTime().Sub(l.seen.reportedAt) > outageGap {
		l.seen.reportsReturned = w.awakeTime()
	}
	l.seen.reportedAt = w.awakeTime()
	s := w.counts(w.mailboxPeer(l))
	for i := range msgs {
		if count, ok := parseReport(&msgs[i]); ok {
			s.acked = max(s.acked, count)
		}
	}
}

// checkResume checks the counts in a HELLO on the mailbox l, if it asks to resume a session. They show
// what the engine has kept: nothing that the peer has acknowledged, and no more than the limit.
func (w *checker) checkResume(hello *zre.Hello, l *linkState) {
	s := w.counts(w.mailboxPeer(l))
	sent, resent, ok := parseResume(hello)
	if !ok {
		s.accepted = 0
		s.acked = 0
		return
	}
	limit := w.limits.QueueMsgs
	if s.waiting == 0 {
		limit += maxInFlight // no message was accepted under the lower limit
	}
	switch {
	case sent != s.accepted:
		w.fail("resume", "HELLO counts %d sent messages, but %d were accepted", sent, s.accepted)
	case resent > sent-s.acked:
		w.fail("kept", "%d of %d messages are resent, but %d were acknowledged", resent, sent, s.acked)
	case resent > limit:
		w.fail("kept", "%d messages are unacknowledged, and the limit is %d", resent, limit)
	}
	s.waiting = 0
	l.seen.resendsDue = resent
	l.seen.resendsQueued = 1 + resent
}

// checkResends checks that the messages which a HELLO has announced follow it in the same call.
func (w *checker) checkResends(fx *node.Effects) {
	for i := range fx.Sends {
		s := &fx.Sends[i]
		if l := w.h.links[s.Link]; s.Msg.Kind == zre.KindHello && l != nil && l.seen.resendsDue > 0 {
			w.fail("resume", "%s: %d of the announced messages do not follow", s, l.seen.resendsDue)
		}
	}
}

// checkNothingMissing checks that a lossless session does not end because its resumption leaves a gap.
func (w *checker) checkNothingMissing(in *node.Read, fx *node.Effects) {
	l := w.h.links[in.Link]
	if l == nil || l.conn == nil || !l.conn.isLossless() || in.Msgs[0].Kind != zre.KindHello {
		return
	}
	for i := range fx.Events {
		if ev := &fx.Events[i]; ev.Kind == node.Exit && ev.Reason == node.ReasonSequence {
			w.fail("resume", "%s: messages are missing in a lossless session: %s", in, ev)
		}
	}
}

// checkReport checks a message on an inbound link. An acknowledgment must count the messages that were
// delivered. Some of those may be among the events of the same call.
func (w *checker) checkReport(l *linkState, m *zre.Msg) error {
	if m.Kind != zre.KindLeader || m.Group != sessionHeader || l.conn == nil || !l.conn.isLossless() {
		return fmt.Errorf("an inbound link carries only reports, and only to peers that announce them")
	}
	if mailbox, wantsReverse := strings.CutPrefix(m.Node, "reverse,"); wantsReverse {
		return w.checkReverseRequest(mailbox)
	}
	count, isAck := parseReport(m)
	if !isAck {
		return fmt.Errorf("the report is neither an acknowledgment nor a request for a reverse connection")
	}
	w.reports = append(w.reports, sentReport{peer: l.conn.fromID, count: count})
	return nil
}

// checkReverseRequest checks the mailbox number in a request for a reverse connection.
func (w *checker) checkReverseRequest(mailbox string) error {
	n, err := strconv.ParseUint(mailbox, 10, 64)
	if link := node.Link(n); err != nil || !link.Dialled() || link > w.lastOut {
		return fmt.Errorf("the request names no mailbox that this node has dialed")
	}
	return nil
}

// sentReport is an acknowledgment in the effects of the current call.
type sentReport struct {
	peer  zre.ID
	count int
}

// checkReportCounts checks the acknowledgments of a call, after its events have been counted.
func (w *checker) checkReportCounts() {
	for _, r := range w.reports {
		switch s := w.counts(r.peer); {
		case r.count > s.delivered:
			w.fail("ack", "%d messages are acknowledged, but only %d were delivered", r.count, s.delivered)
		case r.count == s.delivered:
			s.owedOn = 0
		}
	}
	w.reports = w.reports[:0]
}

// checkAckDelay checks that a peer's messages are acknowledged in time, while their connection is open.
func (w *checker) checkAckDelay(k *known) {
	s := w.counts(k.id)
	if s.owedOn == 0 {
		return
	}
	if w.ins[s.owedOn] == nil {
		s.owedOn = 0
	} else if waited := w.awakeTime().Sub(s.owedSince); waited > ackDelay+tolerance {
		w.fail("ack", "messages from %s have not been acknowledged for %s", k.name, waited)
	}
}
