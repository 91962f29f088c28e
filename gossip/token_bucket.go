package gossip

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// tokenBucket is a rate limiter. It allows a burst of events, and one more after each interval.
type tokenBucket struct {
	full mono.Time // when it allows the full number again
}

// allow reports whether an event is allowed, and counts it.
func (b *tokenBucket) allow(now mono.Time, burst int, every time.Duration) bool {
	full := max(b.full, now).Add(every)
	if full.Sub(now) > time.Duration(burst)*every {
		return false
	}
	b.full = full
	return true
}
