package stream

import (
	"context"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
)

// signal is a condition variable whose wait can time out. Its methods require the lock that
// guards the condition. The zero value is ready to use.
type signal struct{ clock.Signal }

// wait releases mu until the next broadcast or the deadline. A zero deadline means none.
func (s *signal) wait(mu *sync.Mutex, deadline time.Time) {
	ctx := context.Background()
	if !deadline.IsZero() {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, deadline)
		defer cancel()
	}
	s.waitContext(ctx, mu)
}

// waitContext releases mu until the next broadcast or the end of ctx.
func (s *signal) waitContext(ctx context.Context, mu *sync.Mutex) {
	changed := s.Next()
	mu.Unlock()
	defer mu.Lock()
	select {
	case <-changed:
	case <-ctx.Done():
	}
}

// longAgo is a deadline that interrupts a blocked read or write.
var longAgo = time.Unix(1, 0)

func hasPassed(deadline time.Time) bool { return !deadline.IsZero() && time.Until(deadline) <= 0 }
