//go:build long

package soak

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

const talkGroup = "G"

// talk checks that shouts arrive once, in order, and without a gap between ENTER and EXIT, and that a fault
// justifies each EXIT. In the end, all members see those that they can reach, and the contestants follow one leader.
type talk struct{ heard int }

func (l *talk) start(m *member) error {
	m.every(1, func(_ *rand.Rand, n int) { m.node.Shout(m.ctx, talkGroup, []byte(m.run), []byte(strconv.Itoa(n))) })
	sessions := map[zyre.ID]string{} // the run that has shouted since ENTER
	last := map[string]int{}         // by run
	enteredAt := map[zyre.ID]time.Time{}
	check := func(ev *zyre.Event) {
		run, entered := sessions[ev.Peer]
		switch {
		case ev.Kind == zyre.Enter && entered, ev.Kind == zyre.Exit && !entered:
			m.broken("%s: unexpected %v", m.run, ev)
		case ev.Kind == zyre.Exit && !m.justifiesExit(hostOf(zyre.Peer{ID: ev.Peer, Name: ev.Name}), enteredAt[ev.Peer]):
			m.broken("%s: no fault justifies %v", m.run, ev)
		case ev.Kind == zyre.Enter:
			sessions[ev.Peer] = ""
			enteredAt[ev.Peer] = time.Now()
		case ev.Kind == zyre.Exit:
			delete(sessions, ev.Peer)
		case ev.Kind == zyre.Shout && ev.Group == talkGroup:
			from := string(ev.Frames[0])
			n, _ := strconv.Atoi(string(ev.Frames[1]))
			gap := run != "" && (run != from || n != last[from]+1)
			if !entered || gap || n <= last[from] {
				m.broken("%s: shout %d of %s follows %d, in a session with %q", m.run, n, from, last[from], run)
			}
			sessions[ev.Peer] = from
			last[from] = n
			l.heard++
		}
	}
	m.work.Go(func() {
		for ev := range m.node.Events(m.ctx) {
			m.note(func() { check(&ev) })
		}
	})
	return nil
}

func (l *talk) unsettled(w *world) error {
	for _, m := range w.members {
		if peers := len(m.node.PeersByGroup(talkGroup)); peers != len(w.reachable(m.host))-1 {
			return fmt.Errorf("%s has %d peers", m.run, peers)
		}
		if leader, _ := m.node.Leader(talkGroup); leader != hostID(0) && !w.isLeaf(m.host) {
			return fmt.Errorf("%s follows %v", m.run, leader)
		}
	}
	if l.heard == 0 {
		return errors.New("no shout has arrived")
	}
	return nil
}
