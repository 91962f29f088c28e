//go:build long

package soak

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/zyremesh/go-zyre/zyre"
)

// topics checks that Publish never fails, and that every member receives the messages of every member in
// order and without a gap. It is for worlds without network faults.
type topics struct {
	published map[int]int   // the last number, by host
	received  map[route]int // the last number
}

func newTopics() layer { return &topics{published: map[int]int{}, received: map[route]int{}} }

func (l *topics) start(m *member) error {
	sub, err := m.node.Subscribe("readings/+")
	if err != nil {
		return err
	}
	m.work.Go(func() {
		for p, err := range sub.Messages(m.ctx) {
			if err == nil {
				m.note(func() { l.check(m, p) })
			}
		}
	})
	m.every(1, func(rng *rand.Rand, _ int) {
		for range 1 + rng.IntN(5) {
			l.publish(m, pick(rng, 0, 10, 100, 1000, 40_000))
		}
	})
	return nil
}

func (l *topics) publish(m *member, padding int) {
	var number int
	m.locked(func() {
		l.published[m.host]++
		number = l.published[m.host]
	})
	payload := fmt.Sprint(number, strings.Repeat(" ", padding))
	if err := m.node.Publish(m.ctx, fmt.Sprint("readings/", m.host), []byte(payload)); err != nil {
		m.note(func() { m.broken("%s: %v", m.run, err) })
	}
}

func (l *topics) check(m *member, p zyre.Publication) {
	r := route{int(p.Peer[0]), m.host}
	var number int
	fmt.Sscan(string(p.Payload), &number)
	isGap := l.received[r] > 0 && number != l.received[r]+1
	if isGap || r.from >= len(m.members) || p.Topic != fmt.Sprint("readings/", r.from) {
		m.broken("%s receives %.20q on %.40q from %s, after number %d", m.run, p.Payload, p.Topic, p.Name, l.received[r])
	}
	l.received[r] = number
}

func (l *topics) unsettled(w *world) error {
	for from := range w.members {
		for to := range w.members {
			if got := l.received[route{from, to}]; got == 0 || got != l.published[from] {
				return fmt.Errorf("h%d has received the messages of h%d up to %d of %d", to, from, got, l.published[from])
			}
		}
	}
	return nil
}
