package engine

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/zre"
)

// Answer is the outgoing response to one call.
type Answer struct {
	Ref    any // for the driver's use
	id     string
	peer   *peer
	run    *Run
	spare  *spare // provides buffers
	number uint64
	index  int // its place in Offer.answers

	streams    bool      // the caller uses flow control
	credit     int64     // bytes of PARTs that the caller still accepts
	part       []byte    // a PART of the running handler that is still to be sent
	blocked    bool      // it was waiting for credit at the last check for stuck calls, and has received none since
	rest       []byte    // the part of the result that is neither sent nor in parts
	parts      [][]byte  // PARTs of the result that were encoded in advance
	last       []byte    // the DONE, once it is encoded
	done       bool      // rest or failure holds the final message
	closed     bool      // nothing more may be sent
	callerGone bool      // the caller has exited; the run continues for its key
	deadline   mono.Time // when the caller stops waiting
	timer      timer

	arrived mono.Time
	outcome error // what Effects.Served reports; ErrCanceled until there is a final message
}

func (*Answer) owner() {}

func (e *Engine) newAnswer(now mono.Time, p *peer, id string, r *Run, m *wire.Message) *Answer {
	e.calls++
	a := takeSpare(&e.spare.answers)
	a.id = id
	a.peer = p
	a.run = r
	a.spare = &e.spare
	a.number = e.calls
	a.arrived = now
	a.outcome = ErrCanceled
	a.credit, a.streams = m.Number("credit")
	a.timer.owner = a
	a.deadline = timeoutOf(now, m)
	e.timers.set(&a.timer, a.deadline)
	p.answers[id] = a
	r.answers = append(r.answers, a)
	r.Offer.addAnswer(a)
	return a
}

// finish gives an answer the result of its run.
func (a *Answer) finish(r *Run) {
	a.rest = r.result
	a.done = true
	if r.failure != nil {
		a.part = nil // The handler has abandoned this chunk, so its failure does not wait for credit.
	}
}

// encodeAll encodes the rest of the result now, after which the answer does not refer to the memory of it.
// Each message would need that copy anyway.
func (a *Answer) encodeAll() {
	for a.restNeedsPart() {
		a.parts = append(a.parts, a.encodePart())
	}
	a.encodeLast()
}

func (a *Answer) restNeedsPart() bool { return a.streams && len(a.rest) > partSize }

func (a *Answer) encodePart() []byte {
	msg := encode("PART", a.rest[:partSize], a.id)
	a.rest = a.rest[partSize:]
	return msg
}

func (a *Answer) encodeLast() {
	b := a.spare.buffer(len(Magic+" DONE \n\n") + len(a.id) + len(a.rest))
	a.last = wire.AppendBody(wire.AppendFirst(b, Magic, "DONE", a.id), a.rest)
	a.rest = a.last[len(a.last)-len(a.rest):]
}

// Next returns the next message to send to Peer. If there is none, over reports whether the answer
// is complete; otherwise the driver calls Next again when Effects.Wake contains the answer. After
// the last message, the driver calls Sent.
func (a *Answer) Next() (msg []byte, last, over bool) {
	switch {
	case a.closed:
		return nil, true, true
	case a.part != nil && a.credit > 0:
		msg = a.part
		a.part = nil
	case a.part != nil || !a.done:
		return nil, false, false
	case a.run.failure == Busy:
		a.outcome = ErrBusy
		words := refusalWords(a.run.Offer, a.run.Key, a.id)
		if len(words) > 1 {
			words = append(words, declinedWord)
		}
		return encode("BUSY", nil, words...), true, false
	case a.run.failure != nil:
		f := a.run.failure
		a.outcome = f
		text := f.Text[:min(len(f.Text), maxText)]
		return encode("FAIL", []byte(text), failWords(a.id, f, a.run.WasInterrupted)...), true, false
	case len(a.parts) == 0 && !a.restNeedsPart():
		a.outcome = nil
		if a.last == nil {
			a.encodeLast()
		}
		return a.last, true, false
	case a.credit <= 0:
		return nil, false, false
	case len(a.parts) > 0:
		msg = a.parts[0]
		a.parts[0] = nil
		a.parts = a.parts[1:]
	default:
		msg = a.encodePart()
	}
	a.credit -= int64(len(msg))
	return msg, false, false
}

// Short reports whether Next returns the last message now, with a body of at most n bytes.
func (a *Answer) Short(n int) bool {
	isLastNext := a.done && !a.closed && a.part == nil && len(a.parts) == 0
	isFailureShort := a.run.failure == nil || len(a.run.failure.Text) <= n
	return isLastNext && len(a.rest) <= n && isFailureShort
}

// Pending reports whether a piece from Part is still to be sent.
func (a *Answer) Pending() bool { return a.part != nil && !a.closed }

// Peer returns the caller.
func (a *Answer) Peer() zre.ID { return a.peer.id }

// Last returns the Message for the last data from Next.
func (a *Answer) Last(data []byte) Message { return NewMessage(a.peer.id, a.id, data) }

// Sent reports that the last message of an answer has been sent, or cannot be.
func (e *Engine) Sent(a *Answer) { e.drop(a) }

// timeoutWord follows the ID in the STOP of a caller that has timed out.
const timeoutWord = "timeout"

// handleCallerControl handles MORE, STOP and BACK.
func (e *Engine) handleCallerControl(now mono.Time, a *Answer, verb, argument string) {
	if verb == "BACK" {
		if a.run.phase == waiting {
			e.redirect(a)
		}
		return
	}
	if verb == "STOP" {
		// The deadline counts from the arrival of the CALL, which may have taken longer than the STOP.
		if argument == timeoutWord && a.run.deadline != mono.Never {
			a.run.deadline = a.run.deadline.Min(now)
		}
		e.drop(a)
		return
	}
	if n, ok := wire.Number(argument); ok && a.streams {
		a.credit = min(a.credit+n, 1<<50)
		a.blocked = false
		a.peer.creditAt = now
		e.fx.Wake = append(e.fx.Wake, a)
	}
}

// callerExited cancels an answer whose caller has exited. A run with a key continues, since the
// caller may reconnect and retry the call.
func (e *Engine) callerExited(a *Answer) {
	if a.run.Key == "" || a.run.phase == finished {
		e.drop(a)
		return
	}
	a.callerGone = true
	delete(a.peer.answers, a.id)
}

// isProgressing reports whether the handler has returned, and the caller has given credit within d.
// Credit for its other calls counts too, since this one may wait for its turn behind them.
func (a *Answer) isProgressing(now mono.Time, d time.Duration) bool {
	return a.done && now.Sub(a.peer.creditAt) < d
}

// expired cancels an answer whose caller has timed out or stopped reading.
func (a *Answer) expired(e *Engine, now mono.Time) {
	if now < a.deadline && a.isProgressing(now, stalledTimeout) {
		e.timers.set(&a.timer, a.deadline.Min(a.peer.creditAt.Add(stalledTimeout)))
		return
	}
	e.giveUp(a, &Failure{CodeTimeout, "the call's deadline has passed"})
}

func (e *Engine) giveUp(a *Answer, f *Failure) {
	if !a.callerGone {
		e.fail(a.peer.id, a.id, f)
	}
	a.outcome = f
	e.drop(a)
}

// redirect answers BUSY to a call that has not started, so that its caller tries again.
func (e *Engine) redirect(a *Answer) {
	e.reply(a.peer.id, "BUSY", "", a.id)
	a.outcome = ErrBusy
	e.drop(a)
}

// drop forgets an answer, and cancels its run if nobody else waits for that.
func (e *Engine) drop(a *Answer) {
	if a.closed {
		return
	}
	a.closed = true
	e.timers.set(&a.timer, mono.Never)
	if !a.callerGone {
		delete(a.peer.answers, a.id)
	}
	r := a.run
	o := r.Offer
	e.fx.Served = append(e.fx.Served, Served{Name: r.Name, Arrived: a.arrived, Err: a.outcome})
	r.answers = slices.DeleteFunc(r.answers, func(other *Answer) bool { return other == a })
	o.removeAnswer(a)
	e.fx.Wake = append(e.fx.Wake, a)
	switch {
	case len(r.answers) > 0:
	case r.phase != finished:
		e.cancel(r)
	case !a.callerGone:
		e.unsentBytes -= r.resultSize
		if r.holdsSlot {
			e.releaseSlot(r)
		}
	}
	e.checkDrained(o)
}
