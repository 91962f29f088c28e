package engine

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// The values that are remembered in each direction are limited to these, or to the limits of the buffer
// if those are higher. Further values are forwarded like ordinary messages, with the retain flag.
const (
	maxValues     = 100_000
	maxValueBytes = 64 << 20
)

// stage is how far a value has been forwarded.
type stage uint8

const (
	held      stage = iota // it is not this bridge's job to forward it, which may change
	buffered               // it is in the buffer
	overdue                // it is only in the table, and precedes the buffer
	inFlight               // the broker has not acknowledged it yet
	forwarded              // the other side has it
)

// value is the latest retained message on a topic. It is remembered so that a full buffer does not
// lose it, and so that it can be forwarded after a takeover or to a broker that has lost it.
type value struct {
	queued
	stage stage

	// These are for imports.
	isOnMesh      bool      // the node retains this value or an earlier one
	isUnconfirmed bool      // the broker has not sent it since the last connection ended
	expiresAt     mono.Time // when the broker drops it, or 0
}

func (v *value) isPending() bool { return v.stage != held && v.stage != forwarded }

// values contains the retained values of one direction.
type values struct {
	byTopic  map[string]*value
	bytes    int
	serial   uint64   // the serial number given to the newest value
	overdue  []string // topics whose values may be overdue, oldest first
	isListed map[string]bool
	wasFull  bool // a value has not been remembered since the last review
}

func newValues() values { return values{byTopic: map[string]*value{}, isListed: map[string]bool{}} }

// remember makes m the latest value of its topic. The result is not in the table if that is full.
func (e *Engine) remember(table *values, m queued) *value {
	table.serial++
	m.serial = table.serial
	v := &value{queued: m}
	if old := table.byTopic[m.Topic]; old != nil {
		v.isOnMesh = old.isOnMesh
	}
	table.forget(m.Topic)
	hasRoom := len(table.byTopic) < max(maxValues, e.cfg.MaxMessages) && table.bytes+m.size() <= max(maxValueBytes, e.cfg.MaxBytes)
	if !hasRoom {
		table.wasFull = true
		return v
	}
	table.byTopic[m.Topic] = v
	table.bytes += m.size()
	return v
}

func (t *values) forget(topic string) {
	if v := t.byTopic[topic]; v != nil {
		t.bytes -= v.size()
		delete(t.byTopic, topic)
	}
}

// of returns the entry of m, or nil if m is not the latest value of its topic.
func (t *values) of(m queued) *value {
	if v := t.byTopic[m.Topic]; v != nil && v.serial == m.serial {
		return v
	}
	return nil
}

// schedule forwards a value ahead of the buffer, and without using room in it.
func (t *values) schedule(v *value) {
	v.stage = overdue
	if !t.isListed[v.Topic] {
		t.isListed[v.Topic] = true
		t.overdue = append(t.overdue, v.Topic)
	}
	if len(t.overdue) > 2*len(t.byTopic) {
		t.unlistForgotten()
	}
}

// unlistForgotten keeps overdue from growing without limit while nothing is taken from it.
func (t *values) unlistForgotten() {
	t.overdue = slices.DeleteFunc(t.overdue, func(topic string) bool {
		if t.byTopic[topic] == nil {
			delete(t.isListed, topic)
		}
		return !t.isListed[topic]
	})
}

// takeOverdue removes and returns the oldest overdue value, or nil.
func (t *values) takeOverdue() *value {
	for len(t.overdue) > 0 {
		v := t.byTopic[t.overdue[0]]
		delete(t.isListed, t.overdue[0])
		t.overdue = t.overdue[1:]
		if v != nil && v.stage == overdue {
			return v
		}
	}
	return nil
}

// isObsolete reports whether a buffered message is a value on a topic whose latest value is held.
func (t *values) isObsolete(m queued) bool {
	if !m.IsValue {
		return false
	}
	v := t.byTopic[m.Topic]
	return v != nil && v.stage == held
}

// review returns the values of q in the order of their topics. It first discards the obsolete ones,
// which would be forwarded after all if the caller scheduled or forgot a held value.
func (q *queue) review() []*value {
	q.keep(func(m queued) bool { return !q.values.isObsolete(m) })
	all := make([]*value, 0, len(q.values.byTopic))
	for _, topic := range sortedKeys(q.values.byTopic) {
		all = append(all, q.values.byTopic[topic])
	}
	return all
}

// finish records that the other side has a value.
func (t *values) finish(v *value) {
	v.stage = forwarded
	if v.isClear() {
		t.forget(v.Topic)
	}
}

// bufferValue adds a value to the buffer of its direction.
func (e *Engine) bufferValue(q *queue, direction Direction, v *value) {
	if v.size() > e.cfg.MaxBytes {
		e.Drop(direction, v.Topic, reasonTooLarge, 1)
		// A subscriber must not take an earlier value for the current one.
		empty := v.queued
		empty.Payload = nil
		v = e.remember(&q.values, empty)
	}
	v.stage = buffered
	e.enqueue(q, direction, v.queued)
}

// exportValue handles a retained message from the mesh.
func (e *Engine) exportValue(m queued) {
	v := e.remember(&e.exports.values, m)
	if e.isExported(m.Topic) {
		e.bufferValue(&e.exports, Export, v)
	}
	mayBeObsolete := !e.members[m.publisher] || e.exports.values.wasFull
	e.needsReview = e.needsReview || mayBeObsolete
}

// exported records that the broker has accepted a value, which replaces any that was imported.
func (e *Engine) exported(m queued) {
	if v := e.exports.values.of(m); v != nil {
		e.exports.values.finish(v)
		e.needsReview = e.needsReview || !e.members[m.publisher]
	}
	if v := e.imports.values.byTopic[m.Topic]; v != nil {
		v.exporter = e.cfg.ID
		e.hold(v)
	}
}

// abandon forgets a value that the broker does not accept, so that it is not sent again.
func (e *Engine) abandon(m queued) {
	if e.exports.values.of(m) != nil {
		e.exports.values.forget(m.Topic)
	}
}

// SessionLost records that the broker has no session for the bridge. It may have lost its retained
// messages too, so the values of the mesh are exported again. Call it before Connected.
func (e *Engine) SessionLost() {
	for _, v := range e.exports.values.byTopic { // in any order
		if v.stage == forwarded {
			v.stage = held
		}
	}
	e.reviewExports()
}

// reviewExports adapts the exported values to the nodes and bridges that are on the mesh.
func (e *Engine) reviewExports() {
	table := &e.exports.values
	for _, v := range e.exports.review() {
		// On standby, a clear is kept in case the active bridge has already failed.
		isSpare := v.isClear() && table.wasFull
		switch {
		case v.isPending():
		case !e.members[v.publisher] || isSpare:
			table.forget(v.Topic)
		case v.stage == held && e.isExported(v.Topic):
			table.schedule(v)
		}
	}
	table.wasFull = false
}

// mayExport reports whether any known bridge of this mesh has an export filter that matches topic.
func (e *Engine) mayExport(topic string) bool {
	exports := func(b *bridge) bool { return matchesAny(b.Export, topic) }
	return matchesAny(e.cfg.Export, topic) || slices.ContainsFunc(e.bridges.present, exports)
}
