package engine

import (
	"crypto/sha256"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/zre"
)

// Run is one execution of a handler. It has one answer to send or, with a key, one for
// each call under that key.
type Run struct {
	Offer  *Offer
	Name   string // the name that was called
	Caller zre.ID // the first caller
	Key    string
	Body   []byte // the request; it must not be changed
	Ref    any    // for the driver's use

	CallerKey curve.Key // the authenticated key of Caller; zero in an open mesh
	// WasInterrupted means that the handler has failed because its service or node is closing. Set it before Finish.
	WasInterrupted bool

	origin     fairshare.Owner // the key or address whose share of the limits the run uses
	size       int64           // bytes of Body, which is released when the handler returns
	slot       string          // its index in Engine.keys; "" without a key
	lines      []byte          // lines of the request's head
	deadline   mono.Time
	marks      int // Offer.marks when it began
	phase      runPhase
	canceled   bool
	streamed   bool               // a piece of the answer has been passed on
	holdsSlot  bool               // occupies its slot until its response is sent
	sum        *[sha256.Size]byte // digest of Body; nil without a key
	answers    []*Answer
	ready      [1]*Answer // memory for the result of Finish
	result     []byte     // the buffered chunks; after Finish, the whole result of a run with a key
	resultSize int64      // bytes of the result that Finish has accepted
	failure    *Failure
	timer      timer // with a key: when the result is forgotten
}

type runPhase uint8

const (
	waiting runPhase = iota
	running
	finished
)

// Line returns a line of the request's head.
func (r *Run) Line(name string) string {
	v, _ := wire.Line(r.lines, name)
	return v
}

// Deadline returns when the caller stops waiting, or mono.Never. If the caller reports its timeout
// before then, it becomes the time of that report. A run with a key has no fixed deadline, because a
// repeated call can extend it.
func (r *Run) Deadline() mono.Time { return r.deadline }

// called handles a CALL.
func (e *Engine) called(now mono.Time, from zre.ID, m *wire.Message) {
	if refusal := e.accept(now, from, m); refusal != nil {
		e.fx.Served = append(e.fx.Served, Served{Name: m.Word(1), Arrived: mono.Never, Err: refusal})
	}
}

// refuse answers a call with FAIL, and returns f.
func (e *Engine) refuse(from zre.ID, id string, f *Failure) error {
	e.fail(from, id, f)
	return f
}

// accept starts or queues a call. Otherwise it sends a refusal, and returns the reason.
func (e *Engine) accept(now mono.Time, from zre.ID, m *wire.Message) error {
	id := string(m.ID())
	// Most calls use the same name as the last one, and then need no copy of it.
	if m.Word(1) != e.lastName {
		e.lastName = m.Word(1)
	}
	name := e.lastName
	o := e.offers[name]
	var service string // needed only if there is no offer
	if o == nil {
		var ok bool
		if service, _, ok = Split(name); !ok {
			return e.refuse(from, id, &Failure{CodeNoName, "the call does not specify a service"})
		}
	}
	p := e.peer(from)
	if p.answers[id] != nil {
		return nil // it is already running
	}
	key, _ := m.Line("key")
	r := e.knownRun(o, name, key, p)
	if o == nil && r != nil {
		o = r.Offer
	}
	if f := e.admission(p.key, o, name, m.Body); f != nil {
		return e.refuse(from, id, f)
	}
	if o != nil && o.running >= o.parallel {
		e.recordContention(now, o, from)
	}
	switch {
	case o == nil && e.offersAny(service) && !e.peer(e.cfg.ID).isStopping: // Otherwise, the next instance may have it.
		return e.refuseMissing(from, id, key)
	case o == nil:
		e.reply(from, "BUSY", "", refusalWords(o, key, id)...)
		return ErrNoInstance
	case r == nil && (e.isClosedTo(o, from, id) || !o.hasSlotFor(p)):
		e.reply(from, "BUSY", "", refusalWords(o, key, id)...)
		return ErrBusy
	case r != nil && len(r.answers) > 0 && !o.hasSlotFor(p): // One answer for each known key needs no slot.
		e.reply(from, "BUSY", "", id)
		return ErrBusy
	case len(m.Body) > e.cfg.Limits.Message:
		return e.refuse(from, id, &Failure{CodeTooLarge, "the request is too large"})
	}
	hasKeyLength := len(key) >= 16 && len(key) <= 128
	if key != "" && !hasKeyLength {
		return e.refuse(from, id, &Failure{CodeNoName, "expected a key of 16 to 128 bytes"})
	}
	size := int64(len(m.Body))
	mayStart := e.mayStart(o, p.origin, size)
	if r == nil {
		_, isRetry := m.Line(RetryLine)
		mayQueue := !isRetry && e.waitingBytes.Allows(p.origin, size, e.cfg.Limits.WaitingBytes)
		if !mayStart && !mayQueue {
			e.reply(from, "BUSY", "", refusalWords(o, key, id)...)
			return ErrBusy
		}
		r = e.newRun(o, name, p, key, m)
	} else if *r.sum != sha256.Sum256(m.Body) {
		return e.refuse(from, id, &Failure{CodeKeyReused, "this key was used for another request"})
	}
	e.addCall(r, e.newAnswer(now, p, id, r, m), mayStart)
	return nil
}

// addCall gives a run a new answer to send, and starts or queues the run if that is its first.
func (e *Engine) addCall(r *Run, a *Answer, mayStart bool) {
	if r.Key == "" {
		r.deadline = a.deadline
	}
	switch {
	case r.phase == finished:
		a.finish(r)
		if len(r.answers) == 1 {
			e.unsentBytes += r.resultSize
		}
		e.fx.Answers = append(e.fx.Answers, a)
	case r.phase == waiting && len(r.answers) == 1 && mayStart:
		e.start(r)
	case r.phase == waiting && len(r.answers) == 1:
		r.Offer.queue = append(r.Offer.queue, r)
		e.waitingBytes.Add(r.origin, r.size)
	}
}

func (e *Engine) offersAny(service string) bool {
	for name := range e.offers { // in any order
		if s, _, _ := Split(name); s == service {
			return true
		}
	}
	return false
}

func (e *Engine) newRun(o *Offer, name string, from *peer, key string, m *wire.Message) *Run {
	r := takeSpare(&e.spare.runs)
	r.Offer = o
	r.Name = name
	r.Caller = from.id
	r.CallerKey = from.key
	r.Key = key
	r.deadline = mono.Never
	r.Body = m.Body
	r.lines = m.Lines()
	r.origin = from.origin
	r.size = int64(len(m.Body))
	if key != "" {
		r.sum = new(sha256.Sum256(m.Body))
		r.timer.owner = r
		r.slot = e.slotOf(o.KeysPerMember, name, key, from)
		e.keys[r.slot] = r
	}
	return r
}

// Part accepts a chunk of the answer from the handler. The driver then calls Next on the returned
// Answer until the chunk has been sent. Without credit, or with a key, chunks are buffered and there
// is nothing to pull. Part does not retain piece.
func (e *Engine) Part(r *Run, piece []byte) (*Answer, error) {
	isUnwanted := r.canceled && r.Key == ""
	switch {
	case isUnwanted || r.phase != running:
		return nil, ErrCanceled
	case len(piece) > maxPart:
		return nil, &Failure{CodeTooLarge, "a chunk of the answer exceeds 2 MiB"}
	case r.Key == "" && len(r.answers) == 1 && r.answers[0].streams:
		a := r.answers[0]
		a.part = encode("PART", piece, a.id)
		r.streamed = true
		return a, nil
	case len(r.result)+len(piece) > e.cfg.Limits.Message:
		return nil, tooLarge
	}
	r.result = append(r.result, piece...)
	return nil, nil
}

var tooLarge = &Failure{CodeTooLarge, "the answer is too large"}

// Finish accepts the result of a handler that has returned, and returns the answers that are to be sent now.
// It retains neither body nor failure, so the handler that gets the slot next may reuse both.
func (e *Engine) Finish(now mono.Time, r *Run, body []byte, failure *Failure) []*Answer {
	failure = r.verdict(failure, len(r.result)+len(body) > e.cfg.Limits.Message)
	switch {
	case failure != nil:
		r.result = nil
	case r.Key != "": // It is stored, and must occupy no more memory than Limits.KeyBytes counts.
		r.result = append(append(make([]byte, 0, len(r.result)+len(body)), r.result...), body...)
	case len(r.result) == 0:
		r.result = body
	default:
		r.result = append(r.result, body...)
	}
	r.resultSize = int64(len(r.result))
	r.failure = failure
	r.phase = finished
	r.Body = nil
	r.lines = nil
	answers := r.ready[:0]
	if r.Key != "" {
		e.keep(now, r)
		answers = nil // A stored run must not keep an answer, and with it the caller's state, in memory.
	}
	answers = append(answers, r.answers...)
	for _, a := range answers {
		if a.callerGone {
			e.drop(a)
			continue
		}
		a.finish(r)
		e.timers.set(&a.timer, a.deadline.Min(now.Add(stalledTimeout)))
	}
	if r.Key == "" {
		if len(r.answers) > 0 && failure == nil {
			r.answers[0].encodeAll() // A run without a key has only one.
		}
		r.result = nil
	}
	if len(r.answers) > 0 {
		e.unsentBytes += r.resultSize
	}
	// The slot is freed immediately, unless too much data is already queued. Short answers fit
	// anyway, and a caller that does not read them must not block an endpoint with few handlers.
	isShort := r.resultSize <= e.cfg.Limits.WaitingBytes/int64(r.Offer.slots)
	r.holdsSlot = len(r.answers) > 0 && !isShort && e.unsentBytes > e.cfg.Limits.WaitingBytes
	if !r.holdsSlot {
		e.releaseSlot(r)
	}
	return slices.DeleteFunc(answers, func(a *Answer) bool { return a.callerGone })
}

// verdict converts a handler's failure to the failure that is reported to callers.
func (r *Run) verdict(failure *Failure, oversized bool) *Failure {
	switch {
	case failure == nil && oversized:
		return tooLarge
	case failure != nil && failure != tooLarge && r.canceled:
		// The only calls still waiting are retries with the same key. They were not canceled, so BUSY
		// makes them try again.
		return Busy
	case failure == Busy && r.streamed:
		return busyTooLate
	case failure == nil || failure == Busy || failure == tooLarge:
		return failure
	}
	return &Failure{failure.Code, strings.Clone(failure.Text[:min(len(failure.Text), maxText)])}
}

func (e *Engine) releaseSlot(r *Run) {
	r.holdsSlot = false
	r.countRunning(-1)
	if r.marks < r.Offer.marks {
		r.Offer.markedRuns--
	}
	if !r.Offer.draining || r.Offer.sealed {
		e.begin(r.Offer)
	}
	if !r.Offer.draining {
		e.endContention(r.Offer)
	}
	e.checkDrained(r.Offer)
}

// cancel cancels a run whose answer is no longer needed. A running handler may still succeed, so it
// keeps its key.
func (e *Engine) cancel(r *Run) {
	r.canceled = true
	switch r.phase {
	case waiting:
		e.removeKey(r)
		if i := slices.Index(r.Offer.queue, r); i >= 0 {
			e.dequeue(r.Offer, i)
		}
	case running:
		e.fx.Cancel = append(e.fx.Cancel, r)
	}
}

// timeoutOf returns the deadline of a call whose head specifies a timeout of ms milliseconds.
func timeoutOf(now mono.Time, m *wire.Message) mono.Time {
	ms, ok := m.Number("timeout")
	if !ok || ms > int64(365*24*time.Hour/time.Millisecond) {
		return mono.Never
	}
	return now.Add(time.Duration(ms) * time.Millisecond)
}
