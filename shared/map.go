package shared

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"strconv"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/internal/virtual"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/service/wire"
	"github.com/zyremesh/go-zyre/shared/engine"
	"github.com/zyremesh/go-zyre/zyre"
)

// Errors of writes.
var (
	ErrFull     = engine.ErrFull
	ErrTooLarge = engine.ErrTooLarge
)

// Limits bound a map. All members must have the same.
type Limits = engine.Limits

// Options of a map. The zero value works.
type Options struct {
	Limits Limits
	// File keeps the map on disk, so that it outlives its last member. Entries that are
	// bound to members are not kept.
	File   string
	Logger *slog.Logger // receives damaged files and members with wrong clocks; if nil, nothing is logged
}

// Entry is the value of a key.
type Entry struct {
	Value []byte // must not be changed
	By    zyre.ID
	Time  time.Time // when it was written, by the clocks of the members
}

// Map is a shared map. Its methods may be called from any goroutine.
type Map struct {
	mesh  *service.Mesh
	name  string
	group string
	log   *slog.Logger
	start time.Time
	ctx   context.Context
	end   context.CancelFunc
	stop  []func()

	mu       sync.Mutex // comes after the node's lock
	state    *engine.Map
	schedule *engine.Schedule
	members  map[zyre.ID]*member
	former   map[zyre.ID]bool // peers that have left the map
	senders  int              // members with large entries under way
	closing  bool
	watchers map[*watcher]bool
	file     *file
	wake     chan struct{}    // for the goroutine that synchronizes
	sleeps   mono.Time        // until when it does
	refused  map[zyre.ID]bool // members of which an entry was, which is reported once
	synced   chan struct{}    // closed when a member has told all it has
	once     sync.Once
	done     sync.WaitGroup
	services []*service.Service

	writing virtual.Mutex // keeps shouts in the order of their stamps
	writes  int
	stuck   map[zyre.ID]bool // members whose queue does not get shorter: nobody waits for them
}

// Open joins a map and returns when it has what another member has or, after two seconds,
// if there is no other. It waits some seconds longer while the node is connecting with
// peers. name has 1 to 64 letters, digits, hyphens and underscores.
func Open(ctx context.Context, m *service.Mesh, name string, opts Options) (*Map, error) {
	sm := &Map{
		mesh: m, name: name, group: "@map/" + name, log: opts.Logger, start: time.Now(),
		state:    engine.NewMap(m.Node().ID(), opts.Limits),
		schedule: engine.NewSchedule(virtual.Seed(m.Node().Network(), "map "+name)),
		members:  map[zyre.ID]*member{}, former: map[zyre.ID]bool{},
		watchers: map[*watcher]bool{}, wake: make(chan struct{}, 1), refused: map[zyre.ID]bool{}, synced: make(chan struct{}), stuck: map[zyre.ID]bool{},
	}
	if sm.log == nil {
		sm.log = slog.New(slog.DiscardHandler)
	}
	sm.ctx, sm.end = context.WithCancel(context.Background())
	if err := sm.open(opts); err != nil {
		return nil, errors.Join(fmt.Errorf("map %q: %w", name, err), sm.Close(context.Background()))
	}
	if err := sm.complete(ctx); err != nil {
		return nil, errors.Join(err, sm.Close(context.Background()))
	}
	return sm, nil
}

func (sm *Map) open(opts Options) error {
	if opts.File != "" {
		f, err := openFile(opts.File, sm.name, sm.log, func(entry []byte) error { return sm.state.Load(sm.wall(), entry) })
		if err != nil {
			return err
		}
		sm.file = f
		sm.state.Keep()
	}
	stop, err := sm.mesh.HandleMap(sm.group, sm.receive)
	if err != nil {
		return err
	}
	node := sm.mesh.Node()
	sm.stop = append(sm.stop, stop, node.Observe(zyre.Observer{Event: sm.event, Present: true}))
	handlers := map[string]service.Handler{"sync": sm.serveSync, "put": sm.servePut, "get": sm.serveGet, "write": sm.serveWrite}
	// The first endpoint joins the group, and other members then call sync at once.
	for _, name := range []string{"sync", "put", "get", "write"} {
		s, err := sm.mesh.Serve(sm.endpoint(name), handlers[name], service.Parallel(4))
		if err != nil {
			return err
		}
		sm.services = append(sm.services, s)
	}
	sm.done.Go(sm.synchronize)
	return nil
}

func (sm *Map) endpoint(name string) string { return "map/" + sm.name + "." + name }

// wall is the clock of this computer in milliseconds since 1970.
func (sm *Map) wall() int64 { return virtual.Now(sm.mesh.Node().Network()).UnixMilli() }

func (sm *Map) now() mono.Time { return mono.Time(time.Since(sm.start)) }

// signal wakes the goroutine that synchronizes.
func (sm *Map) signal() {
	select {
	case sm.wake <- struct{}{}:
	default:
	}
}

// receive handles a message of the node, and must not call the node.
func (sm *Map) receive(from zyre.ID, message []byte) {
	sm.mu.Lock()
	defer sm.mu.Unlock()
	sm.take(from, message, sm.former[from])
}

// receiveByCall handles an entry of a request or an answer.
func (sm *Map) receiveByCall(from zyre.ID, message []byte) {
	sm.mu.Lock()
	defer sm.mu.Unlock()
	sm.take(from, message, sm.members[from] == nil)
}

// take handles an entry. If its sender has left the map meanwhile, a bound entry has ended
// already. The caller must hold mu.
func (sm *Map) take(from zyre.ID, message []byte, left bool) {
	if left && isBound(message) {
		return
	}
	if err := sm.state.Receive(sm.wall(), from, message); err != nil && !sm.refused[from] {
		sm.refused[from] = true
		sm.log.Warn("an entry of a shared map was refused, and is missing here", "map", sm.name, "peer", from, "error", err)
	}
	sm.changed()
}

func isBound(message []byte) bool {
	m, err := wire.Parse(engine.Magic, message)
	if err != nil {
		return false
	}
	bound, _ := m.Line("bound")
	return bound == "yes"
}

// changed passes changes to watchers and to the file. The caller must hold mu.
func (sm *Map) changed() {
	for _, c := range sm.state.Changes() {
		for w := range sm.watchers {
			w.add(c)
		}
	}
	if sm.file != nil {
		sm.file.append(sm.state.Stored())
	}
	if at, ok := sm.state.Next(); ok && sm.now().Add(time.Duration(at-sm.wall())*time.Millisecond) < sm.sleeps {
		sm.signal()
	}
}

// SetOption changes one write.
type SetOption func(*setOptions)

type setOptions struct {
	ttl   time.Duration
	bound bool
}

// TTL ends the entry after d, which is 1 ms to 10 years.
func TTL(d time.Duration) SetOption { return func(o *setOptions) { o.ttl = d } }

// Bound ends the entry when this node leaves the map, or vanishes.
func Bound() SetOption { return func(o *setOptions) { o.bound = true } }

// Set writes a value, which Get returns from now on, and tells all members. A key has 1 to
// 255 bytes without spaces. value may be reused. A member behind a slow link gets only the
// newest value of a key, and writes to different keys may arrive in another order.
func (sm *Map) Set(ctx context.Context, key string, value []byte, opts ...SetOption) error {
	var o setOptions
	for _, opt := range opts {
		opt(&o)
	}
	return sm.write(ctx, func() error { return sm.state.Set(sm.wall(), key, value, o.ttl, o.bound) })
}

// Delete removes a value. It is no error if there is none.
func (sm *Map) Delete(ctx context.Context, key string) error {
	return sm.write(ctx, func() error { return sm.state.Delete(sm.wall(), key) })
}

func (sm *Map) write(ctx context.Context, do func() error) error {
	if err := errors.Join(ctx.Err(), sm.closed()); err != nil {
		return err
	}
	sm.writing.Lock()
	defer sm.writing.Unlock()
	sm.mu.Lock()
	err := do()
	sm.changed()
	all := sm.route(sm.state.Shouts())
	sm.mu.Unlock()
	for _, e := range all {
		if err := sm.shout(ctx, e); err != nil {
			return err
		}
	}
	return err
}

func (sm *Map) closed() error {
	if sm.ctx.Err() != nil {
		return zyre.ErrClosed
	}
	return nil
}

const (
	paceEvery = 1024                   // writes between looks at the members' queues
	paceAbove = 16_384                 // messages that wait for one member
	stuckTime = 100 * time.Millisecond // without progress, after which nobody waits for it
)

// shout tells all members. A member whose queue is full misses the entry, and gets it by
// sync; a fast writer waits a little so that this does not happen to members that read.
func (sm *Map) shout(ctx context.Context, e *engine.Entry) error {
	node := sm.mesh.Node()
	if sm.writes++; sm.writes%paceEvery == 0 {
		sm.pace(ctx)
	}
	err := node.ShoutLatest(sm.group, slot(e), e.Message())
	if errors.Is(err, zyre.ErrSlowPeer) {
		return nil
	}
	return err
}

func (sm *Map) pace(ctx context.Context) {
	node := sm.mesh.Node()
	for _, p := range node.PeersByGroup(sm.group) {
		if p.Queued <= paceAbove {
			delete(sm.stuck, p.ID)
		}
		for since := time.Now(); p.Queued > paceAbove && !sm.stuck[p.ID] && ctx.Err() == nil; {
			time.Sleep(time.Millisecond)
			again, _ := node.Peer(p.ID)
			if again.Queued < p.Queued {
				since = time.Now()
			}
			p.Queued, sm.stuck[p.ID] = again.Queued, time.Since(since) > stuckTime
		}
	}
}

// Members returns how many other members the map has now.
func (sm *Map) Members() int {
	sm.mu.Lock()
	defer sm.mu.Unlock()
	return sm.schedule.Members()
}

// Get returns the value of a key, if it has one.
func (sm *Map) Get(key string) (Entry, bool) {
	sm.mu.Lock()
	defer sm.mu.Unlock()
	e := sm.state.Get(key)
	if e == nil {
		return Entry{}, false
	}
	return *public(e), true
}

func public(e *engine.Entry) *Entry {
	if e == nil {
		return nil
	}
	return &Entry{Value: e.Value, By: e.Stamp.Writer, Time: time.UnixMilli(e.Stamp.Millis())}
}

// All returns the keys that begin with prefix, sorted, with their values as they are when
// the loop comes to them.
func (sm *Map) All(prefix string) iter.Seq2[string, Entry] {
	return func(yield func(string, Entry) bool) {
		sm.mu.Lock()
		keys := sm.state.Keys(prefix)
		sm.mu.Unlock()
		for _, key := range keys {
			if e, ok := sm.Get(key); ok && !yield(key, e) {
				return
			}
		}
	}
}

// Close leaves the map. Entries that are bound to this node end at all others. Close first
// waits for large values under way. If they stand still or ctx ends, it leaves them to the
// node, whose Close reports what did not arrive.
func (sm *Map) Close(ctx context.Context) error {
	sm.flush(ctx)
	sm.end()
	var errs []error
	for _, s := range sm.services {
		errs = append(errs, s.Close(ctx))
	}
	for _, stop := range sm.stop {
		stop()
	}
	sm.done.Wait()
	sm.mu.Lock()
	defer sm.mu.Unlock()
	if sm.file != nil {
		errs = append(errs, sm.file.close(sm.state))
		sm.file = nil
	}
	return errors.Join(errs...)
}

// clockLine tells the clock of the caller of sync.
func (sm *Map) clockLine() service.CallOption {
	return service.Line("clock", strconv.FormatInt(sm.wall(), 10))
}
