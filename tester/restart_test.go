package tester

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/node"
)

// TestRestarts crashes nodes that return with the same ID, immediately or later, at the same port or another,
// with or without an error from the network. The others must see one EXIT and one ENTER.
func TestRestarts(t *testing.T) {
	t.Parallel()
	playElections(t, long.Pick[uint64](20, 300), func(seed uint64) *electionWorld {
		e := newElectionWorld(t, seed, 0, 0)
		e.restarts(rand.New(rand.NewPCG(seed, 18)))
		return e
	})
}

// restarts ends and restarts hosts, one at a time.
func (e *electionWorld) restarts(rng *rand.Rand) {
	e.loss *= float64(rng.IntN(2))
	e.unnamed = rng.IntN(4) == 0
	for _, h := range e.hosts {
		h.spec.Keeps, h.spec.Evasive, h.spec.Expired, h.spec.Contests = true, 0, 0, nil
		h.start()
	}
	e.wait(3 * time.Second)
	e.checkConnected(true)
	for range 3 {
		h := e.hosts[rng.IntN(len(e.hosts))]
		clear(e.enterCounts)
		clear(e.exitCounts)
		fall := Fault{Kind: Crash, For: never}
		if rng.IntN(3) == 0 {
			fall.Kind = Unplug
		}
		h.endNode(&fall)
		var pause time.Duration
		if rng.IntN(3) > 0 {
			pause = between(rng, 0, 3*time.Second) >> rng.IntN(12)
		}
		e.wait(pause)
		if h.off = false; rng.IntN(2) == 0 {
			h.port++
		}
		h.start()
		e.wait(node.DefaultEvasive + 3*time.Second) // a PING finds what beacons did not show
		e.checkConnected(true)
		for _, o := range e.hosts {
			if o != h && (e.enterCounts[o] != 1 || e.exitCounts[o] != 1) {
				e.fail("once", o, "%s restarted, and was away for %s: %d ENTER, %d EXIT", nodeName(h.n), pause, e.enterCounts[o], e.exitCounts[o])
			}
			if o == h && (e.enterCounts[o] != len(e.hosts)-1 || e.exitCounts[o] != 0) {
				e.fail("once", o, "it restarted, and is told %d ENTER, %d EXIT", e.enterCounts[o], e.exitCounts[o])
			}
		}
	}
}
