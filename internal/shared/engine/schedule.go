package engine

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	syncDelayAfterExit   = time.Second      // delay before fetching what a crashed writer sent to only some members
	retryInterval        = 10 * time.Second // retry interval for a member that was busy or silent
	periodicSyncInterval = time.Minute      // periodic sync, which brings entries from peers that this member cannot reach
)

// Schedule decides which member to sync with next, one at a time. The periodic syncs go to the
// members in turn, so one that has nothing to offer cannot delay the others by more than its own turn.
type Schedule struct {
	rng     *rand.Rand
	members []zre.ID // in the order of their periodic syncs
	ask     []question
	any     mono.Time // when the next periodic sync is due
	asking  bool
}

type question struct {
	id zre.ID
	at mono.Time
}

// NewSchedule returns a schedule without members.
func NewSchedule(seed uint64) *Schedule {
	return &Schedule{rng: rand.New(rand.NewPCG(seed, 0)), any: mono.Never}
}

// Joined adds a member, which is asked as soon as possible.
func (s *Schedule) Joined(now mono.Time, id zre.ID) {
	if slices.Contains(s.members, id) {
		return
	}
	// The order is random, so that members do not all ask the same one.
	s.members = order.Insert(s.members, s.rng.IntN(len(s.members)+1), id)
	if len(s.members) == 1 {
		s.any = now.Add(periodicSyncInterval)
	}
	s.ask = append(s.ask, question{id, now})
}

// Left removes a member.
func (s *Schedule) Left(now mono.Time, id zre.ID) {
	i := slices.Index(s.members, id)
	if i < 0 {
		return
	}
	s.members = slices.Delete(s.members, i, i+1)
	s.ask = slices.DeleteFunc(s.ask, func(q question) bool { return q.id == id })
	s.any = s.any.Min(now.Add(syncDelayAfterExit))
	if len(s.members) == 0 {
		s.any = mono.Never
	}
}

// Ask returns a member to ask now, if there is one. In that case, the caller must call Done.
func (s *Schedule) Ask(now mono.Time) (id zre.ID, ok bool) {
	if s.asking {
		return id, false
	}
	due := now.Min(s.any) // Retries must not postpone the periodic sync forever.
	if i := slices.IndexFunc(s.ask, func(q question) bool { return q.at <= due }); i >= 0 {
		id = s.ask[i].id
		s.ask = slices.Delete(s.ask, i, i+1)
		s.asking = true
		return id, true
	}
	if s.any > now {
		return id, false
	}
	s.any = now.Add(periodicSyncInterval)
	s.asking = true
	id = s.members[0]
	s.members = append(s.members[1:], id)
	return id, true
}

// Done reports whether the member responded. If it did not, it is asked again later.
func (s *Schedule) Done(now mono.Time, id zre.ID, answered bool) {
	s.asking = false
	if !answered {
		s.Retry(now, id)
	}
}

// Retry schedules a member to be asked again, because its response failed after Done was called.
func (s *Schedule) Retry(now mono.Time, id zre.ID) {
	planned := slices.ContainsFunc(s.ask, func(q question) bool { return q.id == id })
	if !planned && slices.Contains(s.members, id) {
		s.ask = append(s.ask, question{id, now.Add(retryInterval)})
	}
}

// Next returns when Ask may return another member.
func (s *Schedule) Next() mono.Time {
	if s.asking {
		return mono.Never
	}
	next := s.any
	for _, q := range s.ask {
		next = next.Min(q.at)
	}
	return next
}
