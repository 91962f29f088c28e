package mapclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// pollShare bounds the time in which a follower reads members of an older release: it pauses
// this many times as long as the reading took.
const pollShare = 4

// A follower tells the content of a map, and then its changes. It follows one member at a time, or
// all writers while no member may keep the map.
type follower struct {
	Client
	tell        func(Record) error
	told        map[string]Record
	ready       bool
	lacksKeeper bool  // the last entries came from writers
	err         error // of tell
}

// run returns when ctx ends, or with an error that will not pass.
func (f *follower) run(ctx context.Context) error {
	f.told = map[string]Record{}
	f.onlyFinds = true
	err := lookup.AwaitFirst(ctx, f.Mesh.Node(), memberWait, f.hasMember)
	f.awaitRoster(ctx)
	for f.err == nil && ctx.Err() == nil && !errors.Is(err, zyre.ErrClosed) {
		var pause time.Duration
		pause, err = f.step(ctx)
		_ = lifecycle.Pause(ctx, pause) // The loop looks at ctx.
	}
	if ctx.Err() != nil {
		return nil
	}
	return cmp.Or(f.err, err)
}

// step follows the map until the members or the rules change, and returns how long to pause.
func (f *follower) step(ctx context.Context) (pause time.Duration, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer f.guard().OnChange(cancel)()
	began := time.Now()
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
	case s.merged:
		f.replace(s.entries, s.writers)
		return pollShare * max(time.Since(began)-othersWait, 0), nil
	default:
		f.follow(ctx, s)
	}
	return againTime, err
}

// follow tells what some members read, until one of them leaves or falls silent. If they are
// writers, it also ends when another source joins.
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
		if ev.Kind == zyre.Silent && isFollowed || isNew && f.believes(f.rightsOf(ev.Peer)) {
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
	streams.Wait()
}

// combine takes a record of one view, and tells what it changes once all views are ready. It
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

// awaitMember says why the map cannot be read, and waits for a member. Bound entries end with
// the last one. The others stay, since a member may return with them.
func (f *follower) awaitMember(ctx context.Context, why error) {
	fmt.Fprintf(f.Notes, "waiting for map %s: %s\n", f.Name, console.Escape(why.Error()))
	if f.hasMember() {
		return
	}
	f.replace(nil, []source{})
	if f.err == nil {
		_ = f.Mesh.Node().WaitFor(ctx, f.hasMember) // The next read has the same error.
	}
}

// replace tells how entries differ from what was told. If writers is not nil, the entries say
// nothing about a shared key that none of them may write.
func (f *follower) replace(entries map[string]Record, writers []source) {
	for _, key := range slices.Sorted(maps.Keys(f.told)) {
		_, stays := entries[key]
		isKnown := writers == nil || slices.ContainsFunc(writers, func(p source) bool { return p.rights.Writes(key) })
		if !stays && (isKnown || f.told[key].bound) {
			f.change(Record{Key: key, Deleted: true})
		}
	}
	for _, key := range slices.Sorted(maps.Keys(entries)) {
		f.change(entries[key])
	}
	if !f.ready && f.err == nil {
		f.ready = true
		f.err = f.tell(Record{Ready: true})
	}
}

func (f *follower) change(rec Record) {
	old, had := f.told[rec.Key]
	isKnown := rec.Deleted && !had || !rec.Deleted && had && old.Stamp == rec.Stamp
	if isKnown || f.err != nil {
		return
	}
	if rec.Deleted {
		delete(f.told, rec.Key)
	} else {
		f.told[rec.Key] = Record{Key: rec.Key, Stamp: rec.Stamp, bound: rec.bound}
	}
	f.err = f.tell(rec)
}

// Follow calls tell for every existing entry, then with a Ready record, and then for every change,
// until ctx is done or tell fails. It waits while no member has the map.
func (r *Client) Follow(ctx context.Context, tell func(Record) error) error {
	f := &follower{Client: *r, tell: tell}
	return f.run(ctx)
}
