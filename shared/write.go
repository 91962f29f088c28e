package shared

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/shared/internal/member"
	"github.com/zyremesh/go-zyre/zyre"
)

// SetOption configures a single call of [Map.Set].
type SetOption func(*setOptions)

type setOptions struct {
	ttl   time.Duration
	bound bool
}

// with applies options. It is separate from Set because o escapes to the heap here, which would cost
// every Set an allocation.
func (o setOptions) with(opts []SetOption) setOptions {
	for _, opt := range opts {
		opt(&o)
	}
	return o
}

// TTL makes the entry expire after d, which must be between 1 ms and 10 years.
func TTL(d time.Duration) SetOption { return func(o *setOptions) { o.ttl = d } }

// Bound makes the entry ephemeral: it is removed when this node leaves the map or disconnects. If the
// key had a value that was set without Bound, that value becomes visible again. Ephemeral entries are
// not saved to Options.File.
func Bound() SetOption { return func(o *setOptions) { o.bound = true } }

// Set stores a value and replicates it to all members. The value is visible to Get immediately. A key
// consists of 1 to 255 bytes without spaces or control characters. The caller may reuse value after
// Set returns. A member on a slow link receives only the latest value of a key, and writes to
// different keys may be reordered.
//
// If the map has a file, Set returns once the entry has been written to it, or returns [ErrNotSaved].
// If earlier disk writes were fast, Set writes the file on the calling goroutine, and canceling ctx
// does not interrupt that write.
//
// If the roster's rules do not allow this member to write the key, Set changes nothing and returns an
// error that matches roster.ErrDenied.
func (sm *Map) Set(ctx context.Context, key string, value []byte, opts ...SetOption) error {
	if err := goroutine.CheckReentry(sm.node); err != nil {
		return err
	}
	var o setOptions
	if len(opts) > 0 {
		o = o.with(opts)
	}
	how := written
	if o.bound {
		how = unsaved
	}
	sm.awaitRoster(ctx, key)
	return sm.write(ctx, how, func(now mono.Time) error { return sm.machine.Set(now, key, value, o.ttl, o.bound) })
}

// Delete removes a key. Deleting a key that this replica does not have is not an error, and has no
// effect on other replicas. Like [Map.Set], Delete waits until the change is saved to the map's file,
// if there is one, and is subject to the roster's rules.
func (sm *Map) Delete(ctx context.Context, key string) error {
	if err := goroutine.CheckReentry(sm.node); err != nil {
		return err
	}
	sm.awaitRoster(ctx, key)
	return sm.write(ctx, written, func(now mono.Time) error { return sm.machine.Delete(now, key) })
}

// durability is the durability that a write waits for, if the map has a file.
type durability int

const (
	unsaved durability = iota
	written            // the entry survives a process crash
	flushed            // the entry survives a power failure
)

// write calls do with mu held, sends the shouts, and waits for the file.
func (sm *Map) write(ctx context.Context, how durability, do func(now mono.Time) error) error {
	if err := errors.Join(ctx.Err(), sm.closed()); err != nil {
		return err
	}
	var wait fileWait
	sm.writing.Lock()
	sm.mu.Lock()
	instant := time.Now()
	now := sm.steady(instant)
	sm.readRules(now)
	var err error
	if sm.machine.Phase() == member.Open {
		sm.machine.Clock(now, instant.UnixMilli()+virtual.Skew(sm.node.Network()).Milliseconds())
		err = do(now)
	} else {
		err = sm.closedError()
	}
	if err == nil && how != unsaved {
		wait = sm.newFileWait(how)
	}
	notes, quick := sm.perform(now, how)
	shouts := sm.takeShouts()
	paces := sm.needsPacing
	sm.needsPacing = false
	sm.mu.Unlock()
	unsent := sm.shout(shouts)
	sm.writing.Unlock()
	if quick != nil {
		sm.writeFile(quick)
	}
	sm.logNotes(notes)
	if paces {
		sm.pace(ctx)
	}
	return errors.Join(err, unsent, sm.awaitFile(ctx, wait))
}

func (sm *Map) closed() error {
	if sm.open.Err() != nil {
		return sm.closedError()
	}
	return nil
}

func (sm *Map) closedError() error {
	return hooks.Of(sm.node).ClosedError(fmt.Sprintf("shared map %q is closed", sm.name))
}

// fileWait is a wait for the file. The zero value waits for nothing.
type fileWait struct {
	*member.Wait
	over chan struct{}
}

// newFileWait starts a wait for all entries written so far. The caller must hold mu.
func (sm *Map) newFileWait(how durability) (w fileWait) {
	w.Wait = sm.machine.AwaitFile(how == flushed)
	if w.Wait != nil {
		w.over = make(chan struct{})
		sm.waits[w.Wait] = w.over
	}
	return w
}

func (sm *Map) awaitFile(ctx context.Context, w fileWait) error {
	if w.Wait == nil {
		return nil
	}
	err := awaitDisk(ctx, w.over)
	if err == nil {
		err = w.Err
	} else {
		sm.input(func(mono.Time) {
			sm.machine.GiveUp(w.Wait)
			delete(sm.waits, w.Wait)
		})
	}
	if err != nil {
		return fmt.Errorf("%w: %w", ErrNotSaved, err)
	}
	return nil
}

// takeShouts returns the entries that wait to be shouted. The caller must hold writing and mu,
// and may use the result until it unlocks writing.
func (sm *Map) takeShouts() []*engine.Entry {
	shouts := sm.shouts
	sm.shouts = sm.spare[:0]
	sm.spare = shouts
	return shouts
}

// shout sends entries to all members. A member whose queue is full misses the entry, and recovers it by
// sync, or when this member closes. The caller must hold writing.
func (sm *Map) shout(entries []*engine.Entry) (failed error) {
	for _, e := range entries {
		err := sm.node.ShoutLatest(sm.group, member.Slot(e), e.Message())
		if errors.Is(err, zyre.ErrTooLarge) {
			// No peer in the group accepts the entry. Anyone can join it, so that must not fail the
			// write. TryShout fails only for this node's own limit.
			_, err = sm.node.TryShout(sm.group, e.Message())
		}
		if errors.Is(err, zyre.ErrSlowPeer) {
			sm.input(func(now mono.Time) { sm.machine.Missed(now, e) })
		} else if err != nil {
			failed = err
		}
	}
	clear(entries)
	return failed
}

// sendShouts sends the shouts that were queued outside of a write.
func (sm *Map) sendShouts() {
	sm.writing.Lock()
	defer sm.writing.Unlock()
	sm.mu.Lock()
	shouts := sm.takeShouts()
	sm.mu.Unlock()
	if err := sm.shout(shouts); err != nil {
		sm.log.Warn("a large value of a shared map was not sent", "map", sm.name, "error", err)
	}
}

// pace applies backpressure to a fast writer while members are falling behind.
func (sm *Map) pace(ctx context.Context) {
	for ctx.Err() == nil && sm.closed() == nil {
		var peers []member.Peer
		for _, p := range sm.node.PeersByGroup(sm.group) {
			peers = append(peers, sm.view(p))
		}
		var wait time.Duration
		sm.input(func(now mono.Time) { wait = sm.machine.Pace(now, peers) })
		if wait == 0 {
			return
		}
		time.Sleep(wait)
	}
}
