package shared

import (
	"context"
	"errors"
	"iter"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared/internal/member"
	"github.com/zyremesh/go-zyre/zyre"
)

// Errors returned by writes.
var (
	// ErrFull means that the map has reached its limit of entries or bytes. See [Limits].
	ErrFull = engine.ErrFull
	// ErrTooLarge means that a value is larger than Limits.Value.
	ErrTooLarge = engine.ErrTooLarge
	// ErrNotSaved means that a write was applied and is being replicated, but could not be saved to this
	// member's file. The map keeps trying to save it.
	ErrNotSaved = errors.New("the change was applied to the shared map, but was not saved")
)

// Limits restrict the size of a map. All members must use the same limits. A zero field selects its
// default:
//
//	Entries    int   // number of entries; default 1 000 000
//	Bytes      int64 // total size of the entries; default 256 MiB
//	Value      int   // size of one value in bytes; default 1 MiB
//	Deleted    int   // number of tombstones (remembered deletions); default 100 000
//	Bound      int   // number of ephemeral entries (see Bound) per member; default 10 000
//	BoundBytes int64 // total size of one member's ephemeral entries; default 16 MiB
type Limits = engine.Limits

// Options configure a map. The zero value is an in-memory map with the default limits.
type Options struct {
	// Limits restrict the size of the map, and must be the same on all members.
	Limits Limits
	// File is the path of a file that persists the map, so that it survives when all members have
	// stopped. Entries written with [Bound] are not saved.
	//
	// After a restart, TTLs depend on the wall clock. While the clock is behind, the downtime is not
	// counted, so an expired entry is visible until the clock is set. If it is ahead, entries may
	// disappear early, until another member supplies them again.
	File string
	// FlushInterval batches writes to File, to reduce wear on flash storage. Entries from other
	// members stay in memory for up to this long, and only the latest one of each key is then written
	// to File. A crash loses them unless another member still has them. Set, Delete, Close and "zyre
	// map set" still save their changes immediately. If zero, every entry is written immediately.
	FlushInterval time.Duration
	// Logger receives file errors, rejected entries, and the reason why Open is slow. Its handler must
	// not call the map or the node. The default is the node's logger.
	Logger *slog.Logger
}

// Entry is the value of a key, with its writer and timestamp.
type Entry struct {
	Value []byte    // shared with the map: it may be kept, and never changes, but must not be modified
	By    zyre.ID   // the writer, as claimed by the peer that sent the entry
	Time  time.Time // the time of the write, according to the members' clocks
}

// Map is this node's replica of a shared map. It is safe for concurrent use.
type Map struct {
	mapHooks

	mesh         *service.Mesh
	node         *zyre.Node
	name         string
	group        string
	hasFile      bool
	log          *slog.Logger
	clock        clock.Clock
	booted       time.Duration   // the boot clock at the epoch of clock
	ctx          context.Context // ends with the map, its Mesh or its node
	end          context.CancelFunc
	open         context.Context // also ends when Close begins
	endOpen      context.CancelFunc
	stop         []func()
	services     []*service.Service
	reached      [member.Closed + 1]chan struct{} // each is closed when the machine reaches that phase
	file         *file
	hasSavedFile bool // file existed before this run
	done         sync.WaitGroup
	closing      atomic.Bool // Close was called
	layer        *hooks.Layer

	guard     *access.Guard
	hasRoster bool
	key       curve.Key // key of this member

	writing  virtual.Mutex // keeps shouts in timestamp order; locked before the node's lock
	scanning virtual.Mutex // makes listings take turns, so that they use at most one CPU; locked before mu

	mu          sync.Mutex // locked after the node's lock
	machine     *member.Machine
	policy      *access.Policy // the policy last given to the machine
	phase       member.Phase
	alarm       *clock.Alarm
	readers     readers
	suspended   time.Duration // time spent suspended, which Go's monotonic clock omits
	shouts      []*engine.Entry
	spare       []*engine.Entry // reusable backing array for shouts
	needsPacing bool            // the next write must check the members' send queues
	watchers    watchers
	calls       map[*member.Call]context.CancelFunc
	questions   map[*member.Question]chan struct{} // sync requests that the machine is delaying
	waits       map[*member.Wait]chan struct{}
}

type mapHooks = hooks.Slot[hooks.Map]

// Members returns the number of other nodes that currently have the map open. Under a roster's rules,
// that includes members that may not pass entries on: see the package documentation.
func (sm *Map) Members() int {
	sm.mu.Lock()
	defer sm.mu.Unlock()
	return sm.machine.Members()
}

// holders implements hooks.Map.Holders.
func (sm *Map) holders(key string) int {
	sm.mu.Lock()
	defer sm.mu.Unlock()
	return sm.machine.Holders(key)
}

// hasUnshared implements hooks.Map.HasUnshared.
func (sm *Map) hasUnshared() bool {
	sm.mu.Lock()
	defer sm.mu.Unlock()
	return sm.machine.HasUnshared(sm.now())
}

// Get returns the entry for key from the local replica, and reports whether it exists. A closed map
// still returns its last content.
func (sm *Map) Get(key string) (Entry, bool) {
	sm.mu.Lock()
	defer sm.mu.Unlock()
	e := sm.machine.Get(key)
	if e == nil {
		return Entry{}, false
	}
	return *public(e), true
}

func public(e *engine.Entry) *Entry {
	if e == nil {
		return nil
	}
	return &Entry{Value: e.Value, By: e.Stamp.Writer, Time: time.UnixMilli(e.Millis())}
}

// All iterates over the entries whose keys begin with prefix, in key order. It is not a snapshot: each
// value is read when the loop reaches its key. The loop may keep the values, but must not modify them.
//
// A map that is listed repeatedly builds an index of its keys. The cost then depends on the result, and not on
// the size of the map.
func (sm *Map) All(prefix string) iter.Seq2[string, Entry] {
	return func(yield func(string, Entry) bool) {
		var keys []string
		sm.scan(func() { keys, _ = sm.machine.Keys(prefix, sm.pause) })
		for _, key := range keys {
			if e, ok := sm.Get(key); ok && !yield(key, e) {
				return
			}
		}
	}
}
