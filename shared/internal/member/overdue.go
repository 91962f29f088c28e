package member

import (
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
)

// maxOverdue is the maximum number of overdue keys that an open map tracks.
const maxOverdue = 100_000

// overdue holds the stored keys whose TTL expired between two runs, assuming that the wall clock is
// correct. They are kept out of the content and its digests, so a member that still has such a key
// sends it. A key becomes a tombstone when that is needed to override an older value, or once its TTL
// has elapsed even if the clock was wrong.
type overdue struct {
	keys    map[string]*overdueKey
	bytes   int64     // size of the records
	certain mono.Time // when all will have expired, even if no time passed between the runs
}

type overdueKey struct {
	record   []byte        // as stored in the file
	ended    *engine.Entry // the tombstone that it becomes
	hasOlder bool          // an older value has arrived while the map was opening
}

// setAside turns a stored record into an overdue key.
func (m *Machine) setAside(now mono.Time, record []byte) {
	entry, left, _ := cutLeft(record)
	apart := engine.NewMap(m.id, engine.Limits{})
	m.report(m.id, apart.Take(m.steady(now), m.id, entry, 0))
	o := &m.overdue
	if o.keys == nil {
		o.keys = map[string]*overdueKey{}
	}
	for _, e := range apart.Shared() {
		o.keys[e.Key] = &overdueKey{record: slices.Clone(record), ended: e}
		o.bytes += int64(len(record))
		o.certain = max(o.certain, now.Add(duration(min(left.millis, maxDowntime))))
	}
}

func (o *overdue) remove(key string) {
	if k := o.keys[key]; k != nil {
		o.bytes -= int64(len(k.record))
		delete(o.keys, key)
	}
}

func (o *overdue) sorted() (all []*overdueKey) {
	for _, k := range o.keys { // in any order
		all = append(all, k)
	}
	slices.SortFunc(all, func(a, b *overdueKey) int { return strings.Compare(a.ended.Key, b.ended.Key) })
	return all
}

// records returns the records that a rewrite of the file must preserve.
func (o *overdue) records() (all [][]byte) {
	for _, k := range o.sorted() {
		all = append(all, k.record)
	}
	return all
}

// next returns the deadline of an open map.
func (o *overdue) next() mono.Time {
	if len(o.keys) == 0 {
		return mono.Never
	}
	return o.certain
}

// endOverdue turns a key into a tombstone if it is overdue.
func (m *Machine) endOverdue(now mono.Time, key string) {
	if k := m.overdue.keys[key]; k != nil {
		m.overdue.remove(key)
		m.report(m.id, m.content.Take(m.steady(now), m.id, k.ended.Message(), 0))
	}
}

// Values for the opens parameter of tickOverdue.
const (
	atOpening  = true
	atDeadline = false
)

// tickOverdue expires the overdue keys that cannot wait any longer. It does nothing until the map has
// synchronized.
func (m *Machine) tickOverdue(now mono.Time, opens bool) {
	endsAll := now >= m.overdue.next() || len(m.overdue.keys) > maxOverdue
	isDue := endsAll || opens
	if m.phase != Open || !isDue {
		return
	}
	for _, k := range m.overdue.sorted() {
		if endsAll || k.hasOlder {
			m.endOverdue(now, k.ended.Key)
		}
	}
}

// defendOverdue keeps an incoming message from resurrecting an older value of an overdue key.
func (m *Machine) defendOverdue(now mono.Time, message []byte) {
	if len(m.overdue.keys) == 0 {
		return
	}
	parsed, err := wire.Parse(engine.Magic, message)
	if err != nil {
		return // The content refuses it.
	}
	k := m.overdue.keys[parsed.Word(0)]
	stamp, _ := parsed.Line("stamp")
	switch {
	case k == nil || stamp >= k.ended.Stamp.String():
	case m.phase == Opening:
		k.hasOlder = true
	default:
		m.endOverdue(now, k.ended.Key)
	}
}

// queueStored queues the new entries for writing. They supersede overdue keys.
func (m *Machine) queueStored() {
	entries := m.content.Stored()
	for _, e := range entries {
		if k := m.overdue.keys[e.Key]; k != nil && e.Stamp.Compare(k.ended.Stamp) >= 0 {
			m.overdue.remove(e.Key)
		}
	}
	m.disk.add(entries)
}

// Overdue returns the tombstones to send before the entries in the first response to a caller, which
// may hold older values of overdue keys.
func (m *Machine) Overdue(q *Question) (pieces [][]byte) {
	wasServed := q.member != nil && q.member.served
	if len(q.Digests) == 0 || q.waited || wasServed {
		return nil
	}
	q.Listed += len(m.overdue.keys)
	for _, k := range m.overdue.sorted() {
		if q.HasRules && !m.own.Writes(k.ended.Key) {
			continue
		}
		piece := k.ended.Message()
		if q.TakesState {
			piece = withLeft(piece, remainder{})
		}
		pieces = append(pieces, piece)
	}
	return pieces
}
