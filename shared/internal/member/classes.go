package member

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
)

// headStart is how long a sync that is due gives way to those of the preceding class. Without a limit,
// peers that claim to be gateways and never respond could block all other syncs.
const headStart = 10 * time.Second

// The classes of members, in the order of preference. Each has its own schedule, so that the periodic sync
// reaches the other gateways however many leaves there are. Without rules, all members are keepers.
const (
	keepers = iota
	leafKeepers
	writers // members that may write, but not keep
	leafWriters
	classes
)

func (m *Machine) scheduleOf(p *member) *engine.Schedule {
	class := writers
	if p.rights.Keeps() {
		class = keepers
	}
	if m.leaves[p.id] {
		class++
	}
	return m.schedules[class]
}

func (m *Machine) addToSchedule(now mono.Time, p *member) {
	if p.maySupply() {
		m.scheduleOf(p).Joined(now, p.id)
	}
}

// unschedule removes a member from its schedule. It also schedules an early sync with the keepers, which
// may have entries that a crashed writer sent to only some members.
func (m *Machine) unschedule(now mono.Time, p *member) {
	if !p.maySupply() {
		return
	}
	m.scheduleOf(p).Left(now, p.id)
	for _, s := range m.schedules[:writers] {
		s.Joined(now, p.id)
		s.Left(now, p.id)
	}
}

// dueSchedule returns the schedule to take the next member from.
func (a *asking) dueSchedule(now mono.Time) *engine.Schedule {
	best := a.schedules[keepers]
	earliest := mono.Never
	for class, s := range a.schedules {
		due := s.Next()
		if due > now {
			continue
		}
		if turn := due.Add(time.Duration(class) * headStart); turn < earliest {
			best = s
			earliest = turn
		}
	}
	return best
}
