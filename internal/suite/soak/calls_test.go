//go:build long

package soak

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/service"
)

// calls checks that each call receives exactly its own response, runs at most once unless it is idempotent,
// and has not run if its error reports that. An idempotency key succeeds once per instance. A handler is
// canceled when its call ends.
type calls struct {
	requests map[string]*request
	running  atomic.Int32
	answered int
}

// request records what happened to one request.
type request struct {
	repeatable bool
	denied     bool // the error of the call says that it has not begun
	begun      int
	succeeded  map[string]bool // by the run of the instance
}

func newCalls() layer { return &calls{requests: map[string]*request{}} }

func (l *calls) start(m *member) error {
	var running atomic.Int32
	_, err := m.mesh.Serve("twice", func(ctx context.Context, r *service.Request) ([]byte, error) {
		l.running.Add(1)
		defer l.running.Add(-1)
		defer running.Add(-1)
		if running.Add(1) > 2 {
			m.broken("%s runs more than two handlers", m.run)
		}
		m.note(func() { l.begin(m, string(r.Body)) })
		return l.handle(ctx, m, r)
	}, service.Parallel(2), service.Waiting(4))
	if err != nil {
		return err
	}
	_, err = m.mesh.Serve("full", func(context.Context, *service.Request) ([]byte, error) { return nil, service.ErrBusy })
	m.every(1, func(rng *rand.Rand, n int) { l.call(m, rng, fmt.Sprint(m.run, "/", n)) })
	return err
}

func (l *calls) begin(m *member, name string) {
	r := l.requests[name]
	r.begun++
	if r.denied || r.begun > 1 && !r.repeatable {
		m.broken("call %s has begun twice, or although its error denies that", name)
	}
}

func (l *calls) handle(ctx context.Context, m *member, r *service.Request) ([]byte, error) {
	switch r.Line("kind") {
	case "endless":
		<-ctx.Done()
		return nil, ctx.Err()
	case "nested":
		return m.mesh.Call(ctx, "full", nil, service.To(m.node.ID()), service.NoWait())
	}
	if err := r.Send(ctx, r.Body); err != nil {
		return nil, err
	}
	time.Sleep(300 * time.Millisecond)
	m.note(func() {
		succeeded := l.requests[string(r.Body)].succeeded
		if r.Key != "" && succeeded[m.run] {
			m.broken("the key of call %s has run twice at %s", r.Body, m.run)
		}
		succeeded[m.run] = true
	})
	return r.Body, nil
}

func (l *calls) call(m *member, rng *rand.Rand, name string) {
	r := &request{succeeded: map[string]bool{}}
	var calm bool
	m.locked(func() {
		l.requests[name] = r
		calm = m.calm
	})
	var opts []service.CallOption
	limit := time.Minute
	keyed := false
	switch rng.IntN(10) {
	case 0:
		opts = append(opts, service.Line("kind", "endless"))
		limit = 2 * time.Second
		calm = false
	case 1:
		opts = append(opts, service.Line("kind", "nested"))
		calm = false
	case 2, 3:
		opts = append(opts, service.Idempotent())
		r.repeatable = true
	case 4:
		opts = append(opts, service.Key(fmt.Sprintf("%016x", rng.Uint64())))
		r.repeatable = true
		keyed = true
		stream(m, name, 200*time.Millisecond, opts)
	}
	answer, err := stream(m, name, limit, opts)
	_, failed := errors.AsType[*service.Failure](err)
	notBegun := errors.Is(err, service.ErrBusy) || errors.Is(err, service.ErrNoInstance)
	m.note(func() {
		switch {
		case err == nil && answer == name+name:
			l.answered++
		case err == nil || calm && m.calm:
			m.broken("call %s returns %q, %v", name, answer, err)
		case notBegun && keyed: // The error is about the second attempt only.
		case notBegun && r.begun > 0:
			m.broken("call %s has begun, and returns %v", name, err)
		case notBegun:
			r.denied = true
		case !failed && !errors.Is(err, service.ErrInDoubt):
			m.broken("the error of call %s does not say what has run: %v", name, err)
		}
	})
}

// stream makes a call, and returns what has arrived of its answer.
func stream(m *member, request string, limit time.Duration, opts []service.CallOption) (answer string, err error) {
	ctx, cancel := context.WithTimeout(m.ctx, limit)
	defer cancel()
	for piece, err := range m.mesh.Stream(ctx, "twice", []byte(request), opts...) {
		if err != nil {
			return answer, err
		}
		answer += string(piece)
	}
	return answer, nil
}

func (l *calls) unsettled(*world) error {
	if l.running.Load() > 0 || l.answered == 0 {
		return fmt.Errorf("%d handlers run, and %d calls were answered", l.running.Load(), l.answered)
	}
	return nil
}
