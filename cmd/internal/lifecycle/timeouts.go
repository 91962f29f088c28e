package lifecycle

import (
	"context"
	"time"
)

// WithOptionalTimeout returns ctx with a timeout of d, or without one if d is 0.
func WithOptionalTimeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	if d <= 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, d)
}
