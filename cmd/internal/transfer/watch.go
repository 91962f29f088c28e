package transfer

import (
	"context"
	"time"
)

// UntilMoved calls isMoved at each tick, and returns a context that is canceled when it reports
// true. The caller must call moved, which stops the polling and reports whether that has happened.
func UntilMoved[Tick any](ctx context.Context, tick <-chan Tick, isMoved func() bool) (_ context.Context, moved func() bool) {
	ctx, cancel := context.WithCancel(ctx)
	done, found := make(chan struct{}), false
	go func() {
		defer close(done)
		for !found {
			select {
			case <-ctx.Done():
				return
			case <-tick:
			}
			found = isMoved()
		}
		cancel()
	}()
	return ctx, func() bool {
		cancel()
		<-done
		return found
	}
}

// Deadline is a time limit that spans several attempts. It starts at the first call of Remaining.
type Deadline struct {
	Limit time.Duration // 0 means no limit
	ends  time.Time
}

// Remaining returns the time that is left, for lifecycle.WithOptionalTimeout: 0 if there is no limit, and
// otherwise at least 1 ns.
func (d *Deadline) Remaining() time.Duration {
	if d.Limit == 0 {
		return 0
	}
	if d.ends.IsZero() {
		d.ends = time.Now().Add(d.Limit)
	}
	return max(time.Until(d.ends), 1)
}
