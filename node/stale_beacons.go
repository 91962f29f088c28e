package node

import (
	"net/netip"
	"slices"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// A socket can hold thousands of beacons, mostly from nodes that have exited since. Dialing them all would keep a
// starved process from ever catching up. So the stale beacons of unknown nodes are collected until the backlog
// ends, and those that a goodbye follows cost nothing. Age alone never discards a beacon: a jump of the clock can
// falsify it, and a node with slow beacons may have sent no other.

const (
	staleBeaconAge = 2 * time.Second
	// The backlog has ended once no stale beacon has arrived for staleQuiet, and after maxStaleWait in any case.
	staleQuiet   = 50 * time.Millisecond
	maxStaleWait = time.Second

	maxStaleBeacons = 8192 // more than two sockets hold
	// maxStaleDials is how many of the remaining beacons from one address a node handles, unless it is a leaf. If the
	// senders of older ones are running, they dial it when they hear its own beacon.
	maxStaleDials = 64
)

// staleBeacons holds the last beacon from each source. The zero value is empty.
type staleBeacons struct {
	list    []Heard             // oldest first; a superseded one has port 0
	index   map[staleSource]int // into list
	firstAt mono.Time           // when the first was added
	lastAt  mono.Time           // when the last was added
}

type staleSource struct {
	id   zre.ID
	from netip.Addr
}

func (s *staleBeacons) add(now mono.Time, in *Heard, ticks *tickSchedule) {
	if s.index == nil {
		s.index = map[staleSource]int{}
		s.firstAt = now
	}
	source := staleSource{in.Beacon.ID, in.From}
	if i, isKnown := s.index[source]; isKnown {
		s.list[i].Beacon.Port = 0
	}
	if len(s.list) < maxStaleBeacons {
		s.index[source] = len(s.list)
		s.list = append(s.list, *in)
	}
	s.lastAt = now
	ticks.wake(s.dueAt())
}

// dueAt returns when to call releaseStale, or mono.Never.
func (s *staleBeacons) dueAt() mono.Time {
	switch len(s.list) {
	case 0:
		return mono.Never
	case maxStaleBeacons:
		return s.lastAt
	}
	return s.lastAt.Add(staleQuiet).Min(s.firstAt.Add(maxStaleWait))
}

// releaseStale handles the collected beacons.
func (e *Engine) releaseStale(now mono.Time, fx *Effects) {
	if len(e.stale.list) == 0 {
		return
	}
	beacons := slices.DeleteFunc(e.stale.list, func(h Heard) bool { return h.Beacon.Port == 0 })
	e.stale = staleBeacons{}
	newer := map[netip.Addr]int{} // how many beacons from an address follow the current one
	for i := range beacons {
		newer[beacons[i].From]++
	}
	skipped := 0
	for i := range beacons {
		from := beacons[i].From
		newer[from]--
		if newer[from] < maxStaleDials || e.cfg.Leaf {
			e.heardOrDefer(now, &beacons[i], fx)
		} else {
			skipped++
		}
	}
	if skipped > 0 {
		fx.note(zre.ID{}, "skipped the oldest beacons of a backlog", strconv.Itoa(skipped))
		e.advertiseSoon(now)
	}
}
