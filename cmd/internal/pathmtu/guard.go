package pathmtu

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/zyre"
)

// Guard runs work, an operation that may retry with any of the peers that candidates returns. If a
// black hole breaks the session with one of them and no other has a usable path, Guard cancels
// work's context, because every retry would fail in the same way. If work then fails, Guard returns
// the *Hole. Call Guard at most once for a Watch.
func (w *Watch) Guard(ctx context.Context, candidates func() []zyre.Peer, work func(context.Context) error) error {
	failures := make(chan zyre.Peer, maxMeasurements)
	w.setFailures(failures)
	defer w.setFailures(nil)
	ctx, cancel := context.WithCancelCause(ctx)
	var watchers sync.WaitGroup
	watchers.Go(func() {
		// Mark candidates while they are connected: candidates omits a peer whose session has failed.
		_ = w.node.WaitFor(ctx, func() bool { // ends with ctx
			peers := candidates()
			w.markCandidates(peers)
			_ = clock.Sleep(ctx, waitrule.ScanInterval(len(peers))) // Otherwise, each new peer would cause a scan.
			return false
		})
	})
	watchers.Go(func() {
		for ctx.Err() == nil {
			select {
			case <-ctx.Done():
			case failed := <-failures:
				if hole := w.checkAll(ctx, append(candidates(), failed)); hole != nil {
					cancel(hole)
				}
			}
		}
	})
	err := work(ctx)
	cancel(nil)
	watchers.Wait()
	if hole, ok := errors.AsType[*Hole](context.Cause(ctx)); ok && err != nil {
		return hole
	}
	return err
}

func (w *Watch) setFailures(failures chan zyre.Peer) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.failures = failures
}

func (w *Watch) markCandidates(peers []zyre.Peer) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, peer := range peers {
		if p := w.paths[peer.ID]; p != nil {
			p.peer = peer
			p.isCandidate = true
		}
	}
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
