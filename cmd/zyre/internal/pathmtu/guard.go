package pathmtu

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

// reenterTimeout is how long Guard waits for a peer to start a new session.
const reenterTimeout = 5 * time.Second

// Guard runs work, which retries with any of the peers that candidates returns. It cancels the
// context of work when a hole has ended the session with one of them and no other has a usable
// path, because each further attempt would end in the same way. If work then fails, Guard returns
// the *Hole. Only one call of Guard may run at a time.
func (w *Watch) Guard(ctx context.Context, candidates func() []zyre.Peer, work func(context.Context) error) error {
	failures := make(chan zyre.ID, maxMeasurements)
	w.setFailures(failures)
	defer w.setFailures(nil)
	ctx, cancel := context.WithCancelCause(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		for ctx.Err() == nil {
			select {
			case <-ctx.Done():
			case id := <-failures:
				if hole := w.blocksAll(ctx, id, candidates); hole != nil {
					cancel(hole)
				}
			}
		}
	}()
	err := work(ctx)
	cancel(nil)
	<-done
	if hole, ok := errors.AsType[*Hole](context.Cause(ctx)); ok && err != nil {
		return hole
	}
	return err
}

func (w *Watch) setFailures(failures chan zyre.ID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.failures = failures
}

// blocksAll returns a hole if the peer whose session has failed is a candidate again, and the
// paths to all candidates have holes.
func (w *Watch) blocksAll(ctx context.Context, failed zyre.ID, candidates func() []zyre.Peer) *Hole {
	reentering, cancel := context.WithTimeout(ctx, reenterTimeout)
	defer cancel()
	var peers []zyre.Peer
	err := w.node.WaitFor(reentering, func() bool {
		peers = candidates()
		return slices.ContainsFunc(peers, func(p zyre.Peer) bool { return p.ID == failed })
	})
	if err != nil {
		return nil
	}
	return w.checkAll(ctx, peers)
}

// checkAll returns the hole of one of the peers if all of them have one.
func (w *Watch) checkAll(ctx context.Context, peers []zyre.Peer) (hole *Hole) {
	for batch := range slices.Chunk(peers, maxMeasurements) {
		w.measureAll(batch)
		for i := range batch {
			if _, hole = w.check(ctx, &batch[i]); hole == nil {
				return nil
			}
		}
	}
	return hole
}
