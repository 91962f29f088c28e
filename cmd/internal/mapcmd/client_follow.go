package mapcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// betterInterval is how often a follower looks for a better source than the one that it follows.
const betterInterval = 2 * time.Second

// A follower emits the content of a map, and then its changes. It follows one member at a time, or all
// writers if no member has the keep permission.
type follower struct {
	Client
	emit        func(Record) error
	emitted     map[string]Record
	ready       bool
	lacksKeeper bool  // the last entries came from writers
	err         error // the error returned by emit
}

// run returns when ctx ends, or on a permanent error.
func (f *follower) run(ctx context.Context) error {
	f.emitted = map[string]Record{}
	f.findOnly = true
	f.follows = true
	err := f.awaitSource(ctx)
	lookup.AwaitRoster(ctx, f.guard())
	for f.err == nil && ctx.Err() == nil && !errors.Is(err, zyre.ErrClosed) {
		err = f.step(ctx)
		_ = clock.Sleep(ctx, retryInterval) // The loop condition checks ctx.
	}
	if ctx.Err() != nil {
		return nil
	}
	return cmp.Or(f.err, err)
}

// step follows the map until the members or the rules change.
func (f *follower) step(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer f.guard().OnChange(cancel)()
	s, err := f.read(ctx)
	if err == nil {
		if s.writers != nil && !f.lacksKeeper {
			f.noteWriters()
		}
		f.lacksKeeper = s.writers != nil
	}
	switch {
	case ctx.Err() != nil:
	case err != nil:
		f.awaitMember(ctx, err)
	default:
		f.follow(ctx, s)
	}
	return err
}

// follow emits the records that the snapshot's sources stream, until one of them leaves or goes silent.
// It also returns when a better source is ready or, if the sources are writers, when another one joins.
func (f *follower) follow(ctx context.Context, s snapshot) {
	sources := s.writers
	if sources == nil {
		sources = []source{s.from}
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stop := f.Mesh.Node().Observe(zyre.Observer{Present: true, Event: func(ev *zyre.Event) {
		isFollowed := slices.ContainsFunc(sources, func(p source) bool { return p.ID == ev.Peer })
		isNew := s.writers != nil && ev.Kind == zyre.Join && ev.Group == f.group() && !s.asked[ev.Peer]
		isSilentSource := ev.Kind == zyre.Silent && isFollowed
		isNewSource := isNew && f.trusts(f.rightsOf(ev.Peer))
		if isSilentSource || isNewSource {
			cancel()
		}
	}})
	defer stop()
	v := newViews(len(sources))
	var streams sync.WaitGroup
	for i, p := range sources {
		streams.Go(func() {
			defer cancel()
			for rec, err := range f.stream(ctx, p, f.Prefix, service.Line("follow", "1")) {
				if err != nil || !f.combine(v, i, rec, s.writers) {
					return
				}
			}
		})
	}
	if s.writers == nil && s.from.rank() > 0 {
		streams.Go(func() {
			defer cancel()
			f.awaitBetter(ctx, s.from)
		})
	}
	streams.Wait()
}

// awaitBetter returns when a source of a better rank than current responds, or when ctx ends. It polls,
// because no event reports that a member has finished synchronizing.
func (f *follower) awaitBetter(ctx context.Context, current source) {
	for clock.Sleep(ctx, betterInterval) == nil {
		for _, p := range f.members() {
			if p.State != zyre.Ready || p.rank() >= current.rank() {
				break // The members are sorted.
			}
			if _, err := f.readFrom(ctx, p, service.Patience(shortTimeout)); err == nil {
				return
			}
		}
	}
}

// combine applies a record to one view and, once all views are ready, emits the resulting change. It
// reports whether to continue.
func (f *follower) combine(v *views, from int, rec Record, writers []source) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	switch {
	case !v.isReady():
		v.collect(from, rec)
		if v.isReady() {
			f.replace(v.take(), writers)
		}
	case !rec.Ready:
		f.change(v.change(from, rec))
	}
	return f.err == nil
}

// awaitMember reports why the map cannot be read, and waits for a member. Bound entries disappear with
// the last member. Other entries are kept, because a member may reconnect with them.
func (f *follower) awaitMember(ctx context.Context, why error) {
	fmt.Fprintf(f.Notes, "waiting for map %s: %s\n", f.Name, console.Escape(why.Error()))
	if f.hasMember() {
		return
	}
	f.replace(nil, []source{})
	if f.err == nil {
		_ = f.Mesh.Node().WaitFor(ctx, f.hasMember) // The next read returns the same error.
	}
}

// replace emits the differences between entries and what was emitted before. If writers is not nil, a
// missing shared key counts as deleted only if one of them may write it.
func (f *follower) replace(entries map[string]Record, writers []source) {
	for _, key := range slices.Sorted(maps.Keys(f.emitted)) {
		_, stays := entries[key]
		isKnown := writers == nil || slices.ContainsFunc(writers, func(p source) bool { return p.rights.Writes(key) })
		wouldBeListed := isKnown || f.emitted[key].bound
		if !stays && wouldBeListed {
			f.change(Record{Key: key, Deleted: true})
		}
	}
	for _, key := range slices.Sorted(maps.Keys(entries)) {
		f.change(entries[key])
	}
	if !f.ready && f.err == nil {
		f.ready = true
		f.err = f.emit(Record{Ready: true})
	}
}

func (f *follower) change(rec Record) {
	old, had := f.emitted[rec.Key]
	isAlreadyDeleted := rec.Deleted && !had
	isUnchanged := !rec.Deleted && had && old.Stamp == rec.Stamp
	if isAlreadyDeleted || isUnchanged || f.err != nil {
		return
	}
	if rec.Deleted {
		delete(f.emitted, rec.Key)
	} else {
		f.emitted[rec.Key] = Record{Key: rec.Key, Stamp: rec.Stamp, bound: rec.bound}
	}
	f.err = f.emit(rec)
}

// Follow calls emit for every existing entry, then with a Ready record, and then for every change,
// until ctx is done or emit fails. It waits while no member has the map.
func (r *Client) Follow(ctx context.Context, emit func(Record) error) error {
	f := &follower{Client: *r, emit: emit}
	return f.run(ctx)
}
