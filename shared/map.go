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
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/clock/alarm"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/virtual"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared/engine"
	"github.com/zyremesh/go-zyre/shared/internal/member"
	"github.com/zyremesh/go-zyre/zyre"
)

// Errors of writes.
var (
	// ErrFull means that the map has as many entries or bytes as Limits allow.
	ErrFull = engine.ErrFull
	// ErrTooLarge means that a value has more than Limits.Value bytes.
	ErrTooLarge = engine.ErrTooLarge
	// ErrNotSaved means that a write has happened and goes to the other members, but is not in
	// the file of this one. The map keeps trying to save it.
	ErrNotSaved = errors.New("the change is in the shared map, but was not saved")
)

// Limits bound a map. All members must have the same. A zero field has its default:
//
//	Entries    int   // entries of the map; default 1 000 000
//	Bytes      int64 // bytes of these entries; default 256 MiB
//	Value      int   // bytes of one value; default 1 MiB
//	Deleted    int   // deleted entries that are remembered; default 100 000
//	Bound      int   // bound entries of one member; default 10 000
//	BoundBytes int64 // bytes of these entries; default 16 MiB
type Limits = engine.Limits

// Options configure a map. The zero value works.
type Options struct {
	Limits Limits
	// File keeps the map on disk, so that it outlives its last member. Entries that are
	// bound to members are not kept.
	File string
	// Logger receives trouble with the file, refused entries, and what a slow Open waits for.
	// It must not call the map or the node. The default is the node's logger.
	Logger *slog.Logger
}

// Entry is the value of a key.
type Entry struct {
	Value []byte    // must not be changed
	By    zyre.ID   // the writer, as the peer that sent the entry claims
	Time  time.Time // when it was written, by the clocks of the members
}

// Map is a shared map. Its methods may be called from any goroutine.
type Map struct {
	mesh     *service.Mesh
	node     *zyre.Node
	name     string
	group    string
	log      *slog.Logger
	clock    alarm.Clock
	booted   time.Duration   // the boot clock at the epoch of clock
	ctx      context.Context // ends with the map, its Mesh or its node
	end      context.CancelFunc
	open     context.Context // also ends when Close begins
	endOpen  context.CancelFunc
	stop     []func()
	services []*service.Service
	reached  [member.Closed + 1]chan struct{} // each is closed when the machine has come to that phase
	file     *file
	done     sync.WaitGroup
	closing  atomic.Bool // Close was called
	layer    *hooks.Layer

	guard     *access.Guard
	hasRoster bool
	key       curve.Key // key of this member

	writing  virtual.Mutex // keeps shouts in the order of their stamps; comes before the node's lock
	scanning virtual.Mutex // lets the node wait for one pass over all keys at most; comes before mu

	mu        sync.Mutex // comes after the node's lock
	machine   *member.Machine
	policy    *access.Policy // the policy that the machine has
	phase     member.Phase
	alarm     *alarm.Alarm
	slept     time.Duration // sleep of the computer, which Go's monotonic clock does not count
	shouts    []*engine.Entry
	spare     []*engine.Entry // the memory of earlier shouts
	paces     bool            // the next write looks at the members' queues
	watchers  map[*watcher]bool
	calls     map[*member.Call]context.CancelFunc
	questions map[*member.Question]chan struct{} // questions that the machine holds back
	waits     map[*member.Wait]chan struct{}
}

// Members returns how many other members the map has now.
func (sm *Map) Members() int {
	sm.mu.Lock()
	defer sm.mu.Unlock()
	return sm.machine.Members()
}

// Get returns the value of a key, if it has one. A closed map keeps its last content.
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
	return &Entry{Value: e.Value, By: e.Stamp.Writer, Time: time.UnixMilli(e.Stamp.Millis())}
}

// All returns the keys that begin with prefix, sorted, with their values as they are when
// the loop comes to them.
func (sm *Map) All(prefix string) iter.Seq2[string, Entry] {
	return func(yield func(string, Entry) bool) {
		var keys []string
		sm.scan(func() { keys = sm.machine.Keys(prefix) })
		for _, key := range keys {
			if e, ok := sm.Get(key); ok && !yield(key, e) {
				return
			}
		}
	}
}

// scan calls f with mu, for work whose time grows with the map.
func (sm *Map) scan(f func()) {
	sm.scanning.Lock()
	defer sm.scanning.Unlock()
	sm.mu.Lock()
	defer sm.mu.Unlock()
	f()
}
