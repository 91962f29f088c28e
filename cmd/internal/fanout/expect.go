package fanout

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/zyre"
)

// minPollInterval is how often a small mesh is checked for new recipients.
const minPollInterval = 10 * time.Millisecond

var errStopped = errors.New("the command was stopped")

// An expectation has the arguments of Expect.
type expectation struct {
	wait    *lookup.Wait
	leftOut func() string
}

// Expect keeps the following messages until w is over, for the nodes that are pending when the first one is sent.
// It then prints the result of leftOut as a warning. It takes over w, whose first part must have run, and does
// not block.
func (f *Fanout) Expect(w *lookup.Wait, leftOut func() string) {
	if w.IsOver() {
		lookup.Warn(f.stderr, leftOut())
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.isIdle() {
		clear(f.audiences)
	}
	v := viewOf(f.node)
	if len(f.waits) == 0 {
		f.claims = newClaims(v)
		f.newest = map[zyre.ID]serial{}
		go f.watch()
	}
	f.claims.expect(v, f.last+1) // A hub that answers before that message may not have led to all its nodes yet.
	f.hasNewWait = true
	f.waits = append(f.waits, expectation{w, leftOut})
}

// watch admits late recipients until all waits are over. Their deadlines are fixed, so it is enough to check one
// after another.
func (f *Fanout) watch() {
	f.mu.Lock()
	defer f.mu.Unlock()
	var answered int
	var quietAt time.Time
	for len(f.waits) > 0 {
		e := f.waits[0]
		pause := max(minPollInterval, waitrule.ScanInterval(f.node.Stats().Peers+len(f.audiences)))
		f.mu.Unlock()
		isOver := e.wait.IsOver() && !time.Now().Before(quietAt)
		isStopped := !isOver && clock.Sleep(f.ctx, pause) != nil
		var leftOut string
		if isOver || isStopped {
			leftOut = e.leftOut()
		}
		f.mu.Lock()
		f.recordNewcomers() // after leftOut, so that each pending node is either named or served
		f.queueReplays()
		f.releaseAfter(maxHold)
		if f.claims.answered > answered { // A hub or relay lists its nodes a moment after it has answered.
			answered = f.claims.answered
			quietAt = time.Now().Add(min(waitrule.QuietTime, e.wait.Time))
			isOver = false
		}
		if isOver || isStopped {
			f.mu.Unlock()
			lookup.Warn(f.stderr, leftOut)
			f.mu.Lock()
			f.waits = f.waits[1:]
		}
	}
	f.releaseAfter(0)
	f.warnOfGaps()
	f.kept = queue{}
	for _, a := range f.audiences {
		a.dropped = 0
	}
	f.changed.Broadcast()
}

// IsExpecting reports whether late recipients may still arrive.
func (f *Fanout) IsExpecting() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.waits) > 0
}

// AwaitFirst waits while an audience is empty and late recipients may still arrive, or until ctx is done. It
// returns the number of recipients that the audience has had, except for those that have missed its messages.
func (f *Fanout) AwaitFirst(ctx context.Context, to Audience) int {
	f.mu.Lock()
	defer f.mu.Unlock()
	a := f.stateOf(to)
	if a == nil {
		return len(to.Find())
	}
	_ = f.await(ctx, &f.changed, func() bool { return a.reached() > 0 || len(f.waits) == 0 }) // The count tells.
	return a.reached()
}

// Finish waits until no more recipients are expected and all have been sent their messages, or until ctx is
// done. It then calls Stop. A node that has not connected by then is named in a warning, and is not an error.
func (f *Fanout) Finish(ctx context.Context) error {
	for ctx.Err() == nil {
		f.mu.Lock()
		isIdle := f.isIdle()
		changed := f.changed.Next()
		f.mu.Unlock()
		if isIdle {
			break
		}
		f.confirmUntil(ctx, changed)
	}
	return f.Stop()
}

// confirmUntil asks the recipients for acknowledgments, and returns when changed is closed or ctx is done. Third-party
// nodes acknowledge only on request, so one that leaves during the wait would otherwise seem to have lost its messages.
func (f *Fanout) confirmUntil(ctx context.Context, changed <-chan struct{}) {
	var flush sync.WaitGroup
	defer flush.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	flush.Go(func() { _ = f.node.Flush(ctx) }) // The command's lifecycle.Delivery reports losses.
	select {
	case <-changed:
	case <-ctx.Done():
		lifecycle.NoteLeftOut(ctx)
	}
}

// Stop ends the waits and all sending to latecomers. It returns an error if one of those has missed messages since
// the last call.
func (f *Fanout) Stop() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.sendHeld()
	f.cancel(errStopped)
	err := cmp.Or(f.await(context.Background(), &f.changed, f.isIdle), f.err)
	f.err = nil
	return err
}
