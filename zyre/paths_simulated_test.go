package zyre_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// plainAndSecure runs a simulation with and without encryption. A quick run picks one of the two.
func plainAndSecure(t *testing.T, test func(t *testing.T, lan *zyretest.LAN, cfg zyre.Config)) {
	securities := map[string]*zyre.Security{"plain": nil, "secure": {Allow: zyre.AllowAny}}
	for _, name := range variants(t.Name(), "plain", "secure") {
		security := securities[name]
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) { test(t, lan, zyre.Config{Security: security}) })
		})
	}
}

// wantPath checks the path that a and b report for each other.
func wantPath(t *testing.T, a, b *station, want string) {
	t.Helper()
	ab, _ := a.Peer(b.ID())
	ba, _ := b.Peer(a.ID())
	if ab.Path != want || ba.Path != want {
		t.Fatalf("%s reports the path %q, and %s %q, want %q", a.Name(), ab.Path, b.Name(), ba.Path, want)
	}
}

// A repeated HELLO must not interrupt the handshake of the reverse connection.
func TestReverseConnectionOverASlowLink(t *testing.T) {
	const roundTrips = 20
	for _, rtt := range []time.Duration{300 * time.Millisecond, 500 * time.Millisecond, time.Second, 2 * time.Second} {
		t.Run(rtt.String(), func(t *testing.T) {
			plainAndSecure(t, func(t *testing.T, lan *zyretest.LAN, cfg zyre.Config) {
				ann := addStation(lan, "ann", cfg)
				ann.host.BlockIncoming(true)
				bob := addStation(lan, "bob", cfg)
				lan.SetLink(ann.host, bob.host, zyretest.Link{Delay: rtt / 2})
				lan.SetLink(bob.host, ann.host, zyretest.Link{Delay: rtt / 2})
				time.Sleep(roundTrips * rtt)
				wantPath(t, ann, bob, "reverse")
			})
		})
	}
}

// exitsOf returns the reasons with which peer has exited at s.
func (s *station) exitsOf(peer *station) (reasons []string) {
	for _, ev := range s.got(zyre.Exit) {
		if ev.Peer == peer.ID() {
			reasons = append(reasons, ev.Reason)
		}
	}
	return reasons
}

// isolatedPair adds two nodes that can reach each other only through the relay.
func isolatedPair(lan *zyretest.LAN, cfg zyre.Config) (ann, bob, relay *station) {
	ann = addStation(lan, "ann", cfg)
	ann.host.Isolate(true)
	bob = addStation(lan, "bob", cfg)
	bob.host.Isolate(true)
	cfg.Relay = true
	return ann, bob, addStation(lan, "relay", cfg)
}

// whisperNumbers sends numbered messages in both directions for d. The returned function waits for
// the end, and checks that all of them have arrived once and in order, in one session.
func whisperNumbers(t *testing.T, a, b *station, size int, gap, d time.Duration) (check func()) {
	counts := map[*station]chan int{a: make(chan int, 1), b: make(chan int, 1)}
	for from, to := range map[*station]*station{a: b, b: a} {
		go func() {
			count := 0
			for end := time.Now().Add(d); time.Now().Before(end); count++ {
				body := binary.BigEndian.AppendUint64(make([]byte, 0, size), uint64(count))
				if err := from.Whisper(context.Background(), to.ID(), body[:size]); err != nil {
					t.Errorf("whisper %d of %s: %v", count, from.Name(), err)
					break
				}
				time.Sleep(gap)
			}
			counts[to] <- count
		}()
	}
	return func() {
		t.Helper()
		for _, s := range []*station{a, b} {
			sent := <-counts[s]
			time.Sleep(20 * time.Second)
			s.want(t, zyre.Whisper, sent)
			for i, ev := range s.got(zyre.Whisper) {
				if number := binary.BigEndian.Uint64(ev.Frames[0]); number != uint64(i) {
					t.Fatalf("message %d at %s has the number %d", i, s.Name(), number)
				}
			}
		}
		if exits := append(a.exitsOf(b), b.exitsOf(a)...); len(exits) > 0 {
			t.Errorf("the session has ended: %v", exits)
		}
	}
}

// openStream connects from a to a listener of b through PeerNetwork, and checks both directions.
func openStream(t *testing.T, a, b *station) (dialed, accepted net.Conn) {
	t.Helper()
	l, err := b.PeerNetwork(zyre.ID{}).Listen("tcp", "*:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	_, port, _ := net.SplitHostPort(l.Addr().String())
	dialed, err = a.PeerNetwork(b.ID()).Dial(context.Background(), "tcp", "host.invalid:"+port)
	if err != nil {
		t.Fatalf("%s cannot dial %s: %v", a.Name(), b.Name(), err)
	}
	if accepted, err = l.Accept(); err != nil {
		t.Fatal(err)
	}
	for _, ends := range [][2]net.Conn{{dialed, accepted}, {accepted, dialed}} {
		sent := bytes.Repeat([]byte("stream"), 1000)
		go ends[0].Write(sent)
		got := make([]byte, len(sent))
		if _, err := io.ReadFull(ends[1], got); err != nil || !bytes.Equal(got, sent) {
			t.Fatalf("the stream between %s and %s is damaged: %v", a.Name(), b.Name(), err)
		}
	}
	return dialed, accepted
}

func wantStreams(t *testing.T, a, b *station) {
	t.Helper()
	for _, ends := range [][2]*station{{a, b}, {b, a}} {
		dialed, accepted := openStream(t, ends[0], ends[1])
		dialed.Close()
		if _, err := accepted.Read(make([]byte, 1)); err != io.EOF {
			t.Errorf("after the dialer has closed: %v, want EOF", err)
		}
		accepted.Close()
	}
}

func TestReverseConnectionCrossesAFirewall(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, lan *zyretest.LAN, cfg zyre.Config) {
		ann := addStation(lan, "ann", cfg)
		bob := addStation(lan, "bob", cfg)
		bob.host.BlockIncoming(true)
		time.Sleep(time.Second)
		wantPath(t, ann, bob, "reverse")
		wantStreams(t, ann, bob)

		check := whisperNumbers(t, ann, bob, 100, 50*time.Millisecond, 30*time.Second)
		time.Sleep(3 * time.Second)
		lan.Reset(ann.host, bob.host)
		time.Sleep(3 * time.Second)
		wantPath(t, ann, bob, "reverse")
		bob.host.BlockIncoming(false)
		check()
		wantPath(t, ann, bob, "direct")
	})
}

func TestNoReverseKeepsAFirewalledNodeOut(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addStation(lan, "ann", zyre.Config{})
		bob := addStation(lan, "bob", zyre.Config{NoReverse: true})
		bob.host.BlockIncoming(true)
		time.Sleep(time.Minute)
		ann.want(t, zyre.Enter, 0)
		bob.want(t, zyre.Enter, 0)
	})
}

func TestAKilledPeerExitsQuicklyOnEveryPath(t *testing.T) {
	for _, victim := range []string{"firewalled", "open", "relayed"} {
		t.Run(victim, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				ann, bob, _ := isolatedPair(lan, zyre.Config{})
				ann.host.Isolate(victim == "relayed")
				ann.host.BlockIncoming(victim == "open")
				bob.host.BlockIncoming(victim == "firewalled")
				time.Sleep(5 * time.Second)
				bob.host.Kill()
				time.Sleep(1100 * time.Millisecond)
				if exits := ann.exitsOf(bob); len(exits) != 1 {
					t.Errorf("exits after 1.1 s: %v, want one", exits)
				}
			})
		})
	}
}

// Large messages have no copies that a resumed session could repeat, and the links are saturated.
func TestASessionLeavesItsRelayWithoutLoss(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, lan *zyretest.LAN, cfg zyre.Config) {
		cfg.Limits.QueueBytes = 200_000
		ann, bob, relay := isolatedPair(lan, cfg)
		for _, s := range []*station{ann, bob} {
			lan.SetLink(s.host, relay.host, zyretest.Link{Rate: 300_000, Delay: 10 * time.Millisecond})
		}
		time.Sleep(2 * time.Second)
		wantPath(t, ann, bob, "relay")
		if p, _ := ann.Peer(bob.ID()); p.Relay != relay.ID() {
			t.Errorf("the relay is %s, want %s", p.Relay, relay.ID())
		}
		wantStreams(t, ann, bob)

		check := whisperNumbers(t, ann, bob, 20_000, 50*time.Millisecond, 25*time.Second)
		time.Sleep(3 * time.Second)
		ann.host.Isolate(false)
		time.Sleep(20 * time.Second)
		wantPath(t, ann, bob, "direct")
		check()
		relay.want(t, zyre.Whisper, 0)
	})
}

func TestASessionFailsOverToAnotherRelay(t *testing.T) {
	for name, fail := range map[string]func(*zyretest.Host){
		"stopped": (*zyretest.Host).Stop, "killed": (*zyretest.Host).Kill, "powered off": (*zyretest.Host).PowerOff,
	} {
		t.Run(name, func(t *testing.T) {
			plainAndSecure(t, func(t *testing.T, lan *zyretest.LAN, cfg zyre.Config) {
				ann, bob, first := isolatedPair(lan, cfg)
				time.Sleep(2 * time.Second)
				cfg.Relay = true
				second := addStation(lan, "second", cfg)
				stream, other := openStream(t, ann, bob)
				defer stream.Close()
				defer other.Close()

				check := whisperNumbers(t, ann, bob, 100, 100*time.Millisecond, 20*time.Second)
				time.Sleep(3 * time.Second)
				fail(first.host)
				stream.SetReadDeadline(time.Now().Add(10 * time.Second))
				if _, err := stream.Read(make([]byte, 1)); err == nil || isTimeout(err) {
					t.Errorf("a stream through the failed relay: %v, want it to end", err)
				}
				check()
				if p, _ := ann.Peer(bob.ID()); p.Relay != second.ID() {
					t.Errorf("the relay is %s, want %s", p.Relay, second.ID())
				}
			})
		})
	}
}

func isTimeout(err error) bool {
	netErr, ok := err.(net.Error)
	return ok && netErr.Timeout()
}

func TestADirectSessionFailsOverToARelay(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, lan *zyretest.LAN, cfg zyre.Config) {
		ann, bob, _ := isolatedPair(lan, cfg)
		ann.host.Isolate(false)
		time.Sleep(2 * time.Second)
		wantPath(t, ann, bob, "direct")
		stream, other := openStream(t, ann, bob)
		defer stream.Close()
		defer other.Close()

		check := whisperNumbers(t, ann, bob, 100, 100*time.Millisecond, 20*time.Second)
		ann.host.Isolate(true)
		stream.SetReadDeadline(time.Now().Add(10 * time.Second))
		if _, err := stream.Read(make([]byte, 1)); err == nil || isTimeout(err) {
			t.Errorf("a stream on the dead path: %v, want it to end", err)
		}
		check()
		wantPath(t, ann, bob, "relay")
	})
}

// Each leg of a relayed connection may itself be a reverse connection.
func TestRelayingAcrossFirewalls(t *testing.T) {
	for _, blocked := range []string{"both ends", "the relay"} {
		t.Run(blocked, func(t *testing.T) {
			plainAndSecure(t, func(t *testing.T, lan *zyretest.LAN, cfg zyre.Config) {
				ann, bob, relay := isolatedPair(lan, cfg)
				ann.host.BlockIncoming(blocked == "both ends")
				bob.host.BlockIncoming(blocked == "both ends")
				relay.host.BlockIncoming(blocked == "the relay")
				time.Sleep(2 * time.Second)
				wantPath(t, ann, relay, "reverse")
				wantPath(t, ann, bob, "relay")
				wantStreams(t, ann, bob)
			})
		})
	}
}

func TestPathsOnSlowLinks(t *testing.T) {
	for name, link := range slowLinks {
		t.Run(name, func(t *testing.T) {
			plainAndSecure(t, func(t *testing.T, lan *zyretest.LAN, cfg zyre.Config) {
				ann, bob, relay := isolatedPair(lan, cfg)
				bob.host.BlockIncoming(true)
				for _, s := range []*station{ann, bob} {
					lan.SetLink(s.host, relay.host, link)
					lan.SetLink(relay.host, s.host, link)
				}
				time.Sleep(45 * time.Second)
				wantPath(t, ann, relay, "direct")
				wantPath(t, bob, relay, "reverse")
				wantPath(t, ann, bob, "relay")
				wantStreams(t, ann, bob)
				whisperNumbers(t, ann, bob, 20_000, 5*time.Second, time.Minute)()
			})
		})
	}
}

func TestManyIsolatedClientsConnectThroughOneRelay(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		clients := long.Pick(10, 20)
		addStation(lan, "relay", zyre.Config{Relay: true})
		var all []*station
		for i := range clients {
			s := addStation(lan, fmt.Sprint("client-", i), zyre.Config{})
			s.host.Isolate(true)
			s.host.BlockIncoming(i%2 == 0)
			all = append(all, s)
		}
		time.Sleep(3 * time.Second)
		for _, s := range all {
			s.want(t, zyre.Enter, clients)
			s.want(t, zyre.Exit, 0)
		}
	})
}

func TestAFullRelayKeepsServing(t *testing.T) {
	for name, limits := range map[string]zyre.Limits{"total": {Relayed: 2}, "per peer": {RelayedPerPeer: 1}} {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				ann, bob, relay := isolatedPair(lan, zyre.Config{Limits: limits})
				time.Sleep(2 * time.Second)
				carl := addStation(lan, "carl", zyre.Config{})
				carl.host.Isolate(true)
				whisperNumbers(t, ann, bob, 100, time.Second, 10*time.Second)()
				wantPath(t, carl, relay, "direct")
				carl.want(t, zyre.Enter, 1)

				bob.host.Stop()
				time.Sleep(time.Minute)
				wantPath(t, ann, carl, "relay")
			})
		})
	}
}

// A session must not wait for the direct path to come back while the relay works.
func TestAFailoverIsPromptAndLosesNoLargeMessage(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann, bob, _ := isolatedPair(lan, zyre.Config{})
		ann.host.Isolate(false)
		time.Sleep(2 * time.Second)
		ann.host.Isolate(true)
		if err := ann.Whisper(t.Context(), bob.ID(), make([]byte, 20_000)); err != nil {
			t.Fatal(err)
		}
		time.Sleep(5 * time.Second)
		wantPath(t, ann, bob, "relay")
		bob.want(t, zyre.Whisper, 1)
		ann.want(t, zyre.Exit, 0)
	})
}

// With traffic in one direction, one node notices the silence of the relay seconds before the other.
func TestTheSecondNodeHasTimeToFailOver(t *testing.T) {
	for seed := range uint64(4) { // the IDs decide which node sends PINGs
		zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) {
			ann, bob, first := isolatedPair(lan, zyre.Config{})
			time.Sleep(2 * time.Second)
			addStation(lan, "second", zyre.Config{Relay: true})
			const messages = 40
			for i := range messages {
				if i == 5 {
					first.host.PowerOff()
				}
				if err := ann.Whisper(t.Context(), bob.ID(), []byte("hello")); err != nil {
					t.Fatalf("whisper %d: %v", i, err)
				}
				time.Sleep(500 * time.Millisecond)
			}
			bob.want(t, zyre.Whisper, messages)
			if exits := bob.exitsOf(ann); len(exits) > 0 {
				t.Errorf("the session has ended: %v", exits)
			}
		})
	}
}

// A firewall does not affect established connections, so the route of the session stays direct.
func TestAStreamPassesAFirewallThatIsYoungerThanTheSession(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, lan *zyretest.LAN, cfg zyre.Config) {
		ann := addStation(lan, "ann", cfg)
		bob := addStation(lan, "bob", cfg)
		time.Sleep(2 * time.Second)
		bob.host.BlockIncoming(true)
		dialed, accepted := dialPair(t, ann.Node, bob.Node)
		dialed.Close()
		accepted.Close()
		wantPath(t, ann, bob, "direct")
	})
}
