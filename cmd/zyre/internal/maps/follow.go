package maps

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// pollShare bounds the time in which a follower reads members of an older release: it pauses
// this many times as long as the reading took.
const pollShare = 4

// A follower tells the content of a map, and then its changes. It follows one member at a time.
type follower struct {
	reader
	tell  func(record) error
	told  map[string]record
	ready bool
	err   error // of tell
}

// run returns when ctx ends, or with an error that will not pass.
func (f *follower) run(ctx context.Context) error {
	f.told = map[string]record{}
	f.onlyFinds = true
	err := cli.AwaitFirst(ctx, f.mesh.Node(), memberWait, f.hasMember)
	for f.err == nil && ctx.Err() == nil && !errors.Is(err, zyre.ErrClosed) {
		began := time.Now()
		var s snapshot
		s, err = f.read(ctx)
		pause := againTime
		switch {
		case ctx.Err() != nil:
		case err != nil:
			f.awaitMember(ctx, err)
		case s.merged:
			f.replace(s.entries)
			pause = pollShare * max(time.Since(began)-othersWait, 0)
		default:
			f.follow(ctx, s.from)
		}
		_ = cli.Pause(ctx, pause) // The loop looks at ctx.
	}
	if ctx.Err() != nil {
		return nil
	}
	return cmp.Or(f.err, err)
}

// follow tells what a member reads, until it leaves or falls silent.
func (f *follower) follow(ctx context.Context, id zyre.ID) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stop := f.mesh.Node().Observe(zyre.Observer{Event: func(ev *zyre.Event) {
		if ev.Kind == zyre.Silent && ev.Peer == id {
			cancel()
		}
	}})
	defer stop()
	entries := map[string]record{} // nil after READY
	for rec, err := range f.stream(ctx, id, f.prefix, service.Line("follow", "1")) {
		switch {
		case err != nil:
		case rec.ready:
			f.replace(entries)
			entries = nil
		case entries != nil:
			entries[rec.key] = rec
		default:
			f.change(rec)
		}
		if f.err != nil {
			return
		}
	}
}

// awaitMember says why the map cannot be read, and waits for a member. Bound entries end with
// the last one. The others stay, since a member may return with them.
func (f *follower) awaitMember(ctx context.Context, why error) {
	fmt.Fprintf(f.notes, "waiting for map %s: %s\n", f.name, cli.Escape(why.Error()))
	if f.hasMember() {
		return
	}
	shared := maps.Clone(f.told)
	maps.DeleteFunc(shared, func(_ string, rec record) bool { return rec.bound })
	f.replace(shared)
	if f.err == nil {
		_ = f.mesh.Node().WaitFor(ctx, f.hasMember) // The next read has the same error.
	}
}

// replace tells how entries differ from what was told.
func (f *follower) replace(entries map[string]record) {
	for _, key := range slices.Sorted(maps.Keys(f.told)) {
		if _, stays := entries[key]; !stays {
			f.change(record{key: key, deleted: true})
		}
	}
	for _, key := range slices.Sorted(maps.Keys(entries)) {
		f.change(entries[key])
	}
	if !f.ready && f.err == nil {
		f.ready = true
		f.err = f.tell(record{ready: true})
	}
}

func (f *follower) change(rec record) {
	old, had := f.told[rec.key]
	isKnown := rec.deleted && !had || !rec.deleted && had && old.stamp == rec.stamp
	if isKnown || f.err != nil {
		return
	}
	if rec.deleted {
		delete(f.told, rec.key)
	} else {
		f.told[rec.key] = record{key: rec.key, stamp: rec.stamp, bound: rec.bound}
	}
	f.err = f.tell(rec)
}
