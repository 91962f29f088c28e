package fanout

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

// A node that sends no beacons can connect before the hub, relay or gateway that gives it a claim. Its new messages
// are therefore held for a while, so that the earlier ones can still go first.

const (
	// maxHold limits that delay, because the pending node may be a bystander that never answers.
	maxHold = 3 * time.Second
	// releaseTimeout is how long Stop waits for held messages to be passed to the node.
	releaseTimeout = time.Second
)

// hold makes a peer a latecomer that is not served yet, unless it has been sent a message. The caller must hold mu.
func (f *Fanout) hold(id zyre.ID, label string) {
	if f.newest[id] == 0 && f.behind[id] == nil {
		f.behind[id] = &latecomer{id: id, label: label}
		f.held[id] = time.Now()
	}
}

func (f *Fanout) isHeld(id zyre.ID) bool { return !f.held[id].IsZero() }

// release begins to serve a peer if it is held. The caller must hold mu.
func (f *Fanout) release(id zyre.ID) {
	if !f.isHeld(id) {
		return
	}
	delete(f.held, id)
	l := f.behind[id]
	slices.SortFunc(l.messages, func(a, b *message) int { return cmp.Compare(a.serial, b.serial) })
	go f.serve(l)
}

// releaseAfter releases the peers that have been held for at least that long. The caller must hold mu.
func (f *Fanout) releaseAfter(limit time.Duration) {
	for id, since := range f.held {
		if time.Since(since) >= limit {
			f.release(id)
		}
	}
}

// sendHeld sends all held messages. The caller must hold mu.
func (f *Fanout) sendHeld() {
	if len(f.held) == 0 {
		return
	}
	f.releaseAfter(0)
	ctx, cancel := context.WithTimeout(f.ctx, releaseTimeout)
	defer cancel()
	_ = f.await(ctx, &f.changed, func() bool { return len(f.behind) == 0 }) // serve reports what is left.
}
