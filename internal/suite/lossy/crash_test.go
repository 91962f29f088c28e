//go:build long

package lossy

import (
	"context"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/node"
)

// The limits of docs/reference/guarantees.md.
const (
	aboutASecond = 1500 * time.Millisecond
	afterExpired = node.DefaultExpired + 3*time.Second
)

// A crash is the death of the process of a, the victim, which b observes.
type crash struct {
	path    string // between them, as in zyre.Peer
	arrange func(victim, observer, third *station)
	// hidesRefusal means that no redial can show that the victim has gone.
	hidesRefusal bool
}

// A load is the whispers that are in flight at the time of a crash.
type load struct {
	name                 string
	fromVictim, toVictim bool
}

func TestACrashIsDetectedWithinAboutASecond(t *testing.T) {
	for _, row := range []struct {
		name string
		crash
	}{
		{"direct", crash{path: "direct", arrange: func(_, _, _ *station) {}}},
		{"firewallOnObserver", crash{path: "reverse", arrange: func(_, observer, _ *station) { observer.host.BlockIncoming(true) }}},
		{"firewallOnVictim", crash{path: "reverse", hidesRefusal: true, arrange: func(victim, _, _ *station) { victim.host.BlockIncoming(true) }}},
		{"relay", crash{path: "relay", arrange: func(victim, observer, third *station) {
			victim.host.Isolate(true)
			observer.host.Isolate(true)
			third.cfg.Relay = true
		}}},
	} {
		for _, l := range []load{{"idle", false, false}, {"sending", true, false}, {"receiving", false, true}, {"both", true, true}} {
			eachVariant(t, row.name+"/"+l.name, func(m *mesh, v variant) { row.play(m, v, l) })
		}
	}
}

// limit returns the time within which the observer must report the EXIT.
func (c crash) limit(l load) time.Duration {
	if c.hidesRefusal && l.fromVictim && l.toVictim {
		// Data that meets a closed socket can reset both connections. That looks like a reset followed by an
		// outage, which a session must survive.
		return afterExpired
	}
	return aboutASecond
}

func (c crash) play(m *mesh, v variant, l load) {
	m.addStations(3, v)
	victim, observer := m.stations[0], m.stations[1]
	c.arrange(victim, observer, m.stations[2])
	for _, s := range m.stations {
		s.cfg.Discard = true
		m.start(s)
		time.Sleep(1 + upTo(m.rng, time.Millisecond))
	}
	time.Sleep(5*time.Second + upTo(m.rng, time.Second))
	if peer, _ := observer.node.Peer(victim.node.ID()); peer.Path != c.path {
		m.fail("the path is %q, want %q", peer.Path, c.path)
		return
	}
	for range 20 {
		if l.fromVictim {
			m.whisper(victim, observer)
		}
		if l.toVictim {
			m.whisper(observer, victim)
		}
		time.Sleep(1 + upTo(m.rng, 100*time.Microsecond)) // less than the latency
	}
	m.note("a crashes")
	victim.process.Exit(func() {})
	took := m.timeUntilExit(observer, victim)
	m.note("b has waited %v for the EXIT", took)
	if took > c.limit(l) {
		m.fail("no EXIT for %v, want one within %v", took, c.limit(l))
	}
}

func (m *mesh) whisper(from, to *station) {
	if err := from.node.Whisper(m.t.Context(), to.node.ID(), make([]byte, 1000)); err != nil {
		m.fail("%s cannot whisper: %v", from.name, err)
	}
}

// timeUntilExit waits for at most a minute.
func (m *mesh) timeUntilExit(observer, victim *station) time.Duration {
	began := time.Now()
	ctx, cancel := context.WithTimeout(m.t.Context(), time.Minute)
	defer cancel()
	observer.node.WaitFor(ctx, func() bool {
		_, isVisible := observer.node.Peer(victim.node.ID())
		return !isVisible
	})
	return time.Since(began)
}
