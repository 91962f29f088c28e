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

// calls checks that a call gets its own answer, begins at most once unless it is idempotent, and
// has not begun if its error says so. A handler ends with its call.
type calls struct {
	budget   map[string]int // how often a request may still begin
	running  atomic.Int32
	answered int
}

func newCalls() layer { return &calls{budget: map[string]int{}} }

func (l *calls) start(m *member) error {
	var running atomic.Int32
	_, err := m.mesh.Serve("twice", func(ctx context.Context, r *service.Request) ([]byte, error) {
		l.running.Add(1)
		defer l.running.Add(-1)
		defer running.Add(-1)
		if running.Add(1) > 2 {
			m.broken("%s runs more than two handlers", m.run)
		}
		m.note(func() { l.spend(m, string(r.Body)) })
		if r.Line("endless") != "" {
			<-ctx.Done()
			return nil, ctx.Err()
		}
		sleep(ctx, 300*time.Millisecond)
		return r.Body, r.Send(ctx, r.Body)
	}, service.Parallel(2), service.Waiting(4))
	m.every(1, func(rng *rand.Rand, n int) { l.call(m, rng, fmt.Sprint(m.run, "/", n)) })
	return err
}

func (l *calls) spend(m *member, request string) {
	l.budget[request]--
	if l.budget[request] < 0 {
		m.broken("call %s has begun twice, or although its error denies that", request)
	}
}

func (l *calls) call(m *member, rng *rand.Rand, request string) {
	ctx, cancel := context.WithTimeout(m.ctx, time.Minute)
	defer cancel()
	var opts []service.CallOption
	budget := 1
	var calm bool
	m.note(func() { calm = m.calm })
	switch rng.IntN(10) {
	case 0:
		opts = append(opts, service.Line("endless", "yes"))
		time.AfterFunc(2*time.Second, cancel)
		calm = false
	case 1, 2:
		opts = append(opts, service.Idempotent())
		budget = 1000
	}
	m.locked(func() { l.budget[request] = budget })
	answer, err := m.mesh.Call(ctx, "twice", []byte(request), opts...)
	m.note(func() {
		switch {
		case err == nil && string(answer) == request+request:
			l.answered++
		case err == nil || calm && m.calm:
			m.broken("call %s returns %q, %v", request, answer, err)
		case errors.Is(err, service.ErrBusy), errors.Is(err, service.ErrNoInstance):
			l.spend(m, request)
		}
	})
}

func (l *calls) unsettled(*world) error {
	if l.running.Load() > 0 || l.answered == 0 {
		return fmt.Errorf("%d handlers run, and %d calls were answered", l.running.Load(), l.answered)
	}
	return nil
}
