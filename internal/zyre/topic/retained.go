package topic

import (
	"bytes"
	"fmt"
	"math"

	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/node"
)

// The limits for the retained values of one node. A subscription's default queue has room for all of them.
const (
	MaxRetained      = 1 << 16
	MaxRetainedBytes = 64 << 20 // of topics and payloads
)

// store contains the values that this node retains.
type store struct {
	list  []Message
	index map[string]int // in list, by topic
	bytes int
}

func storedSize(m *Message) int { return len(m.Topic) + len(m.Payload) }

// get returns the value of a topic, or nil. The result is valid until the next change.
func (s *store) get(topic string) *Message {
	if i, found := s.index[topic]; found {
		return &s.list[i]
	}
	return nil
}

// set stores a copy of m, unless that would exceed a limit.
func (s *store) set(m Message) error {
	old := s.get(m.Topic)
	size := s.bytes + storedSize(&m)
	if old != nil {
		size -= storedSize(old)
	}
	switch {
	case old == nil && len(s.list) >= MaxRetained:
		return errStoreFull(m.Topic, fmt.Sprintf("%d values", MaxRetained))
	case size > MaxRetainedBytes:
		return errStoreFull(m.Topic, fmt.Sprintf("%d MiB", MaxRetainedBytes>>20))
	}
	if m.record != nil {
		m.Payload = m.record[len(m.record)-len(m.Payload):]
	} else {
		m.Payload = bytes.Clone(m.Payload)
	}
	s.bytes = size
	if old != nil {
		*old = m
		return nil
	}
	if s.index == nil {
		s.index = map[string]int{}
	}
	s.index[m.Topic] = len(s.list)
	s.list = append(s.list, m)
	return nil
}

func errStoreFull(topic, limit string) error {
	const format = "zyre: cannot retain %.64q, because a node retains at most %s: clear values with an empty payload, or use a shared map"
	return errtext.New(fmt.Sprintf(format, topic, limit), node.ErrTooLarge)
}

// remove removes the value at index i of the list, and moves the last one there.
func (s *store) remove(i int) {
	topic := s.list[i].Topic
	s.bytes -= storedSize(&s.list[i])
	last := len(s.list) - 1
	s.list[i] = s.list[last]
	s.index[s.list[i].Topic] = i
	s.list[last] = Message{}
	s.list = shrink(s.list[:last])
	delete(s.index, topic)
}

// Retain stores m as the value of its topic, or clears the value if m is empty, and sends it to the peers
// on its route. m.Retained must be set. The error matches node.ErrTooLarge, and means that nothing changed.
func (e *Engine) Retain(route *Route, m *Message) error {
	m.Topic = route.Topic // a copy, which cannot pin a larger string of the caller
	isNew := e.values.get(m.Topic) == nil
	if len(m.Payload) == 0 {
		e.Withdraw(m.Topic)
	} else if err := e.values.set(*m); err != nil {
		return err
	}
	for _, p := range route.peers {
		e.valueChanged(p, m, isNew)
	}
	return nil
}

// Withdraw removes the value of a topic without sending a clear. A peer for which the value is still
// waiting gets one instead of the value.
func (e *Engine) Withdraw(topic string) {
	i, found := e.values.index[topic]
	if !found {
		return
	}
	for _, p := range e.requesting {
		if a := p.requests.answer; a != nil {
			a.beforeRemoval(&e.values, i)
		}
	}
	e.values.remove(i)
}

// Retained returns the number of values that this node retains.
func (e *Engine) Retained() int { return len(e.values.list) }

// OwnValues calls f with this node's values that match the filter of the last call of Subscribe, except
// for those that an earlier filter of the subscription s matches.
func (e *Engine) OwnValues(filter string, s Subscriber, f func(*Message)) {
	var filters []any
	own := search{filters: []string{filter}}
	own.run(&e.values, math.MaxInt, func(m *Message) {
		filters = e.local.Match(filters[:0], m.Topic)
		for _, found := range filters {
			u := e.uses[s][found.(*localFilter).text]
			if u != nil && (u.serial < e.serial || u.earlier != nil) {
				return
			}
		}
		f(m)
	})
}
