// Package idlewatch decides when a FILEMQ client has received everything.
//
// FILEMQ has no message that ends a transfer, and silence can also be an outage. A connection delivers in
// order, though, so the answer to a heartbeat follows everything that the server has sent before. The
// client asks twice during a quiet period:
//
//   - The first answer shows that the server has received the subscriptions and the credit. A server may
//     send it before it uses that credit.
//   - The second answer, near the end of the period, shows that the server has had time to send more, and
//     has not done so.
//
// The second question is timed so that its answer does not extend the period on a healthy network.
package idlewatch

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

const (
	// Patience is how long a quiet period may fail to begin, in addition to the idle time.
	Patience = 30 * time.Second
	// firstDelay keeps a running transfer from causing a question after each message.
	firstDelay = 50 * time.Millisecond
	// answerSlack is allowed for an answer in addition to two round trips.
	answerSlack = 10 * time.Millisecond
	// stalledAfter is the silence from which a busy client is taken to be receiving a long message, or
	// to be waiting for its inbox. Before that, heartbeats alone could make it seem busy.
	stalledAfter = 2 * time.Second
	// limitRounds is how many round trips extend a limit: one for each question, and as many for jitter.
	limitRounds = 4
)

// Result is the outcome of a Watch.
type Result uint8

// The outcomes.
const (
	Pending     Result = iota
	Complete           // the server has answered, and has had nothing to send for the idle time
	Unconfirmed        // the server may have more files
	Interrupted        // like Complete, but a connection was lost, and the server may not resend what it missed
)

// Client is the state of the client at one time.
type Client struct {
	IsOffline  bool          // it has no connection, and is not dialing
	IsSettled  bool          // the server has accepted all subscriptions, and the inboxes have stored everything
	IsBusy     bool          // see engine.Tick
	MayHaveGap bool          // it has lost a subscription, and the server is not known to support RESYNC
	Unanswered int           // heartbeats without an answer on this connection
	RoundTrip  time.Duration // as measured on this connection, or 0
}

// Watch follows one client. Its timeouts are checked by Step.
type Watch struct {
	idle       time.Duration
	result     Result
	wasSettled bool      // the client has been settled at some time
	mayHaveGap bool      // see Client
	progressAt mono.Time // when the transfer last made progress
	heardAt    mono.Time // when the server last sent a message
	limit      mono.Time // see Limit; mono.Never if there is none
	quiet      period
}

// period is a time in which the client is settled, and the server only answers heartbeats.
type period struct {
	start   mono.Time // mono.Never while the client is not settled
	askAt   mono.Time // when to ask the next question; mono.Never if there is none
	askedAt mono.Time
	awaited int // answers still to come, up to and including the one to the question
	answers int // questions that were answered; 0 to 2
}

var noPeriod = period{start: mono.Never, askAt: mono.Never}

// New returns a Watch that is complete after the server has had nothing to send for idle.
func New(now mono.Time, idle time.Duration) *Watch {
	return &Watch{idle: idle, progressAt: now, heardAt: now, limit: mono.Never, quiet: noPeriod}
}

// Limit makes the Watch end after d and a few round trips, even if the transfer makes progress.
func (w *Watch) Limit(now mono.Time, d time.Duration) { w.limit = now.Add(d) }

// Result returns the outcome. It changes only once.
func (w *Watch) Result() Result { return w.result }

// ResultAt returns the outcome for a client that stops at now. If it is still pending, one answer after
// the last file is enough, unless the second is overdue.
func (w *Watch) ResultAt(now mono.Time) Result {
	switch {
	case w.result != Pending:
		return w.result
	case w.quiet.answers > 0 && now < w.quiet.start.Add(w.idle):
		return w.answered()
	}
	return Unconfirmed
}

// answered returns the outcome for a server that has answered.
func (w *Watch) answered() Result {
	if w.mayHaveGap {
		return Interrupted
	}
	return Complete
}

// Progress records that the server has sent data. It postpones the timeout.
func (w *Watch) Progress(now mono.Time) {
	w.heardAt = now
	w.progressAt = now
}

// Restart records that the server has had more to send. It discards the quiet period and its answers.
func (w *Watch) Restart(now mono.Time) {
	w.heardAt = now
	w.quiet = noPeriod
}

// Answer records the answer to a heartbeat.
func (w *Watch) Answer(now mono.Time) {
	w.heardAt = now
	q := &w.quiet
	if q.awaited == 0 {
		return
	}
	q.awaited--
	if q.awaited > 0 {
		return
	}
	q.answers++
	if q.answers == 1 {
		lead := 2*now.Sub(q.askedAt) + answerSlack
		q.askAt = max(now.Add(w.idle/4), q.start.Add(w.idle-lead))
	}
}

// Step advances the Watch. Call it after every input, and at the time next. If mustAsk is true, the
// caller must send a heartbeat.
func (w *Watch) Step(now mono.Time, c Client) (mustAsk bool, next mono.Time) {
	if w.result != Pending {
		return false, mono.Never
	}
	w.mayHaveGap = c.MayHaveGap
	q := &w.quiet
	if c.IsBusy && now.Sub(w.heardAt) >= stalledAfter {
		w.progressAt = now
	}
	switch {
	case !c.IsSettled:
		*q = noPeriod
	case q.start == mono.Never:
		w.wasSettled = true
		*q = period{start: now, askAt: now.Add(min(firstDelay, w.idle/8))}
	}
	if now >= q.askAt {
		mustAsk = true
		q.askAt = mono.Never
		q.askedAt = now
		q.awaited = c.Unanswered + 1
	}
	end, result := w.deadline(c)
	if w.limit != mono.Never && w.limit.Add(limitRounds*c.RoundTrip) < end {
		end = w.limit.Add(limitRounds * c.RoundTrip)
		result = Unconfirmed
	}
	if now >= end {
		w.result = result
		return false, mono.Never
	}
	return mustAsk, end.Min(q.askAt)
}

// deadline returns the outcome if nothing else happens, and its time.
func (w *Watch) deadline(c Client) (mono.Time, Result) {
	q := &w.quiet
	giveUpAt := w.progressAt.Add(w.idle).Add(Patience)
	switch {
	case q.answers == 2:
		return q.start.Add(w.idle), w.answered()
	case c.IsOffline && !w.wasSettled:
		return w.progressAt.Add(w.idle), Unconfirmed // an unreachable server is not an outage
	case q.start > giveUpAt:
		return giveUpAt, Unconfirmed
	}
	// A period that has begun in time may finish.
	return max(giveUpAt, q.start.Add(w.idle).Add(Patience)), Unconfirmed
}
