package talk

import (
	"context"
	"maps"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/service"
)

// The CPU time of the steps with which a chat answers a request for history.
const (
	entryTime = 60 * time.Nanosecond // looking at an entry, and hashing or looking up its ID
	dayTime   = 1 * time.Microsecond // finding, hashing and encoding a day
)

// A caller may cause workBurst of work at once, and then work for one part in workDivisor of the time. The
// library has the same budget, but the chat uses only its public packages.
const (
	workBurst   = 500 * time.Millisecond
	workDivisor = 8
)

// payerOf returns whose budget a call uses: its key's, or its node's in an open mesh.
func payerOf(call *service.Request) string {
	if call.CallerKey.IsZero() {
		return call.Caller.String()
	}
	return call.CallerKey.String()
}

// workFor calls f with mu held, once the caller is within its budget, and charges it the cost that f
// returns. A request of a few bytes can make a chat visit a whole room.
func (c *Chat) workFor(ctx context.Context, call *service.Request, f func() time.Duration) error {
	payer := payerOf(call)
	for ctx.Err() == nil {
		c.mu.Lock()
		now := time.Now()
		maps.DeleteFunc(c.workPaidAt, func(_ string, paidAt time.Time) bool { return !paidAt.After(now) })
		var debt time.Duration
		if paidAt, isInDebt := c.workPaidAt[payer]; isInDebt {
			debt = paidAt.Sub(now)
		}
		wait := debt - workBurst*workDivisor
		if wait <= 0 {
			c.workPaidAt[payer] = now.Add(debt + f()*workDivisor)
			c.mu.Unlock()
			return nil
		}
		c.noticeOnce(payer, "The node %s requests history too often, and has to wait for it.", call.Caller)
		c.mu.Unlock()
		_ = clock.Sleep(ctx, wait) // the loop checks ctx
	}
	return ctx.Err()
}
