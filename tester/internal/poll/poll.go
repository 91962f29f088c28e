// Package poll is part of tester: it waits for conditions that no event reports.
package poll

import (
	"context"
	"time"
)

// Until calls done now and then at intervals, until it returns true. It returns the error of ctx if that ends first.
func Until(ctx context.Context, interval time.Duration, done func() bool) error {
	for tick := time.Tick(interval); !done(); {
		select {
		case <-tick:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// Within is like Until, but returns context.DeadlineExceeded after the timeout.
func Within(ctx context.Context, timeout, interval time.Duration, done func() bool) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return Until(ctx, interval, done)
}
