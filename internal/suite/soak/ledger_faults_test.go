//go:build long

package soak

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/zyretest/memnet"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

const (
	ledgerRounds = 5
	outageRounds = 2
	// longestOverlap limits a round of overlapping faults, each of which may delay the repair of another.
	longestOverlap = 18 * time.Second
	// longestOutage is just below Config.Expired.
	longestOutage = 29900 * time.Millisecond
	// recoveryTime separates outages, so that they do not add up.
	recoveryTime = 8 * time.Second
)

// ledgerSeeds is the number of seeds without the flag -seeds.
var ledgerSeeds = long.Pick[uint64](1, 4)

// TestLedger records every message whose send has returned nil. Under faults that a session survives, each
// must arrive once and in order. Under all others, it must arrive or be reported as lost.
func TestLedger(t *testing.T) {
	for _, name := range long.Pick([]string{"lossless"}, []string{"lossless", "reported"}) {
		simulateSeeds(t, name, ledgerSeeds, func(t *testing.T, lan *zyretest.LAN, seed uint64) {
			newTrial(t, lan, seed, name == "lossless").run()
		})
	}
}

// In this seed, a publisher's leaving beacon arrives without its last messages.
func TestAGoodbyeWithoutTheLastMessagesIsAGap(t *testing.T) {
	const seed = 448
	zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) { newTrial(t, lan, seed, false).run() })
}

// In these seeds, a relay loses power while a redial waits for its answer, and the other relay fails once.
func TestADeadRelayDoesNotHoldUpOtherPaths(t *testing.T) {
	for _, seed := range long.Pick([]uint64{191}, []uint64{191, 413, 541}) {
		zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) { newTrial(t, lan, seed, true).run() })
	}
}

func (tr *trial) run() {
	tr.awaitSessions()
	for range ledgerRounds {
		if !tr.t.Failed() {
			tr.round()
		}
	}
	for range outageRounds {
		if !tr.t.Failed() {
			tr.longOutage()
		}
	}
	tr.settle()
}

// A trial is a world whose hosts, links and faults follow from the seed.
type trial struct {
	*world
	traffic *traffic
	rng     *rand.Rand
	link    zyretest.Link
	stopped []*zyretest.Host // in this round
}

func newTrial(t *testing.T, lan *zyretest.LAN, seed uint64, lossless bool) *trial {
	rng := rand.New(rand.NewPCG(seed, 1))
	w := &world{t: t, lan: lan, seed: seed, began: time.Now(), pace: time.Second, quiet: true}
	tr := &trial{world: w, rng: rng}
	tr.traffic = &traffic{ledger: newLedger(w, lossless), senders: pick(rng, 2, 2, maxSenders), rush: make(chan struct{})}
	w.layers = []layer{tr.traffic}
	tr.link = zyretest.Link{Delay: pick[time.Duration](rng, 0, 1, 5, 30) * time.Millisecond, Rate: pick(rng, 0, 0, 5<<20)}
	if seed%8 < 2 {
		tr.traffic.large = []int{pick(rng, largestMessage, 1+rng.IntN(largestMessage)), 1 + rng.IntN(4<<20), 1 + rng.IntN(1<<20)}
	}
	hasSmallQueues := rng.IntN(4) == 0
	tr.traffic.slowReaders = hasSmallQueues
	hosts := maxSenders
	if rng.IntN(3) > 0 {
		w.topology = topology{relays: []int{hosts, hosts + 1}, noBeacons: rng.IntN(4) == 0}
		hosts += 2
	}
	w.topology = tr.someTopology()
	t.Logf("%d senders, topology %+v, link %+v, large %v, small queues %t", tr.traffic.senders, w.topology, tr.link, tr.traffic.large, hasSmallQueues)

	top := w.topology
	w.prepare = func(m *member, cfg *zyre.Config) { cfg.Network = memnet.Roaming{Network: virtual.Owner(m.dir)} }
	w.config = func(host int, cfg *zyre.Config) {
		if seed%2 == 1 {
			secure(host, cfg)
		}
		top.configure(host, cfg)
		cfg.Discard = host >= tr.traffic.senders
		if !cfg.Discard {
			cfg.Groups = []string{talkGroup}
		}
		cfg.Contest = nil
		if hasSmallQueues {
			cfg.Limits = zyre.Limits{QueueMsgs: 32, QueueBytes: 64 << 10, EventMsgs: 16, EventBytes: 64 << 10}
			cfg.SlowPeer = time.Minute // otherwise a peer whose outage blocks a shout is dropped as slow
		}
	}
	w.addHosts(hosts)
	setLinks(lan, w.hosts, tr.link)
	return tr
}

// someTopology returns a topology in which all senders have a path to each other.
func (tr *trial) someTopology() topology {
	top := topology{relays: tr.topology.relays, noBeacons: tr.topology.noBeacons}
	senders := tr.rng.Perm(tr.traffic.senders)
	switch kind := tr.rng.IntN(4); {
	case kind == 0:
	case kind == 1 || len(top.relays) == 0:
		top.firewalled = senders[:1]
	case kind == 2:
		top.firewalled = senders
	default:
		top.isolated = senders
	}
	return top
}

// awaitSessions starts the traffic once all senders have met.
func (tr *trial) awaitSessions() {
	tr.settle()
	tr.locked(func() { tr.quiet = false })
}

// round injects up to three overlapping faults, and then heals them.
func (tr *trial) round() {
	faults := []func(){tr.reset, tr.reset, tr.pullCable, tr.renumber, tr.changePaths, tr.failRelay, tr.failRelay}
	limit := pick(tr.rng, 100*time.Millisecond, 3*time.Second, longestOverlap)
	if !tr.traffic.lossless {
		faults = append(faults, tr.pullCable, tr.endSender, tr.endSender, tr.endSender)
		limit = pick(tr.rng, limit, time.Minute)
	}
	count := 1 + tr.rng.IntN(3)
	for range count {
		tr.traffic.hurry()
		time.Sleep(upTo(tr.rng, 3*tr.link.Delay+pick[time.Duration](tr.rng, 1, 1, 200)*time.Millisecond))
		pick(tr.rng, faults...)()
		time.Sleep(upTo(tr.rng, limit/time.Duration(count)))
	}
	tr.heal()
}

// longOutage drops the packets of a sender, which usually has more to send than its sockets can buffer.
func (tr *trial) longOutage() {
	pair := tr.rng.Perm(tr.traffic.senders)
	tr.dropPackets(tr.hosts[pair[0]])
	if tr.rng.IntN(4) > 0 {
		tr.traffic.flood(pair[0], flood{to: pair[1], count: 60, size: 10_000, isShout: tr.rng.IntN(2) == 0})
	}
	time.Sleep(tr.lengthUpTo(longestOutage))
	tr.heal()
}

// dropPackets drops all packets from a host, to it, or both.
func (tr *trial) dropPackets(victim *zyretest.Host) {
	direction := pick(tr.rng, "from", "from", "to", "both")
	for _, h := range tr.hosts {
		if h != victim && direction != "to" {
			tr.lan.Cut(victim, h)
		}
		if h != victim && direction != "from" {
			tr.lan.Cut(h, victim)
		}
	}
}

// lengthUpTo chooses the length of a fault that a session survives up to limit. In a trial that allows losses,
// it may be longer.
func (tr *trial) lengthUpTo(limit time.Duration) time.Duration {
	if !tr.traffic.lossless && tr.rng.IntN(2) == 0 {
		return limit + upTo(tr.rng, 30*time.Second)
	}
	return pick(tr.rng, limit, upTo(tr.rng, limit))
}

// heal undoes the faults that do not heal themselves.
func (tr *trial) heal() {
	tr.lan.Heal()
	setLinks(tr.lan, tr.hosts, tr.link)
	for _, h := range tr.stopped {
		h.Start()
	}
	tr.stopped = nil
	time.Sleep(recoveryTime)
}

func (tr *trial) someSender() int { return tr.rng.IntN(tr.traffic.senders) }

// reset breaks the connections of a sender several times, so that some resets interrupt the repair.
func (tr *trial) reset() {
	victim := tr.hosts[tr.someSender()]
	for range 1 + tr.rng.IntN(3) {
		for _, h := range tr.hosts {
			if h != victim && tr.rng.IntN(4) > 0 {
				tr.lan.Reset(victim, h)
			}
		}
		time.Sleep(upTo(tr.rng, 10*tr.link.Delay+2*time.Millisecond))
	}
}

// pullCable disconnects a sender from all hosts, or one direction of a link.
func (tr *trial) pullCable() {
	if tr.rng.IntN(3) > 0 {
		tr.lan.Partition(tr.hosts[tr.someSender()])
		return
	}
	pair := tr.rng.Perm(len(tr.hosts))
	tr.lan.Cut(tr.hosts[pair[0]], tr.hosts[pair[1]])
}

func (tr *trial) renumber() {
	var m *member
	tr.locked(func() { m = pick(tr.rng, tr.members...) })
	if network := virtual.Owner(m.dir); network != nil {
		tr.t.Logf("at %.3f s: h%d gets a new address", time.Since(tr.began).Seconds(), m.host)
		simulatedProcess(network).Renumber()
	}
}

func (tr *trial) changePaths() {
	tr.changeTopology(tr.someTopology())
	if tr.rng.IntN(2) == 0 {
		tr.reset() // a firewall does not affect established connections
	}
}

// failRelay ends a relay. In a lossless trial, the other one keeps running.
func (tr *trial) failRelay() {
	if len(tr.topology.relays) == 0 || tr.traffic.lossless && len(tr.stopped) > 0 {
		tr.pullCable()
		return
	}
	tr.end(pick(tr.rng, tr.topology.relays...))
}

func (tr *trial) endSender() { tr.end(tr.someSender()) }

// end stops or kills the program of a host, or cuts its power.
func (tr *trial) end(host int) {
	h := tr.hosts[host]
	if slices.Contains(tr.stopped, h) {
		return
	}
	tr.stopped = append(tr.stopped, h)
	if tr.rng.IntN(3) == 0 {
		h.Stop()
		return
	}
	tr.locked(func() { tr.traffic.unconfirmed[tr.members[host]] = true })
	pick(tr.rng, h.Kill, h.PowerOff, h.PowerOff)()
}
