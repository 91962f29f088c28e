package tester

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
)

// electionWorld is a world for elections. Its IDs are random, so the first node need not have the
// lowest, and its nodes expire quickly.
type electionWorld struct {
	*World
	rng          *rand.Rand
	leaderEvents map[*host]int // LEADER events of ALL in the node's current run
	enterCounts  map[*host]int // ENTER
	exitCounts   map[*host]int // EXIT
}

// faultPhase is the length of the time with faults.
const faultPhase = 8 * time.Second

// newElectionWorld creates the hosts, usually a few and sometimes many. voters is the number of
// nodes that elect like C, and simple the number of nodes without elections.
func newElectionWorld(t *testing.T, seed uint64, voters, simple int) *electionWorld {
	rng := rand.New(rand.NewPCG(seed, 8))
	n := 2 + rng.IntN(6)
	if rng.IntN(12) == 0 {
		n = 8 + rng.IntN(13)
	}
	sc := &Scenario{Seed: seed, Span: faultPhase, Air: Air{
		Loss:   0.2 * rng.Float64(),
		Beacon: [2]time.Duration{time.Millisecond, 20 * time.Millisecond},
		Delay:  [2]time.Duration{200 * time.Microsecond, 4 * time.Millisecond},
		Rate:   10 << 20, Buffer: 64 << 10,
	}}
	for i := range max(n, voters+simple+1) {
		s := Spec{
			N: i, Machine: i, Start: between(rng, 0, 2*time.Second), Unread: 1024,
			Evasive: time.Second, Expired: 3 * time.Second,
		}
		switch {
		case i < voters:
			s.Kind, s.Contests = C, []string{"ALL"}
		case i < voters+simple:
			s.Kind = Pyre
		case rng.IntN(5) > 0:
			s.Contests = []string{"ALL"}
			if rng.IntN(3) == 0 {
				s.Contests = append(s.Contests, "SOME")
			}
		case rng.IntN(2) == 0:
			s.Groups = []string{"SOME"}
		}
		sc.Nodes = append(sc.Nodes, s)
	}
	return openElectionWorld(t, sc, rng)
}

func openElectionWorld(t *testing.T, sc *Scenario, rng *rand.Rand) *electionWorld {
	e := &electionWorld{rng: rng, leaderEvents: map[*host]int{}, enterCounts: map[*host]int{}, exitCounts: map[*host]int{}}
	var watch Watch
	if *oneSeed != 0 {
		t.Logf("%+v", sc)
		watch.Record = func(r *history.Record) { t.Log(r) }
	}
	e.World = newWorld(sc, watch)
	e.observe = e.count
	forbidFalseExits(e.World)
	for _, h := range e.hosts {
		h.id = zre.ID{byte(rng.Uint32()), 6: 0x40, 8: 0x80, 15: byte(h.n + 1)}
	}
	return e
}

func (e *electionWorld) count(r *history.Record) {
	i := slices.IndexFunc(e.hosts, func(h *host) bool { return h.id == r.Node })
	if i < 0 {
		return
	}
	h := e.hosts[i]
	switch {
	case r.Kind == history.Up:
		e.leaderEvents[h] = 0
	case r.Kind == history.Leader && r.Group == "ALL":
		e.leaderEvents[h]++
	case r.Kind == history.Enter:
		e.enterCounts[h]++
	case r.Kind == history.Exit:
		e.exitCounts[h]++
	}
}

// wait lets time pass.
func (e *electionWorld) wait(d time.Duration) { e.run(e.now.Add(d)) }

// injectFaults causes faults for some seconds, and waits until everything works again.
func (e *electionWorld) injectFaults() {
	for _, h := range e.hosts {
		e.at(epoch.Add(h.spec.Start), nil, h.start)
	}
	for range e.rng.IntN(6) {
		e.at(e.now.Add(between(e.rng, 0, faultPhase)), nil, e.disturb)
	}
	if e.rng.IntN(3) == 0 {
		parts := Fault{Kind: Island, B: 1, For: between(e.rng, 0, faultPhase), X: 1<<(1+e.rng.IntN(len(e.hosts)-1)) - 1}
		e.at(e.now.Add(between(e.rng, 0, faultPhase/2)), nil, func() { e.inject(&parts) })
	}
	e.run(epoch.Add(faultPhase))
	e.endFaults()
	e.settle()
}

// disturb causes a fault, or makes one of our nodes change its groups.
func (e *electionWorld) disturb() {
	f := Fault{A: e.rng.IntN(len(e.hosts)), For: between(e.rng, 0, 4*time.Second), X: e.rng.Uint64()}
	f.B = (f.A + 1 + e.rng.IntN(len(e.hosts)-1)) % len(e.hosts)
	h := e.hosts[f.A]
	if e.rng.IntN(3) > 0 || h.spec.Kind != Ours {
		f.Kind = [...]FaultKind{Cut, HalfOpen, Crash, Stop, Sleep, Dark, OneWay, Forget}[e.rng.IntN(8)]
		if f.X>>1&3 == 2 { // a C node may never answer at a port that another node had before
			f.X &^= 6
		}
		e.inject(&f)
		return
	}
	if h.alive && !h.isBlocked() && !h.talkerApp.isLeaving {
		h.talkerApp.toggleGroup([...]string{"ALL", "SOME"}[e.rng.IntN(2)])
	}
}

// settle waits until the mesh has been stable for two seconds: our nodes see all running
// nodes and no others, all see ours, and no session of ours has started.
func (e *electionWorld) settle() {
	limit, since, hellos := e.now.Add(time.Minute), e.now, 0
	for e.failure == nil && e.now < since.Add(2*time.Second) {
		if e.now >= limit {
			e.fail("together", nil, "a minute after the faults, the mesh is not at rest: %s", e.missing())
		}
		e.wait(100 * time.Millisecond)
		if n := e.hellos(); n != hellos || e.missing() != "" {
			since, hellos = e.now, n
		}
	}
	// Two other nodes may just have lost each other, which starts a wave. Some pairs do that forever.
	for votes, tries := -1, 0; e.failure == nil && votes != e.report.Votes && tries < 10; tries++ {
		votes = e.report.Votes
		e.wait(300 * time.Millisecond)
	}
}

// missing describes the pairs that do not see each other, or see nodes that do not run.
// It is empty if all is well.
func (e *electionWorld) missing() string {
	for _, h := range e.hosts {
		for _, o := range e.hosts {
			// The others may never agree: an ELECT of C makes pyre forget the sender.
			one := h.alive && (h.engine != nil || o.engine != nil)
			if one && h != o && h.watch.peerVisible(o.id) != o.alive {
				return fmt.Sprintf("%s sees %s: %t", nodeName(h.n), nodeName(o.n), !o.alive)
			}
		}
		if h.alive && h.engine != nil && slices.ContainsFunc(h.talkerApp.peers, func(k *known) bool { return e.hostWithID(k.id) == nil }) {
			return nodeName(h.n) + " sees somebody who has ended"
		}
	}
	return ""
}

// hostWithID returns the host that runs a node with that ID.
func (w *World) hostWithID(id zre.ID) *host {
	for _, h := range w.hosts {
		if h.alive && h.id == id {
			return h
		}
	}
	return nil
}

// vanish removes a host from the network without notifying its peers.
func (e *electionWorld) vanish(h *host) {
	for n := range e.hosts {
		e.blockedUntil[h.n][n], e.blockedUntil[n][h.n] = mono.Never, mono.Never
	}
	h.unplug()
}
