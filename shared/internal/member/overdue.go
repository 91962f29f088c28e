package member

import (
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/service/wire"
	"github.com/zyremesh/go-zyre/shared/engine"
)

// maxOverdue is how many overdue keys an open map remembers.
const maxOverdue = 100_000

// overdue has the keys of the file whose TTL has ended between two runs, if the wall clock is
// right. They stay out of the content and its digests, so a member that still has one sends it.
// A key becomes a deleted one when that is needed to defeat an older value, or when it has ended
// by any clock.
type overdue struct {
	keys    map[string]*overdueKey
	bytes   int64     // size of the records
	certain mono.Time // when all have ended, even if no time has passed between the runs
}

type overdueKey struct {
	record   []byte        // as it is in the file
	ended    *engine.Entry // the deleted entry that it becomes
	hasOlder bool          // an older value has arrived while the map was opening
}

// setAside makes a record of the file an overdue key.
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

// records returns what a rewritten file has to keep.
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

// endOverdue makes a key a deleted one, if it is overdue.
func (m *Machine) endOverdue(now mono.Time, key string) {
	if k := m.overdue.keys[key]; k != nil {
		m.overdue.remove(key)
		m.report(m.id, m.content.Take(m.steady(now), m.id, k.ended.Message(), 0))
	}
}

// The occasions of tickOverdue.
const (
	atOpening  = true
	atDeadline = false
)

// tickOverdue ends the overdue keys that cannot wait. A newcomer first hears its members.
func (m *Machine) tickOverdue(now mono.Time, opens bool) {
	endsAll := now >= m.overdue.next() || len(m.overdue.keys) > maxOverdue
	if m.phase != Open || !endsAll && !opens {
		return
	}
	for _, k := range m.overdue.sorted() {
		if endsAll || k.hasOlder {
			m.endOverdue(now, k.ended.Key)
		}
	}
}

// defendOverdue keeps a message that is about to be taken from bringing back an older value.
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

// queueStored gives the new entries of the content to the disk. They replace overdue keys.
func (m *Machine) queueStored() {
	entries := m.content.Stored()
	for _, e := range entries {
		if k := m.overdue.keys[e.Key]; k != nil && e.Stamp.Compare(k.ended.Stamp) >= 0 {
			m.overdue.remove(e.Key)
		}
	}
	m.disk.add(entries)
}

// Overdue returns the pieces that precede the entries in the first answer to a caller, which may
// hold older values of overdue keys.
func (m *Machine) Overdue(q *Question) (pieces [][]byte) {
	if len(q.Digests) == 0 || q.waited || q.member != nil && q.member.served {
		return nil
	}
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
