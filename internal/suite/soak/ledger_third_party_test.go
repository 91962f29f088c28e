//go:build long

package soak

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/zyretest/memnet"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

const (
	// longestThirdPartyOutage is what the peer's own timeout survives, if it was about to send a PING.
	longestThirdPartyOutage = thirdPartyExpired - thirdPartyEvasive - 3*time.Second
	// longestPause stays below Config.SlowPeer together with the time between two PINGs in a flood.
	longestPause = 7 * time.Second
	// longestFlood is the time that the peer needs for a flood. It exceeds Config.Expired.
	longestFlood = 40 * time.Second
)

// TestLedgerWithThirdParty is like TestLedger, with a peer that behaves like C Zyre. While that peer reads
// slowly, beacons are lost and outages are short, it must receive every message in one session. Under all other
// faults, each message must arrive or be reported as lost.
func TestLedgerWithThirdParty(t *testing.T) {
	for _, name := range []string{"lossless", "reported"} {
		simulateSeeds(t, name, ledgerSeeds, func(t *testing.T, lan *zyretest.LAN, seed uint64) {
			newThirdPartyTrial(t, lan, seed, name == "lossless", 0).run()
		})
	}
}

// A thirdPartyTrial has one or two senders, and a thirdParty on the host after them.
type thirdPartyTrial struct {
	*trial
	habits habits
	peer   *zyretest.Host
}

// playLossyThirdParty loses packets from the start. Neither side may end a session. A packet can be later
// than the default of Limits.Handshake, and libzmq does not resend its HELLO, so both sides use its timeout.
func playLossyThirdParty(t *testing.T, lan *zyretest.LAN, seed uint64, rng *rand.Rand) {
	subnet := subnetOf(lan)
	subnet.SetLoss(someLoss(rng))
	tr := newThirdPartyTrial(t, lan, seed, true, thirdPartyHandshake)
	tr.locked(func() { tr.habits.isConnecting = true })
	zyretest.Wait(t, tr.isSettled, "the nodes have not connected")
	tr.locked(func() {
		tr.habits.isConnecting = false
		tr.quiet = false
	})
	time.Sleep(lossyFor)
	subnet.SetLoss(memnet.Loss{})
	tr.settle()
}

func newThirdPartyTrial(t *testing.T, lan *zyretest.LAN, seed uint64, lossless bool, handshake time.Duration) *thirdPartyTrial {
	rng := rand.New(rand.NewPCG(seed, 2))
	w := &world{t: t, lan: lan, seed: seed, began: time.Now(), pace: time.Second, quiet: true}
	tr := &thirdPartyTrial{trial: &trial{world: w, rng: rng}}
	senders := 1 + rng.IntN(2)
	tr.traffic = &traffic{ledger: newLedger(w, lossless), senders: senders, hasThirdParty: true, rush: make(chan struct{})}
	tr.link = zyretest.Link{Delay: pick[time.Duration](rng, 0, 1, 5, 30) * time.Millisecond}
	w.layers = []layer{tr.traffic}
	w.prepare = func(m *member, cfg *zyre.Config) { cfg.Network = memnet.Roaming{Network: virtual.Owner(m.dir)} }
	w.config = func(_ int, cfg *zyre.Config) {
		cfg.Groups = []string{talkGroup}
		cfg.Contest = nil
		cfg.Limits.Handshake = handshake
	}
	w.addHosts(senders)
	var firstBeacon time.Duration
	if seed%2 == 1 {
		firstBeacon = time.Second + upTo(rng, 3*time.Second) // after its HELLO
	}
	tr.habits.mutedUntil = time.Now().Add(firstBeacon)
	isTalkative := seed%3 == 0
	t.Logf("%d senders, link %+v, first beacon after %v, talkative %t", senders, tr.link, firstBeacon, isTalkative)
	tr.peer = lan.Host(fmt.Sprint("h", senders), tr.program(isTalkative))
	w.hosts = append(w.hosts, tr.peer)
	setLinks(lan, w.hosts, tr.link)
	return tr
}

// program runs the thirdParty. Unless that is talkative, its answers to PINGs are the only signs of life.
func (tr *thirdPartyTrial) program(isTalkative bool) zyretest.Program {
	return func(ctx context.Context, dir string) error {
		age := time.Since(tr.began)
		m := &member{world: tr.world, host: tr.traffic.senders, rng: rand.New(rand.NewPCG(tr.seed, uint64(age)))}
		m.run = fmt.Sprintf("h%d@%d", m.host, age.Microseconds())
		m.ctx, m.end = context.WithCancel(ctx)
		defer m.close()
		n := &thirdParty{member: m, habits: &tr.habits, ledger: tr.traffic.ledger, network: virtual.Owner(dir), inbox: map[zre.ID]*link.Conn{}}
		if isTalkative {
			n.talk()
		}
		return n.run()
	}
}

// talk whispers to the senders from time to time. The node cannot report a loss, so its messages are owed
// only in a lossless trial.
func (n *thirdParty) talk() {
	var sessions [maxSenders]session
	n.locked(func() {
		for host := range n.host {
			sessions[host] = session{from: n.member, to: host}
			n.ledger.sessions = append(n.ledger.sessions, &sessions[host])
		}
	})
	n.every(2, func(rng *rand.Rand, _ int) {
		n.note(func() {
			host := rng.IntN(n.host)
			if n.peers[host] == nil {
				return
			}
			msg := n.ledger.add(n.member, "whisper", 2+rng.IntN(300))
			n.peers[host].send(zre.Msg{Kind: zre.KindWhisper, Content: [][]byte{msg.appendContent(nil)}})
			if n.ledger.lossless {
				sessions[host].owe(msg)
			}
		})
	})
}

// run starts with a flood right after ENTER.
func (tr *thirdPartyTrial) run() {
	zyretest.Wait(tr.t, tr.isSettled, "the nodes have not connected")
	tr.locked(func() { tr.quiet = false })
	time.Sleep(tr.floodSlowReader())
	for range ledgerRounds {
		if !tr.t.Failed() {
			tr.round()
		}
	}
	tr.locked(func() { tr.habits = habits{} })
	tr.settle()
}

func (tr *thirdPartyTrial) isSettled() (is bool) {
	tr.locked(func() { is = tr.unsettled() == nil })
	return is
}

// round injects one fault, possibly while the peer is behind, and waits until the peer has caught up.
func (tr *thirdPartyTrial) round() {
	faults := []func(){tr.pause, tr.loseBeacons, tr.outage, tr.outage}
	if !tr.traffic.lossless {
		faults = append(faults, tr.reset, tr.reset, tr.renumber, tr.endSender, tr.killPeer)
	}
	caughtUp := time.Now()
	tr.locked(func() { tr.habits.readTime = 0 })
	if tr.rng.IntN(3) > 0 {
		caughtUp = caughtUp.Add(tr.floodSlowReader())
	}
	tr.traffic.hurry()
	time.Sleep(upTo(tr.rng, pick(tr.rng, time.Millisecond, 5*time.Second)))
	pick(tr.rng, faults...)()
	time.Sleep(upTo(tr.rng, 2*time.Second))
	tr.heal()
	time.Sleep(time.Until(caughtUp))
}

// floodSlowReader slows the peer down and floods it. It returns how long the peer will need.
func (tr *thirdPartyTrial) floodSlowReader() time.Duration {
	const maxCount = 4000
	readTime := pick[time.Duration](tr.rng, 2, 5, 10) * time.Millisecond
	count := min(maxCount, int(pick(tr.rng, longestFlood, upTo(tr.rng, longestFlood))/readTime))
	size := pick(tr.rng, 10, 10, 300) // all of the small ones fit into the socket buffers
	tr.t.Logf("at %.3f s: %d messages of %d bytes, each read in %v", time.Since(tr.began).Seconds(), count, size, readTime)
	tr.locked(func() { tr.habits.readTime = readTime })
	tr.traffic.flood(tr.someSender(), flood{to: tr.traffic.senders, count: count, size: size, isShout: tr.rng.IntN(2) == 0})
	return time.Duration(count) * readTime
}

// pause stops the peer's reading, while its beacons continue.
func (tr *thirdPartyTrial) pause() {
	length := tr.lengthUpTo(longestPause)
	tr.t.Logf("at %.3f s: the peer pauses for %v", time.Since(tr.began).Seconds(), length)
	tr.locked(func() { tr.habits.pausedUntil = time.Now().Add(length) })
	time.Sleep(length)
}

func (tr *thirdPartyTrial) loseBeacons() {
	length := upTo(tr.rng, 15*time.Second)
	tr.t.Logf("at %.3f s: beacons are lost for %v", time.Since(tr.began).Seconds(), length)
	tr.locked(func() {
		tr.habits.mutedUntil = time.Now().Add(length)
		tr.habits.deafUntil = tr.habits.mutedUntil
	})
	time.Sleep(length)
}

func (tr *thirdPartyTrial) outage() {
	tr.dropPackets(tr.peer)
	time.Sleep(tr.lengthUpTo(longestThirdPartyOutage))
	tr.lan.Heal()
	setLinks(tr.lan, tr.hosts, tr.link)
}

func (tr *thirdPartyTrial) killPeer() {
	tr.stopped = append(tr.stopped, tr.peer)
	pick(tr.rng, tr.peer.Kill, tr.peer.PowerOff)()
}
