package node

import (
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// In a lossless session, the receiver acknowledges messages with a report on the connection that brought
// them. That direction carries nothing but reports, so an acknowledgment never waits behind data, and it
// shows the sender that this very connection works. An idle session sends none.

const (
	ackReportPrefix = "ack," // followed by recvState.received, and possibly by progressSuffix

	// ackBytes is how much unacknowledged data causes a report immediately. Each message counts for
	// ackMsgBytes in addition to its content. It must be far below maxInFlightBytes and maxInFlightMsgs.
	ackBytes    = 1 << 20
	ackMsgBytes = 32
	// ackDelay is the longest that other messages wait for their report. Reports are sent at its multiples,
	// so that one tick serves all peers.
	ackDelay = 100 * time.Millisecond
	// promptAckDelay replaces ackDelay in low-power mode, after ackPause without a report. Linux delays its TCP
	// acknowledgments for 40 ms on a connection that replies this soon, so one packet carries both.
	promptAckDelay = 20 * time.Millisecond
	ackPause       = time.Second
	// ackRepeatInterval is the time between reports while no message is completed, because a long one is
	// arriving or the connection is paused.
	ackRepeatInterval = 500 * time.Millisecond
	// ackTimeout is how long a sender waits for a report before it suspects its mailbox.
	ackTimeout = 4 * ackRepeatInterval
)

// ackState decides when to send the next report.
type ackState struct {
	bytes int       // the data received since the last report, counted as for ackBytes
	dueAt mono.Time // mono.Never if no report is owed
}

// oweAck records that messages from p have arrived, and schedules their report.
func (e *Engine) oweAck(now mono.Time, p *peer, msgs, bytes int) {
	if !p.isLossless() {
		return
	}
	p.recv.acks.bytes += msgs*ackMsgBytes + bytes
	delay := ackDelay
	if e.cfg.LowPower && p.recv.acks.dueAt == mono.Never {
		if l := e.links.inbound[p.recv.link]; l != nil && now.Sub(l.ackedAt) >= ackPause {
			delay = promptAckDelay
		}
	}
	p.scheduleAck(now.Add(delay).Truncate(delay), &e.ticks)
}

// scheduleAck makes sure that p gets a report at the given time or earlier.
func (p *peer) scheduleAck(at mono.Time, ticks *tickSchedule) {
	if at < p.recv.acks.dueAt {
		p.recv.acks.dueAt = at
		ticks.markActive(p, at)
	}
}

// Streamed completes a call of Stream for the link in, whose messages had bytes of content in total. It
// may acknowledge them. Without it, the engine acknowledges only at its ticks, which limits throughput.
func (e *Engine) Streamed(now Time, in Link, bytes int, fx *Effects) {
	if p := e.links.sessionPeer(in); p != nil {
		e.oweAck(now, p, 0, bytes)
		e.reportIfDue(now, p, fx)
	}
}

// reportIfDue acknowledges p's messages if enough data has arrived, or enough time has passed.
func (e *Engine) reportIfDue(now mono.Time, p *peer, fx *Effects) {
	if p.recv.acks.bytes >= ackBytes || now >= p.recv.acks.dueAt {
		e.reportAck(now, p, "", fx)
	}
}

// reportAck acknowledges p's messages. Those that wait for ENTER are acknowledged after it, because
// the application may never receive them.
func (e *Engine) reportAck(now mono.Time, p *peer, suffix string, fx *Effects) {
	p.recv.acks = ackState{dueAt: mono.Never}
	l := e.links.inbound[p.recv.link]
	if l == nil || !p.visible() || !p.isLossless() {
		return
	}
	isBlocked := l.queuedReports >= maxQueuedReports
	if isBlocked || p.recv.paused {
		p.scheduleAck(now.Add(ackRepeatInterval), &e.ticks)
	}
	if !isBlocked {
		l.ackedAt = now
		l.report(ackReportPrefix+strconv.FormatInt(p.recv.received, 10)+suffix, fx)
	}
}

// report sends text to the peer that sends on l. A report has no sequence number.
func (l *inbound) report(text string, fx *Effects) {
	l.queuedReports++
	fx.Sends = append(fx.Sends, Send{Link: l.link, Msg: &zre.Msg{Kind: zre.KindLeader, Group: sessionHeader, Node: text}})
}

// handleAckReport handles an acknowledgment that has arrived on p's mailbox. text follows ackReportPrefix.
func (p *peer) handleAckReport(now mono.Time, text string, cfg *Config, fx *Effects) {
	text, isMoving := strings.CutSuffix(text, progressSuffix)
	received, err := strconv.ParseInt(text, 10, 64)
	if err != nil || !p.isLossless() {
		return
	}
	b := p.mailbox
	b.ackReportedAt = now
	p.liveness.noteContact(now)
	p.liveness.check.answer(now) // a peer whose application is slow does not read the PING
	b.ackAwaitedSince = now
	p.liveness.mailboxSuspectSince = mono.Never
	p.acknowledged(now, received, cfg)
	if isMoving {
		b.movingReportedAt = now
		b.ledger.futile.hasMoved = true
		b.progressReportedAt = now
		p.recordAlive(now, cfg, fx)
	}
}

// ackDeadline returns when p's mailbox becomes suspect unless a report arrives, or mono.Never.
func (p *peer) ackDeadline() mono.Time {
	if !p.isConnected() || !p.isLossless() || p.mailbox.unacked() == 0 || p.isMailboxSuspect() {
		return mono.Never
	}
	return p.mailbox.ackAwaitedSince.Add(p.retryTimeout(ackTimeout, dialRoundTrips))
}
