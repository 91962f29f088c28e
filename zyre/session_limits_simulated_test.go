package zyre_test

import (
	"context"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// These tests run each row of the session table in docs/reference/guarantees.md at its limit.

const (
	justInside = node.DefaultExpired - 100*time.Millisecond
	// latestExit is when a session has ended after an outage: Expired, the wait for a PING, and the recovery.
	latestExit = node.DefaultExpired + node.DefaultEvasive + 2*time.Second + 100*time.Millisecond
)

// A pair is two connected nodes on one kind of path. Faults happen at the victim.
type pair struct {
	lan           *zyretest.LAN
	victim, other *station
	relay         *station // nil unless the path is relayed
	hub           *station // nil with beacons
	rest          []*zyretest.Host

	mu     sync.Mutex
	exitAt map[*station]time.Time // when each has first reported the EXIT of the other
}

// withEveryPair runs test on a direct, reverse and relayed path, with one node as the victim. A long run
// repeats that with the other node, and with a gossip hub in place of beacons. The faults begin at various
// times between two PINGs.
func withEveryPair(t *testing.T, name string, cfg zyre.Config, test func(t *testing.T, p *pair)) {
	for _, path := range []string{"direct", "reverse", "relay"} {
		for _, seed := range variants(t.Name()+name+path, long.Pick([]uint64{0, 1}, []uint64{0, 1, 2, 3})...) {
			t.Run(fmt.Sprintf("%s/%s/%d", name, path, seed), func(t *testing.T) {
				zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) {
					p := connectPair(t, lan, cfg, path, seed >= 2)
					if seed%2 == 1 {
						p.victim, p.other = p.other, p.victim
					}
					p.rest = append(p.rest, p.other.host)
					time.Sleep(time.Duration(crc32.ChecksumIEEE([]byte(t.Name()))%5000) * time.Millisecond)
					test(t, p)
				})
			})
		}
	}
}

func connectPair(t *testing.T, lan *zyretest.LAN, cfg zyre.Config, path string, usesGossip bool) *pair {
	p := &pair{lan: lan, exitAt: map[*station]time.Time{}}
	if usesGossip {
		cfg.BeaconPort = -1
		hub := cfg
		hub.GossipBind = []string{"tcp://*:5669"}
		p.hub = addStation(lan, "hub", hub)
		p.rest = append(p.rest, p.hub.host)
		cfg.GossipConnect = []string{"tcp://hub:5669"}
	}
	if path == "relay" {
		p.victim, p.other, p.relay = isolatedPair(lan, cfg)
		p.rest = append(p.rest, p.relay.host)
	} else {
		p.victim = addStation(lan, "ann", cfg)
		p.victim.host.BlockIncoming(path == "reverse")
		p.other = addStation(lan, "bob", cfg)
	}
	time.Sleep(19 * time.Second)
	wantPath(t, p.victim, p.other, path)
	for s, peer := range map[*station]zyre.ID{p.victim: p.other.ID(), p.other: p.victim.ID()} {
		s.Observe(zyre.Observer{Event: func(ev *zyre.Event) {
			p.mu.Lock()
			defer p.mu.Unlock()
			if ev.Kind == zyre.Exit && ev.Peer == peer && p.exitAt[s].IsZero() {
				p.exitAt[s] = time.Now()
			}
		}})
	}
	return p
}

// wantExit checks when s has reported the EXIT of its peer.
func (p *pair) wantExit(t *testing.T, s *station, since time.Time, earliest, latest time.Duration) {
	t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.exitAt[s].IsZero() {
		t.Errorf("%s has reported no EXIT", s.Name())
	} else if after := p.exitAt[s].Sub(since); after < earliest || after > latest {
		t.Errorf("%s has reported EXIT after %s, want %s to %s", s.Name(), after, earliest, latest)
	}
}

func (p *pair) wantNoExit(t *testing.T) {
	t.Helper()
	if exits := append(p.victim.exitsOf(p.other), p.other.exitsOf(p.victim)...); len(exits) > 0 {
		t.Errorf("the session has ended: %v", exits)
	}
}

// outages are the directions in which the victim's packets can be dropped.
var outages = map[string]func(p *pair){
	"both": func(p *pair) { p.lan.Partition(p.victim.host) },
	"outgoing": func(p *pair) {
		for _, h := range p.rest {
			p.lan.Cut(p.victim.host, h)
		}
	},
	"incoming": func(p *pair) {
		for _, h := range p.rest {
			p.lan.Cut(h, p.victim.host)
		}
	},
}

// A flow is a series of numbered whispers or shouts.
type flow struct {
	from, to *station
	stop     func() // waits for the last call
	sent     int    // valid after stop
}

// startFlow whispers 5 kB every 200 ms until it is stopped, or the session ends. That fills the socket buffers
// during an outage, but not the queue.
func startFlow(from, to *station) *flow {
	ctx, cancel := context.WithCancel(context.Background())
	var work sync.WaitGroup
	f := &flow{from: from, to: to, stop: func() { cancel(); work.Wait() }}
	work.Go(func() {
		for len(from.exitsOf(to)) == 0 {
			body := make([]byte, 5000)
			binary.BigEndian.PutUint64(body, uint64(f.sent))
			if from.Whisper(ctx, to.ID(), body) != nil {
				return
			}
			f.sent++
			time.Sleep(200 * time.Millisecond)
		}
	})
	return f
}

// missing checks that the first messages have arrived once and in order, and returns how many have not.
func (f *flow) missing(t *testing.T) int {
	t.Helper()
	got := append(f.to.got(zyre.Whisper), f.to.got(zyre.Shout)...)
	for i, ev := range got {
		if number := binary.BigEndian.Uint64(ev.Frames[0]); number != uint64(i) {
			t.Fatalf("message %d has the number %d", i, number)
		}
	}
	return f.sent - len(got)
}

// during runs fault with an idle session, and while either node sends. It then passes the flow to check.
// An idle session gets its first message two seconds before the limit. A quick run picks one of the three.
func during(t *testing.T, name string, fault func(p *pair), check func(t *testing.T, p *pair, f *flow, began time.Time)) {
	for _, traffic := range variants(t.Name()+name, "idle", "victim sends", "other sends") {
		withEveryPair(t, name+"/"+traffic, zyre.Config{}, func(t *testing.T, p *pair) {
			from, to := p.victim, p.other
			if traffic == "other sends" {
				from, to = to, from
			}
			flows := make(chan *flow, 1)
			if traffic == "idle" {
				time.AfterFunc(justInside-2*time.Second, func() { flows <- startFlow(from, to) })
			} else {
				flows <- startFlow(from, to)
				time.Sleep(time.Second)
			}
			began := time.Now()
			fault(p)
			f := <-flows
			f.stop()
			time.Sleep(10 * time.Second)
			check(t, p, f, began)
		})
	}
}

func wantNothingLost(t *testing.T, p *pair, f *flow, _ time.Time) {
	p.wantNoExit(t)
	if missing := f.missing(t); missing > 0 || f.sent == 0 {
		t.Errorf("%d of %d messages are missing", missing, f.sent)
	}
}

func TestAnOutageJustInsideExpiredLosesNothing(t *testing.T) {
	for direction, begin := range outages {
		during(t, direction, func(p *pair) {
			begin(p)
			time.Sleep(justInside)
			p.lan.Heal()
		}, wantNothingLost)
	}
}

func TestAResetAndAnOutageJustInsideExpiredLoseNothing(t *testing.T) {
	for direction, begin := range outages {
		during(t, direction, func(p *pair) {
			begin(p)
			for _, h := range p.rest {
				p.lan.Reset(p.victim.host, h)
			}
			time.Sleep(justInside)
			p.lan.Heal()
		}, wantNothingLost)
	}
}

func TestAnOutageJustOutsideExpiredEndsTheSession(t *testing.T) {
	for direction, begin := range outages {
		during(t, direction, func(p *pair) {
			begin(p)
			time.Sleep(latestExit)
			p.lan.Heal()
		}, func(t *testing.T, p *pair, f *flow, began time.Time) {
			// In a one-way outage, a PING still arrives at one of them.
			deaf, hearing := p.victim, p.other
			if direction == "outgoing" {
				deaf, hearing = hearing, deaf
			}
			p.wantExit(t, deaf, began, node.DefaultExpired, latestExit)
			p.wantExit(t, hearing, began, node.DefaultExpired, latestExit+node.DefaultEvasive)
			if missing, lost := f.missing(t), f.from.Stats().Lost; uint64(missing) > lost {
				t.Errorf("%d messages are missing, but only %d are reported as lost", missing, lost)
			}
			for _, reason := range f.from.exitsOf(f.to) {
				if reason == zyre.ReasonOverflow {
					t.Errorf("the EXIT blames the reader")
				}
			}
		})
	}
}

func TestASessionWaitsForAnotherPathWhenItsRelayDies(t *testing.T) {
	for name, end := range map[string]func(*zyretest.Host){"crash": (*zyretest.Host).Kill, "power": (*zyretest.Host).PowerOff} {
		during(t, name, func(p *pair) {
			if p.relay != nil {
				end(p.relay.host)
			}
			time.Sleep(justInside)
			p.victim.host.Isolate(false)
		}, wantNothingLost)
	}
}

func TestAPeerThatLosesPowerExitsAfterExpired(t *testing.T) {
	during(t, "power", func(p *pair) {
		p.victim.host.PowerOff()
		time.Sleep(latestExit)
	}, func(t *testing.T, p *pair, _ *flow, began time.Time) {
		p.wantExit(t, p.other, began, node.DefaultExpired, latestExit)
	})
}

// When the victim is the sender, the first of its messages arrive, without a gap.
func TestAPeerThatCrashesExitsWithinAboutASecond(t *testing.T) {
	during(t, "crash", func(p *pair) { p.victim.host.Kill() }, func(t *testing.T, p *pair, f *flow, began time.Time) {
		p.wantExit(t, p.other, began, 0, 1500*time.Millisecond)
		f.missing(t)
	})
}

// The victim accepts nothing, because its application or its network stalls, while the other node shouts. A
// network failure ends the session this early only if the shouts have another receiver.
func TestAFullQueueEndsTheSessionAtSlowPeer(t *testing.T) {
	small := zyre.Limits{QueueBytes: 64 << 10, EventBytes: 64 << 10}
	for _, cause := range long.Pick([]string{"application", "both"}, []string{"application", "both", "incoming", "outgoing"}) {
		inside := node.DefaultSlowPeer - 100*time.Millisecond
		if cause != "application" {
			inside -= time.Second // until TCP retransmits
		}
		for _, stall := range []time.Duration{inside, node.DefaultSlowPeer + time.Second} {
			withEveryPair(t, fmt.Sprint(cause, "/", stall), zyre.Config{Limits: small}, func(t *testing.T, p *pair) {
				if p.relay == nil && p.hub == nil {
					p.rest = append(p.rest, addStation(p.lan, "bystander", zyre.Config{}).host)
					time.Sleep(2 * time.Second)
				}
				f, began := stallDuringBurst(p, cause, stall)
				if stall == inside {
					wantNothingLost(t, p, f, began)
				} else {
					p.wantExit(t, p.other, began, node.DefaultSlowPeer, stall)
				}
			})
		}
	}
}

// In the last case, the sender's own link fails, so that disconnecting either member would not help the other.
func TestAFullQueueThatDelaysNobodySurvivesAnOutage(t *testing.T) {
	small := zyre.Limits{QueueBytes: 64 << 10, EventBytes: 64 << 10}
	for _, cause := range variants(t.Name(), "both", "incoming", "outgoing") {
		withEveryPair(t, cause, zyre.Config{Limits: small}, func(t *testing.T, p *pair) {
			for _, s := range []*station{p.relay, p.hub} {
				if s != nil {
					s.Leave("G")
				}
			}
			time.Sleep(time.Second)
			f, began := stallDuringBurst(p, cause, justInside)
			wantNothingLost(t, p, f, began)
		})
	}
	withEveryPair(t, "sender", zyre.Config{Limits: small}, func(t *testing.T, p *pair) {
		addStation(p.lan, "bystander", zyre.Config{})
		time.Sleep(2 * time.Second)
		f, began := stallDuringBurst(p, "sender", justInside)
		wantNothingLost(t, p, f, began)
	})
}

// stallDuringBurst stalls the victim's application, the sender's network, or one of the outages.
func stallDuringBurst(p *pair, cause string, stall time.Duration) (f *flow, began time.Time) {
	began = time.Now()
	switch cause {
	case "application":
		p.victim.pauseUntil.Store(new(began.Add(stall)))
	case "sender":
		p.lan.Partition(p.other.host)
	default:
		outages[cause](p)
	}
	flows := make(chan *flow)
	go func() { flows <- shoutBurst(p.other, p.victim) }()
	time.Sleep(stall)
	p.lan.Heal()
	f = <-flows
	time.Sleep(5 * time.Second)
	return f, began
}

// shoutBurst sends more than the socket buffers of any path hold.
func shoutBurst(from, to *station) *flow {
	f := &flow{from: from, to: to}
	for body := make([]byte, 100_000); f.sent < 20; f.sent++ {
		binary.BigEndian.PutUint64(body, uint64(f.sent))
		if from.Shout(context.Background(), "G", body) != nil {
			break
		}
		if f.sent == 0 {
			time.Sleep(300 * time.Millisecond) // until TCP misses its acknowledgments
		}
	}
	return f
}
