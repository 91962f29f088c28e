package member

import (
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/zre"
)

// jumpThreshold is how far the wall clock must deviate from the monotonic clock to count as a jump.
const jumpThreshold = time.Second

// Config describes a member.
type Config struct {
	ID     zre.ID
	Key    curve.Key // needed with rules
	IsLeaf bool
	Limits engine.Limits
	Seed   uint64
	Wall   int64 // Unix milliseconds at time zero
	// WallFraction is the part of a millisecond that Wall omits. Without it, members with equal clocks
	// would begin each millisecond at different moments, and a TTL that is counted from a stamp could
	// end early.
	WallFraction time.Duration
}

// A Machine is one member of one map. It is not safe for concurrent use.
type Machine struct {
	id      zre.ID
	isLeaf  bool
	content *engine.Map
	phase   Phase
	err     error
	fx      Effects

	unsharedUntil mono.Time // when the last of the entries of HasUnshared expires

	key   curve.Key
	rules Rules // nil without a roster
	own   Rights

	epoch    int64         // the monotonic clock at time zero, in Unix milliseconds
	fraction time.Duration // what epoch omits
	skew     int64         // milliseconds by which the wall clock is ahead of the monotonic one

	members map[zre.ID]*member
	order   []*member       // the members in the order of joining
	former  map[zre.ID]bool // peers that have left the group, and have not exited
	warned  map[zre.ID]bool // peers for which a refused entry has been logged

	opening
	asking
	forwarding
	held    []*Question
	senders int // members with a backlog
	shouted int
	disk    *disk // nil without a file
	overdue overdue

	boundStamps uint64 // the sum of the timestamps of all bound writes: see boundVersion
	missed      missed

	restored     []restoredEntry
	clockCheckAt mono.Time
}

// New returns a member in the phase Opening.
func New(cfg Config) *Machine {
	return &Machine{
		id:       cfg.ID,
		isLeaf:   cfg.IsLeaf,
		content:  engine.NewMap(cfg.ID, cfg.Limits),
		key:      cfg.Key,
		own:      allRights{},
		epoch:    max(cfg.Wall, 0),
		fraction: cfg.WallFraction,
		members:  map[zre.ID]*member{},
		former:   map[zre.ID]bool{},
		warned:   map[zre.ID]bool{},
		asking:   newAsking(cfg.Seed),

		forwarding:   forwarding{leaves: map[zre.ID]bool{}, inviteAt: mono.Never},
		clockCheckAt: mono.Never,
	}
}

// Phase returns the current phase.
func (m *Machine) Phase() Phase { return m.phase }

// Err returns the error of the phases Failed and Closed.
func (m *Machine) Err() error { return m.err }

// Get returns the entry of a key, or nil if it has no value.
func (m *Machine) Get(key string) *engine.Entry { return m.content.Get(key) }

// Keys is engine.Map.ListKeys.
func (m *Machine) Keys(prefix string, pause engine.Pause) (keys []string, visited int) {
	return m.content.ListKeys(prefix, pause)
}

// Len returns the number of keys, including deleted ones.
func (m *Machine) Len() int { return m.content.Len() }

// steady returns the monotonic clock that the content uses.
func (m *Machine) steady(now mono.Time) int64 {
	return m.epoch + (now.Sub(0) + m.fraction).Milliseconds()
}

func (m *Machine) wall(now mono.Time) int64 { return m.steady(now) + m.skew }

// Clock records a reading of the wall clock. Call it before a write, and at each deadline. A jump
// affects the stamps of later writes, and only those TTLs that were loaded from the file.
func (m *Machine) Clock(now mono.Time, wall int64) {
	wall = max(wall, 0)
	jump := wall - m.wall(now)
	if max(jump, -jump) < jumpThreshold.Milliseconds() || m.phase >= Stopped {
		return
	}
	m.skew += jump
	m.content.Clock(m.steady(now), m.id, wall)
	m.shortenRestored(now)
	for _, p := range m.order {
		m.askAgain(p) // The call reports the new clock.
	}
	if _, hasTTL := m.content.Next(); hasTTL && m.disk != nil {
		m.disk.rewriteSoon(now) // The stored TTLs are relative to the old clock.
	}
}

// Effects returns the work caused by the inputs since the last call, and by expired deadlines. The
// Shouts slice is valid until the next input.
func (m *Machine) Effects(now mono.Time) Effects {
	if m.phase < Stopped {
		// The monotonic clock is rounded down, so its current millisecond is not over yet.
		m.content.Tick(m.steady(now) - 1)
		m.tickOpening(now)
		m.tickOverdue(now, atDeadline)
		m.tickRestored(now)
		m.release()
		m.tickAsking(now)
		m.tickLarge(now)
		m.tickInvites(now)
		m.missed.tick(now)
	}
	m.fx.Changes = m.content.Changes()
	if m.disk != nil && m.phase < Closed {
		m.tickDisk(now)
	}
	if m.phase == Stopped && m.disk.isIdle() {
		m.err = m.disk.incompleteErr()
		m.enter(Closed)
	}
	fx := m.fx
	m.fx = Effects{Shouts: fx.Shouts[:0]}
	return fx
}

// Next returns when Effects must be called if no input arrives.
func (m *Machine) Next() mono.Time {
	next := mono.Never
	if m.disk != nil && m.phase < Closed {
		next = m.disk.next()
	}
	if m.phase >= Stopped {
		return next
	}
	if at, ok := m.content.Next(); ok {
		next = next.Min(mono.Time(time.Duration(at+1-m.epoch)*time.Millisecond - m.fraction))
	}
	if m.phase == Open {
		next = next.Min(m.overdue.next())
	}
	return next.Min(m.nextAsking()).Min(m.nextLarge()).Min(m.missed.next()).Min(m.inviteAt).Min(m.clockCheckAt)
}

func (m *Machine) enter(phase Phase) {
	m.phase = phase
	m.fx.Phase = phase
}

//go:noinline // saves space
func (m *Machine) note(n Note) { m.fx.Notes = append(m.fx.Notes, n) }

// Close starts closing the map. The phase Sent follows once the large values in flight and the
// missed entries have arrived.
func (m *Machine) Close() {
	if m.phase < Closing {
		m.repeatMissed()
		m.enter(Closing)
	}
}

// Stop cancels all calls. Call it after the node has left the group. The phase Closed follows once the
// file is as complete as it can be.
func (m *Machine) Stop(now mono.Time) {
	if m.phase >= Stopped {
		return
	}
	for _, c := range m.syncs {
		m.cancel(c)
	}
	for _, p := range m.order {
		m.cancel(p.probe)
		m.cancel(p.put)
		m.cancel(p.invite)
	}
	m.order = nil
	clear(m.members)
	if m.disk != nil {
		m.disk.finish(now)
	}
	m.enter(Stopped)
}

// cancel cancels a call, which may be nil.
func (m *Machine) cancel(c *Call) {
	if c != nil {
		m.fx.Cancels = append(m.fx.Cancels, c)
	}
}

// Ended reports the result of a call.
func (m *Machine) Ended(now mono.Time, c *Call, result Result) {
	if m.phase >= Stopped {
		return
	}
	switch c.Verb {
	case Sync:
		m.syncEnded(now, c, result)
	case Probe:
		m.probeEnded(c.member, result)
	case Put:
		m.putEnded(now, c, result)
	case Invite:
		m.inviteEnded(c.member, result)
	}
}
