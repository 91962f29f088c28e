package service

import (
	"context"
	"errors"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/service/internal/pacer"
	"github.com/zyremesh/go-zyre/zyre"
)

// execution is one run of a handler.
type execution struct {
	mesh      *Mesh
	service   *Service
	engineRun *engine.Run // nil once the engine may reuse it; guarded by the Mesh's mu
	hasSent   bool        // Send may still refer to the run and its answer; guarded by the Mesh's mu
	hasEnded  bool        // end was called; guarded by the Mesh's mu
	endedAt   mono.Time   // when the handler returned, or was refused
	ctx       handlerContext
	sending   virtual.Mutex // one piece at a time
}

// begin queues the executions of runs for the workers. The caller must hold mu.
func (m *Mesh) begin(runs []*engine.Run) {
	var now time.Time // one reading serves all runs
	for _, r := range runs {
		x := &execution{mesh: m, service: r.Offer.Ref.(*Service), engineRun: r}
		if deadline := r.Deadline(); deadline != mono.Never {
			if now.IsZero() {
				now = time.Now()
			}
			x.ctx.deadline = now.Add(deadline.Sub(m.clock.At(now)))
		}
		// A child of m.ctx would cost two locks and a map entry, so Mesh.end ends the context.
		if m.ctx.Err() != nil {
			x.end(m.clock.Now())
		}
		r.Ref = x
		m.begun = append(m.begun, x)
		m.batching.readied++
	}
}

// end ends the handler's context, unless it has ended already. The caller must hold mu.
func (x *execution) end(now mono.Time) {
	if x.hasEnded {
		return
	}
	x.hasEnded = true
	if now >= x.engineRun.Deadline() {
		x.ctx.end(context.DeadlineExceeded)
	} else {
		x.ctx.end(context.Canceled)
	}
}

// run runs the handler. The caller must hold mu, which run releases temporarily.
func (x *execution) run() ([]byte, *Failure) {
	r := x.engineRun
	x.endedAt = x.mesh.clock.Now()
	defer func() { x.end(x.endedAt) }()
	if refusal := x.mesh.engine.Admit(r); refusal != nil {
		return nil, refusal
	}
	// After an outage or a freeze, a call can arrive together with its STOP. Its caller has moved on, and a
	// handler that ignores its context would undo the effect of newer calls.
	if x.hasEnded || x.endedAt >= r.Deadline() {
		return nil, engine.Busy
	}
	x.ctx.request = Request{Name: r.Name, Key: r.Key, Caller: r.Caller, CallerKey: r.CallerKey, Body: r.Body, exec: x}
	return x.call(x.endedAt)
}

// finish sends the answer, or leaves that to other goroutines. The caller must hold mu,
// which finish unlocks while it sends.
func (x *execution) finish(body []byte, failure *Failure) {
	m := x.mesh
	x.engineRun.Ref = nil // A run with a key is stored, and must not keep the request in memory.
	answers := m.engine.Finish(x.endedAt, x.engineRun, body, failure)
	for _, a := range answers {
		x.service.callers[a.Peer()] = true
		o := m.outboxOf(a.Peer())
		var lead, put bool
		if a.Short(maxBatchedSize) && a.Peer() != m.node.ID() {
			msg, _, _ := a.Next()
			lead, put = m.put(o, a.Last(msg), maxBatched)
		}
		if !put {
			go m.answer(a)
			continue
		}
		m.engine.Sent(a)
		m.perform()
		if !x.hasSent {
			x.engineRun = nil
			m.engine.Recycle(a)
		}
		switch {
		case lead && len(answers) > 1: // A caller that does not read must not delay the others.
			go m.flushInBackground(o)
		case lead:
			m.flush(m.sending, o)
		}
	}
	m.perform()
}

// line implements Request.Line.
func (x *execution) line(name string) string {
	x.mesh.mu.Lock()
	defer x.mesh.mu.Unlock()
	if x.engineRun == nil {
		return ""
	}
	return x.engineRun.Line(name)
}

// maxBatch is how many pieces are sent together.
const maxBatch = 64

func (x *execution) send(ctx context.Context, pieces [][]byte) error {
	x.sending.Lock()
	defer x.sending.Unlock()
	for len(pieces) > 0 {
		some := pieces[:min(len(pieces), maxBatch)]
		x.mesh.mu.Lock()
		n, a, batch, err := x.take(some)
		if len(batch) > 0 {
			err = errors.Join(x.mesh.transfer(ctx, x.engineRun.Caller, batch...), err)
		}
		x.mesh.mu.Unlock()
		if err == nil && n < len(some) { // there is no credit for the next one
			n++
			err = x.mesh.pull(ctx, a, a.Pending)
		}
		if errors.Is(err, engine.ErrCanceled) && x.ctx.Err() != nil {
			return x.ctx.Err()
		}
		if err != nil {
			return err
		}
		pieces = pieces[n:]
	}
	return nil
}

// take converts the first n pieces to messages. If there are more, the next one is pending in a. The
// caller must hold mu.
func (x *execution) take(pieces [][]byte) (n int, a *engine.Answer, batch [][]byte, err error) {
	m := x.mesh
	if x.engineRun == nil {
		return 0, nil, nil, engine.ErrCanceled
	}
	x.hasSent = true
	for ; n < len(pieces); n++ {
		if a, err = m.engine.Part(x.engineRun, pieces[n]); err != nil {
			return n, a, batch, err
		}
		if a == nil {
			continue // it is buffered
		}
		if a.Peer() == m.node.ID() {
			return n, a, batch, nil // pull delivers it here
		}
		msg, _, over := a.Next()
		if over {
			return n, a, batch, engine.ErrCanceled
		}
		if msg == nil {
			return n, a, batch, nil
		}
		batch = append(batch, msg)
	}
	return n, a, batch, nil
}

// answer sends an answer until it is complete or no longer needed.
func (m *Mesh) answer(a *engine.Answer) {
	_ = m.pull(m.sending, a, func() bool { return true }) // the caller has gone: nobody to notify
}

// pull sends the messages of an answer while more reports true.
func (m *Mesh) pull(ctx context.Context, a *engine.Answer, more func() bool) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	for more() {
		msg, last, over := a.Next()
		if over {
			return engine.ErrCanceled
		}
		if msg == nil {
			wake, _ := a.Ref.(chan struct{})
			if wake == nil {
				wake = make(chan struct{}, 1)
				a.Ref = wake
			}
			m.mu.Unlock()
			select {
			case <-wake:
			case <-ctx.Done():
			}
			m.mu.Lock()
			if ctx.Err() != nil {
				return ctx.Err()
			}
			continue
		}
		var err error
		isSmallEnding := last && len(msg) <= pacer.Small
		if a.Peer() == m.node.ID() || isSmallEnding {
			err = m.send(ctx, a.Last(msg))
		} else {
			err = m.transfer(ctx, a.Peer(), msg)
		}
		if err != nil && ctx.Err() != nil && m.sending.Err() == nil {
			return err // The handler has abandoned one Send, but can still respond.
		}
		if errors.Is(err, zyre.ErrTooLarge) {
			m.engine.OversizedAnswer(a)
		}
		if last || err != nil {
			m.engine.Sent(a)
			m.perform()
			return err
		}
	}
	return nil
}
