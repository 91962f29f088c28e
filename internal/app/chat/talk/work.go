package talk

import (
	"context"
	"time"

	"github.com/zyremesh/go-zyre/internal/fairshare"
	"github.com/zyremesh/go-zyre/service"
)

// The CPU time of the steps with which a chat answers a request for history.
const (
	entryTime = 60 * time.Nanosecond // looking at an entry, and hashing or looking up its ID
	dayTime   = 1 * time.Microsecond // finding, hashing and encoding a day
)

// workFor calls f with mu held, once the caller's key or address is within its budget, and charges it the
// cost that f returns. A request of a few bytes can make a chat visit a whole room.
func (c *Chat) workFor(ctx context.Context, call *service.Request, f func() time.Duration) error {
	caller, _ := c.node.Peer(call.Caller) // if it has left, the call is canceled
	owner := fairshare.OwnerAt(call.CallerKey, caller.Endpoint)
	for ctx.Err() == nil {
		c.mu.Lock()
		now := c.workClock.Now()
		wait := c.work.DueAt(owner).Sub(now)
		if wait <= 0 && c.work.Charge(now, owner, f()) {
			c.noticeOnce(string(owner), "%s requests history too often, and has to wait for it.", QuoteName(validName(caller.Name)))
		}
		c.mu.Unlock()
		if wait <= 0 {
			return nil
		}
		select {
		case <-time.After(wait):
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}
