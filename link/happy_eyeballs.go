package link

import (
	"context"
	"time"
)

// race tries n ways to get a T, in order. The next one starts when the latest has failed, or after
// dialStagger. The first success wins; race cancels the others, and discards their results. It
// returns when all have finished. Without a winner, errs has the error of each try that was
// started, by number. The method is that of RFC 8305, "Connection Attempts".
func race[T any](ctx context.Context, n int, try func(ctx context.Context, i int) (T, error), discard func(T)) (winner T, errs []error, won bool) {
	if n == 1 && ctx.Err() == nil { // the common case, without a goroutine and a timer
		winner, err := try(ctx, 0)
		return winner, []error{err}, err == nil
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type result struct {
		i     int
		value T
		err   error
	}
	results := make(chan result)
	errs = make([]error, n)
	started := 0
	running := 0
	timer := time.NewTimer(dialStagger)
	defer timer.Stop()
	next := func() {
		if started == n || won || ctx.Err() != nil {
			return
		}
		i := started
		started++
		running++
		timer.Reset(dialStagger)
		go func() {
			value, err := try(ctx, i)
			results <- result{i, value, err}
		}()
	}
	next()
	for running > 0 {
		select {
		case <-timer.C:
			next()
		case r := <-results:
			running--
			switch {
			case r.err != nil:
				errs[r.i] = r.err
				if r.i == started-1 {
					next()
				}
			case won:
				discard(r.value)
			default:
				winner = r.value
				won = true
				cancel()
			}
		}
	}
	return winner, errs[:started], won
}
