package pipe

import (
	"context"

	"golang.org/x/sync/semaphore"
)

// A budget bounds the requests that are under way: their number by maxPending, and the size of their
// lines. A line that is larger than the whole budget takes all of it.
type budget struct {
	bytes int
	free  *semaphore.Weighted
}

func newBudget(bytes int) *budget { return &budget{bytes, semaphore.NewWeighted(int64(bytes))} }

func (b *budget) weightOf(size int) int64 { return int64(min(max(size, b.bytes/maxPending), b.bytes)) }

// take waits for room for a line of that size.
func (b *budget) take(ctx context.Context, size int) (release func(), _ error) {
	weight := b.weightOf(size)
	return func() { b.free.Release(weight) }, b.free.Acquire(ctx, weight)
}

// tryTake is like take, but does not wait.
func (b *budget) tryTake(size int) (release func(), ok bool) {
	weight := b.weightOf(size)
	return func() { b.free.Release(weight) }, b.free.TryAcquire(weight)
}
