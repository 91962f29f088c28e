package tester

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// TestElections simulates elections of 2 to 20 nodes that start, crash, stop, sleep, lose connections, join
// and leave, while the network is partitioned for a time. Afterwards, all members of a group must have the
// same leader: the candidate with the lowest ID. No more ELECT or LEADER may be sent, not even when a follower
// dies. When the leader dies, its followers must get another one within two seconds of its EXIT.
func TestElections(t *testing.T) {
	t.Parallel()
	playElections(t, long.Pick[uint64](20, 5000), func(seed uint64) *electionWorld {
		e := newElectionWorld(t, seed, 0, 0)
		e.injectFaults()
		e.checkLeaders()
		e.succession()
		return e
	})
}

// TestMixedElections adds up to three nodes that elect like C. During faults, or among
// themselves, these often find no leader or different ones; our nodes agree nevertheless.
// A single C node agrees with ours if only one thing happens at a time. Nodes without
// elections are never sent a vote.
func TestMixedElections(t *testing.T) {
	t.Parallel()
	playElections(t, long.Pick[uint64](20, 5000), func(seed uint64) *electionWorld {
		if rng := rand.New(rand.NewPCG(seed, 9)); rng.IntN(2) == 0 {
			e := newElectionWorld(t, seed, 1+rng.IntN(3), rng.IntN(3))
			e.injectFaults()
			e.checkLeaders()
			return e
		}
		e := newElectionWorld(t, seed, 1, 0)
		e.oneAtATime()
		return e
	})
}

// TestFiveElectOneLeader starts five candidates one after another. Our nodes need only one
// ELECT in each direction. Nodes that elect like C often end with different leaders or none. If
// they didn't do that here, the simulation would prove nothing about our nodes.
func TestFiveElectOneLeader(t *testing.T) {
	playElections(t, long.Pick[uint64](20, 300), func(seed uint64) *electionWorld {
		e := fiveElect(t, seed, Ours)
		if e.checkLeaders(); e.report.Votes != 5*4 {
			e.fail("votes", nil, "%d votes were sent", e.report.Votes)
		}
		return e
	})
	disagree := 0
	playElections(t, 300, func(seed uint64) *electionWorld {
		e := fiveElect(t, seed, C)
		first := e.hosts[0].protocol.(*foreign).ballot("ALL").last
		if first.IsZero() || slices.ContainsFunc(e.hosts, func(h *host) bool {
			return h.protocol.(*foreign).ballot("ALL").last != first
		}) {
			disagree++
		}
		return e
	})
	if t.Logf("in the way of C, %d runs end without a common leader", disagree); disagree == 0 && *oneSeed == 0 {
		t.Error("five nodes that elect like C always agree")
	}
}

// fiveElect starts five nodes within five seconds, and waits.
func fiveElect(t *testing.T, seed uint64, k Kind) *electionWorld {
	sc := plainScenario(seed, 5, 0)
	rng := rand.New(rand.NewPCG(seed, 8))
	for i := range sc.Nodes {
		s := &sc.Nodes[i]
		s.Kind, s.Contests, s.Start = k, []string{"ALL"}, between(rng, 0, 5*time.Second)
	}
	e := openElectionWorld(t, sc, rng)
	for _, h := range e.hosts {
		e.at(epoch.Add(h.spec.Start), nil, h.start)
	}
	e.wait(10 * time.Second)
	return e
}

// playElections plays seeds until one fails.
func playElections(t *testing.T, n uint64, play func(seed uint64) *electionWorld) {
	t.Helper()
	first := uint64(1)
	if *oneSeed != 0 {
		first, n = *oneSeed, 1
	}
	for seed := first; seed < first+n; seed++ {
		if e := play(seed); e.failure != nil {
			t.Fatalf("seed %d: %v\nto replay: go test ./tester -run '%s$' -v -seed %[1]d", seed, e.failure, t.Name())
		}
	}
}

// succession stops a follower, and then the leader.
func (e *electionWorld) succession() {
	votes := e.report.Votes
	e.wait(5 * time.Second)
	if n := e.report.Votes - votes; n > 0 {
		e.fail("votes", nil, "%d are sent with nothing to elect", n)
	}
	due, _ := e.expectedLeader("ALL", "")
	leader := e.ours(due)
	if leader == nil {
		return
	}
	if i := slices.IndexFunc(e.hosts, func(h *host) bool { return h != leader && h.alive }); i >= 0 && len(e.hosts) > 2 {
		e.ends(e.hosts[i], 0)
	}
	e.ends(leader, 1)
}

// ends crashes a host or removes it without notifying its peers. Every other member must then report the given
// number of new leaders of ALL.
func (e *electionWorld) ends(h *host, leaders int) {
	var others []*host
	before := map[*host]int{}
	for _, o := range e.hosts {
		if o.alive && o != h && slices.Contains(o.talkerApp.own, "ALL") {
			others = append(others, o)
			before[o] = e.leaderEvents[o] + leaders
		}
	}
	if e.rng.IntN(3) == 0 {
		e.vanish(h)
	} else {
		h.endNode(&Fault{Kind: Crash, For: never})
	}
	if due, _ := e.expectedLeader("ALL", ""); due.IsZero() {
		for o := range before {
			before[o] = e.leaderEvents[o]
		}
		leaders = 0
	}
	late := func(o *host) bool { return e.leaderEvents[o] < before[o] }
	const exitAfter = 5 * time.Second // Expired, and a second each for the first missing beacon and the recovery
	for limit := e.now.Add(exitAfter + 2*time.Second); e.failure == nil && e.now < limit &&
		(leaders == 0 || slices.ContainsFunc(others, late)); {
		e.wait(100 * time.Millisecond)
	}
	for _, o := range others {
		if e.leaderEvents[o] != before[o] {
			e.fail("leader", o, "after the end of %s, %d LEADER, not %d", nodeName(h.spec.N), e.leaderEvents[o], before[o])
		}
	}
	e.wait(time.Second) // the host may have led another group too
	e.checkLeaders()
}

// oneAtATime starts and stops hosts one after another, and waits after each step.
func (e *electionWorld) oneAtATime() {
	e.loss = 0
	for _, n := range e.rng.Perm(len(e.hosts)) {
		e.hosts[n].start()
		e.settleVoters()
	}
	for range 3 {
		if h := e.hosts[e.rng.IntN(len(e.hosts))]; h.alive {
			h.stop()
		} else {
			h.start()
		}
		e.settleVoters()
	}
}

// waveTime is how long an election of C may take, if it ends at all.
const waveTime = 2 * time.Second

// settleVoters waits, and compares the leaders that C nodes see with ours. A C node that
// was sent nothing has none.
func (e *electionWorld) settleVoters() {
	e.wait(waveTime + 2*time.Second)
	e.checkLeaders()
	for _, h := range e.hosts {
		if !h.alive || h.spec.Kind != C || len(h.talkerApp.peers) == 0 {
			continue
		}
		b := h.protocol.(*foreign).ballot("ALL")
		if b.isMisled {
			continue // by its own bug, which no message of ours can prevent
		}
		for _, o := range e.hosts {
			if o.alive && o.engine != nil {
				if led, _ := o.engine.Leader("ALL"); led != b.last {
					e.fail("leader", o, "%s leads ALL; for C it is %s, where %s", led, b.last, b)
				}
			}
		}
	}
}
