package engine

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

const (
	// dropInterval is the minimum interval between two reports of drops for the same reason.
	dropInterval = 10 * time.Second
	// maxDropReasons limits the reasons that are counted separately.
	maxDropReasons = 64
)

// ReasonStopped is the reason for the messages that a stopping bridge could not forward.
const ReasonStopped = "the bridge has stopped"

const reasonTooLarge = "the message is larger than the buffer"

// queued is a message in a buffer.
type queued struct {
	Message
	exporter string // for an import, the bridge that published it to the broker, or ""
	failures int    // for an export, how many connections closed while it was the oldest in flight

	serial    uint64 // distinguishes a value from the others in its direction; 0 for other messages
	publisher string // for an exported value, the ID of the node that published it
	prefix    string // for an imported value, its exporter's Config.Prefix, or ""
}

func (m queued) size() int { return len(m.Topic) + len(m.Payload) }

// queue is the buffer of one direction.
type queue struct {
	items  []queued
	bytes  int
	values values
}

// len returns an upper limit for the number of messages that take will return.
func (q *queue) len() int { return len(q.items) + len(q.values.overdue) }

// take removes and returns the next message to forward.
func (q *queue) take() (queued, bool) {
	if v := q.values.takeOverdue(); v != nil {
		v.stage = inFlight
		return v.queued, true
	}
	for len(q.items) > 0 {
		m := q.pop()
		if q.values.isObsolete(m) {
			continue
		}
		if v := q.values.of(m); v != nil {
			v.stage = inFlight
		}
		return m, true
	}
	return queued{}, false
}

func (q *queue) takeAll() []queued {
	var all []queued
	for m, ok := q.take(); ok; m, ok = q.take() {
		all = append(all, m)
	}
	return all
}

func (q *queue) pop() queued {
	m := q.items[0]
	q.items[0] = queued{}
	q.items = q.items[1:]
	q.bytes -= m.size()
	return m
}

// keep removes the messages for which wanted returns false.
func (q *queue) keep(wanted func(queued) bool) {
	q.items = slices.DeleteFunc(q.items, func(m queued) bool { return !wanted(m) })
	q.bytes = 0
	for _, m := range q.items {
		q.bytes += m.size()
	}
}

// enqueue adds m to q, and drops the oldest messages if there is no room. The latest value of a
// topic is not dropped.
func (e *Engine) enqueue(q *queue, direction Direction, m queued) {
	if m.size() > e.cfg.MaxBytes {
		e.Drop(direction, m.Topic, reasonTooLarge, 1)
		return
	}
	for len(q.items) >= e.cfg.MaxMessages || q.bytes+m.size() > e.cfg.MaxBytes {
		oldest := q.pop()
		if v := q.values.of(oldest); v != nil && v.stage == buffered {
			q.values.schedule(v)
		} else {
			e.Drop(direction, oldest.Topic, "the buffer is full", 1)
		}
	}
	q.items = append(q.items, m)
	q.bytes += m.size()
}

// Direction is the way in which a message crosses the bridge.
type Direction string

// The directions.
const (
	Export Direction = "export" // from the mesh to the broker
	Import Direction = "import" // from the broker to the mesh
)

// Drop reports messages that were not forwarded for one reason.
type Drop struct {
	Direction Direction
	Reason    string
	Count     int    // since the last report
	Topic     string // the last dropped message's topic, or "" if it is unknown
}

type dropCounter struct {
	Drop
	isQuiet    bool // it was reported less than dropInterval ago
	reportedAt mono.Time
}

// Drop counts messages that were not forwarded. The reason should not vary with the message.
func (e *Engine) Drop(direction Direction, topic, reason string, count int) {
	i := slices.IndexFunc(e.drops, func(c *dropCounter) bool { return c.Direction == direction && c.Reason == reason })
	const other = "other reasons"
	if i < 0 && len(e.drops) >= maxDropReasons && reason != other {
		e.Drop(direction, topic, other, count)
		return
	}
	if i < 0 {
		i = len(e.drops)
		e.drops = append(e.drops, &dropCounter{Direction: direction, Reason: reason})
	}
	e.drops[i].Count += count
	e.drops[i].Topic = topic
}

// TakeDrops returns the drops that are due to be reported: each reason immediately, then at most
// every 10 seconds, and all of them after Stop.
func (e *Engine) TakeDrops(now mono.Time) []Drop {
	var due []Drop
	for _, c := range e.drops {
		if now.Sub(c.reportedAt) >= dropInterval {
			c.isQuiet = false
		}
		if c.Count > 0 && !c.isQuiet {
			due = append(due, c.Drop)
			c.Count = 0
			c.isQuiet = true
			c.reportedAt = now
		}
	}
	e.drops = slices.DeleteFunc(e.drops, func(c *dropCounter) bool { return !c.isQuiet })
	return due
}
