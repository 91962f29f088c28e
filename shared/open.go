package shared

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared/internal/member"
	"github.com/zyremesh/go-zyre/zyre"
)

// diskGrace is the time that a healthy disk gets to finish after a context has ended.
const diskGrace = 250 * time.Millisecond

// maxFlushInterval keeps the deadline of a batch from overflowing.
const maxFlushInterval = 365 * 24 * time.Hour

// Open joins the named map, and returns once it has synchronized with the other members. The first
// member of a map waits two seconds for others to appear, or up to twelve while the node is still
// connecting to peers. If the deadline of ctx falls within the last four of those, the wait ends shortly
// before it. A leaf with slow beacons waits for one beacon interval, but only about 3 s if a gateway has
// answered or the map has a saved file. The name consists of 1 to 64 letters, digits, hyphens and underscores.
//
// A map that opens without another member may be out of date, so a write that is computed from its entries
// can replace a newer value.
//
// If the only other member does not respond, Open logs that member's ID after 5 s, and keeps waiting.
// If that member exits before sending anything, Open returns an empty map. If it exits during the
// download, Open waits five minutes for another copy, and then returns an error rather than a partial
// map. If the node is still connecting when the wait ends, Open logs a warning, and returns the entries
// that it has. The others arrive later. That can happen with heavy packet loss, or with a round-trip time
// of a second on an encrypted link through a firewall.
//
// Under a roster's rules, only a member with the keep permission can supply the whole map. If none is
// online, Open returns with the entries that the connected members are allowed to write.
func Open(ctx context.Context, m *service.Mesh, name string, opts Options) (*Map, error) {
	if err := goroutine.CheckReentry(m.Node()); err != nil {
		return nil, err
	}
	if service.CheckName(naming.MapService+name+".sync") != nil {
		return nil, fmt.Errorf("map %q: expected a name of 1 to 64 letters, digits, - and _", name)
	}
	sm := newMap(m, name, opts)
	err := ctx.Err()
	if err == nil {
		err = sm.join(ctx, opts)
	}
	if err == nil {
		err = sm.awaitContent(ctx)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("map %q: %w", name, err), sm.abort())
	}
	hooks.LayersOf(sm.node).Add(sm.layer)
	return sm, nil
}

func newMap(m *service.Mesh, name string, opts Options) *Map {
	sm := &Map{
		mesh:      m,
		node:      m.Node(),
		name:      name,
		group:     naming.MapGroup + name,
		log:       cmp.Or(opts.Logger, m.Node().Logger()),
		clock:     clock.Start(),
		booted:    clock.SinceBoot(),
		calls:     map[*member.Call]context.CancelFunc{},
		questions: map[*member.Question]chan struct{}{},
		waits:     map[*member.Wait]chan struct{}{},
	}
	hooks.Of(sm).Holders = sm.holders
	hooks.Of(sm).HasUnshared = sm.hasUnshared
	sm.layer = &hooks.Layer{Name: fmt.Sprintf("shared map %q", name), Close: sm.Close, IsPassive: true}
	for phase := range sm.reached {
		sm.reached[phase] = make(chan struct{})
	}
	sm.ctx, sm.end = context.WithCancel(hooks.Of(m).Ended)
	sm.open, sm.endOpen = context.WithCancel(sm.ctx)
	sm.alarm = clock.NewAlarm(sm.onAlarm, &sm.done)
	sm.guard = hooks.Guard(sm.node)
	sm.hasRoster = sm.guard.Policy().IsRoster()
	sm.key = sm.guard.Self().Key
	sm.readers = readers{keyLimit: maxListedKeys, changeLimit: maxUnreadChanges}
	wall := virtual.Now(sm.node.Network())
	sm.machine = member.New(member.Config{
		Key:    sm.key,
		ID:     sm.node.ID(),
		IsLeaf: hooks.Of(sm.node).IsLeaf,
		Limits: opts.Limits,
		Seed:   virtual.Seed(sm.node.Network(), "map "+name),
		Wall:   wall.UnixMilli(),

		WallFraction: time.Duration(wall.Nanosecond()) % time.Millisecond,
	})
	return sm
}

// join reads the file, if there is one, and joins the group.
func (sm *Map) join(ctx context.Context, opts Options) error {
	if opts.File != "" {
		sm.hasFile = true
		if err := sm.load(opts.File, opts.FlushInterval); err != nil {
			return err
		}
	}
	stop, err := sm.mesh.HandleMap(sm.group, sm.receive)
	if err != nil {
		return err
	}
	sm.stop = append(sm.stop, stop, sm.node.Observe(zyre.Observer{Event: sm.event, Present: true}))
	if sm.hasRoster {
		sm.stop = append(sm.stop, sm.guard.OnChange(func() { sm.input(func(mono.Time) {}) }))
	}
	if err := sm.serve(); err != nil {
		return err
	}
	sm.input(func(now mono.Time) {
		deadline := mono.Never
		if at, ok := ctx.Deadline(); ok {
			deadline = now.Add(time.Until(at))
		}
		sm.machine.Start(now, deadline)
	})
	unlink := context.AfterFunc(hooks.Of(sm.mesh).Ended, sm.halt)
	sm.stop = append(sm.stop, func() { unlink() })
	return nil
}

func (sm *Map) load(path string, batchTime time.Duration) error {
	f, stored, err := openFile(path, sm.name)
	if err != nil {
		return err
	}
	sm.file = f
	sm.hasSavedFile = stored.Size > 0
	stored.BatchTime = min(batchTime, maxFlushInterval)
	invalid := sm.machine.Load(sm.now(), stored)
	if !stored.Damaged && invalid == 0 {
		return nil
	}
	f.damaged = true
	log := sm.log.With("map", sm.name, "file", f.path)
	backup, err := f.keepDamaged()
	log.Warn("the file of a shared map is damaged: its intact entries were loaded", "copy", backup)
	if err != nil {
		log.Error("cannot back up the damaged file of a shared map: the file stays in use", "error", err)
	}
	return nil
}

// awaitContent waits until the phase Opening is over.
func (sm *Map) awaitContent(ctx context.Context) error {
	select {
	case <-sm.reached[member.Opening+1]:
	case <-ctx.Done():
	}
	sm.mu.Lock()
	defer sm.mu.Unlock()
	switch sm.machine.Phase() {
	case member.Opening:
		return fmt.Errorf("%w: %w", sm.machine.Incomplete(), ctx.Err())
	case member.Failed:
		return sm.machine.Err()
	case member.Open:
		return nil
	default:
		return sm.closedError()
	}
}

// abort closes a map that has not opened, without waiting for peers.
func (sm *Map) abort() error {
	if err := sm.Close(clock.Canceled(context.Background())); !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}

// Close leaves the map. The other members then remove the entries that this node wrote with [Bound].
// Close first waits for large values that are still being sent, and repeats recent writes that a slow
// member has missed. If the transfer stalls or ctx is done, Close moves those entries to the node's
// send queue, and [zyre.Node.Close] later reports any that were not delivered. If they do not fit, the
// error matches zyre.ErrUnconfirmed. Close also fails if entries could not be saved to the file.
//
// The errors of writes and watches match zyre.ErrClosed once Close begins, or once the Mesh or its node is closed.
// Further calls of Close only wait for the first one. [zyre.Node.Shutdown] calls Close.
func (sm *Map) Close(ctx context.Context) error {
	if err := goroutine.CheckReentry(sm.node); err != nil {
		return err
	}
	if sm.closing.Swap(true) {
		return awaitDisk(ctx, sm.reached[member.Closed])
	}
	defer hooks.LayersOf(sm.node).Remove(sm.layer)
	sm.input(func(mono.Time) { sm.machine.Close() })
	sm.endOpen()
	select {
	case <-sm.reached[member.Sent]:
	case <-ctx.Done():
	}
	sm.input(func(mono.Time) { sm.machine.Abandon() })
	sm.sendShouts()
	err := sm.leave(ctx)
	if stuck := awaitDisk(ctx, sm.reached[member.Closed]); stuck != nil {
		return errors.Join(err, fmt.Errorf("map %q: the file is still being written: %w", sm.name, stuck))
	}
	sm.done.Wait()
	if sm.machine.HasUnsent() {
		err = errors.Join(cmp.Or(err, ctx.Err()), fmt.Errorf("map %q: a member is too slow, and has missed some entries: %w", sm.name, zyre.ErrUnconfirmed))
	}
	if lack := sm.machine.Err(); lack != nil {
		return errors.Join(err, fmt.Errorf("map %q: some entries were not saved to the file: %w", sm.name, lack))
	}
	return err
}

// lastWritesTimeout limits how long a map with a file waits for the entries that were sent before it left the group.
const lastWritesTimeout = 2 * time.Second

// leave closes the services, and detaches the map from the node.
func (sm *Map) leave(ctx context.Context) error {
	var err error
	for i := range sm.services {
		// Close the endpoint sync last, so that the node leaves the group before it waits for responses.
		if failed := sm.services[len(sm.services)-1-i].Close(ctx); failed != nil {
			err = failed
		}
	}
	if sm.hasFile {
		// A writer may exit as soon as the node has acknowledged its entry.
		limited, cancel := context.WithTimeout(ctx, lastWritesTimeout)
		_ = hooks.Of(sm.node).Barrier(limited, sm.group) // The other members keep what arrives later.
		cancel()
	}
	sm.halt()
	if err != nil {
		// The handlers have been canceled. The map can be opened again once they have returned.
		grace, cancel := context.WithTimeout(context.Background(), diskGrace)
		defer cancel()
		for _, s := range sm.services {
			_ = s.Close(grace) // err already reports the failure
		}
	}
	for _, stop := range sm.stop {
		stop()
	}
	return err
}

// halt cancels all calls and handlers, and finishes writing the file. It does not call the node.
func (sm *Map) halt() {
	sm.end()
	sm.input(func(now mono.Time) {
		sm.readWall(now)
		sm.machine.Stop(now)
	})
}

// awaitDisk waits until done is closed, or until diskGrace after ctx ends.
func awaitDisk(ctx context.Context, done <-chan struct{}) error {
	select {
	case <-done:
		return nil
	case <-ctx.Done():
	}
	select {
	case <-done:
		return nil
	case <-time.After(diskGrace):
		return ctx.Err()
	}
}
