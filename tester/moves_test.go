package tester

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
)

// TestMoves changes the addresses of some or all machines while their nodes send messages, and
// sometimes changes them again soon. Three seconds later, whispers must pass between all nodes
// in both directions. No node may report EXIT.
func TestMoves(t *testing.T) {
	t.Parallel()
	playElections(t, long.Pick[uint64](8, 100), func(seed uint64) *electionWorld {
		rng := rand.New(rand.NewPCG(seed, 21))
		m := &moving{electionWorld: newElectionWorld(t, seed, 0, 0), exits: map[pair]string{}, heard: map[pair]int{}}
		m.observe = m.see
		if *oneSeed != 0 {
			m.World.watch.Line = func(host int, at time.Duration, line, effects string) {
				t.Logf("%12s n%c %s\n%s", at, 'a'+host, line, effects)
			}
		}
		m.play(rng)
		return m.electionWorld
	})
}

// moving is a world whose hosts change their addresses.
type moving struct {
	*electionWorld
	exits map[pair]string // reasons
	heard map[pair]int    // whispers
}

// pair is a node and a peer that it reports on.
type pair struct{ by, of zre.ID }

func (m *moving) see(r *history.Record) {
	switch p := (pair{r.Node, r.Peer}); r.Kind {
	case history.Exit:
		m.exits[p] = r.Reason
	case history.Whisper:
		m.heard[p]++
	}
}

func (m *moving) play(rng *rand.Rand) {
	m.sc.Talk.Every = between(rng, 50*time.Millisecond, 2*time.Second)
	for _, h := range m.hosts {
		h.spec.Evasive, h.spec.Expired = 0, 0
		h.start()
	}
	m.wait(5 * time.Second)
	m.checkConnected(true)
	for range 3 {
		clear(m.exits)
		some := rng.IntN(3)
		for i, h := range m.hosts {
			if some == 0 && i > 0 || some == 1 && rng.IntN(2) == 0 {
				continue
			}
			m.readdress(h)
		}
		if rng.IntN(4) == 0 {
			m.wait(between(rng, 0, 2*time.Second))
			m.readdress(m.hosts[0])
		}
		m.wait(3*time.Second - 50*time.Millisecond)
		m.passes()
		m.wait(node.DefaultEvasive + 3*time.Second) // a PING finds the remaining problems
		m.checkConnected(true)
		for _, h := range m.hosts {
			for _, o := range m.hosts {
				if why := m.exits[pair{h.id, o.id}]; why != "" {
					m.fail("moved", h, "it reports EXIT of %s, reason %s, and both were up", nodeName(o.n), why)
				}
			}
		}
	}
}

// passes makes each host whisper to every other, and checks that all whispers arrive.
func (m *moving) passes() {
	clear(m.heard)
	for _, h := range m.hosts {
		for _, o := range m.hosts {
			if o != h {
				h.talkerApp.whisper(o.id)
			}
		}
	}
	m.wait(50 * time.Millisecond)
	for _, h := range m.hosts {
		for _, o := range m.hosts {
			if o != h && m.heard[pair{o.id, h.id}] == 0 {
				m.fail("moved", h, "3 s after the last change of an address, a whisper to %s does not arrive", nodeName(o.n))
			}
		}
	}
}
