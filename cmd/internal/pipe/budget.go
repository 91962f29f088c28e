package pipe

import (
	"context"

	"golang.org/x/sync/semaphore"
)

// A budget limits both the number and the total size of the requests in flight with one semaphore:
// every request weighs at least 1/maxPending of it. A line that is larger than the whole budget
// acquires all of it, and so runs alone.
type budget struct {
	bytes int
	free  *semaphore.Weighted
}

func newBudget(bytes int) *budget { return &budget{bytes, semaphore.NewWeighted(int64(bytes))} }

func (b *budget) weight(size int) int64 { return int64(min(max(size, b.bytes/maxPending), b.bytes)) }

// take waits until a line of the given size fits. Call release only if it succeeds.
func (b *budget) take(ctx context.Context, size int) (release func(), _ error) {
	n := b.weight(size)
	return func() { b.free.Release(n) }, b.free.Acquire(ctx, n)
}

// tryTake is like take, but does not wait.
func (b *budget) tryTake(size int) (release func(), ok bool) {
	n := b.weight(size)
	return func() { b.free.Release(n) }, b.free.TryAcquire(n)
}
