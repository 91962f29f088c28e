package zyre_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// startBehind starts a node once prepare has set up the links of its host.
func startBehind(lan *zyretest.LAN, cfg zyre.Config, prepare func(*zyretest.Host)) *zyre.Node {
	prepared := make(chan struct{})
	started := make(chan *zyre.Node)
	prepare(lan.Host("new", func(ctx context.Context, _ string) error {
		<-prepared
		node := check.Must(zyre.Start(ctx, cfg))
		started <- node
		<-ctx.Done()
		node.Shutdown(ctx)
		return nil
	}))
	close(prepared)
	return <-started
}

// addCounter adds a host that counts the shouts, publications and calls that it gets.
func addCounter(lan *zyretest.LAN, name string, cfg zyre.Config) (*topicHost, *atomic.Int32) {
	cfg.Groups = []string{"G"}
	h := addTopicHost(lan, name, cfg)
	count := new(atomic.Int32)
	go func() {
		for ev := range h.Events(context.Background()) {
			if ev.Kind == zyre.Shout {
				count.Add(1)
			}
		}
	}()
	sub := check.Must(h.Subscribe("t"))
	go func() {
		for _, err := range sub.Messages(context.Background()) {
			if err == nil {
				count.Add(1)
			}
		}
	}()
	check.Must(check.Must(service.Of(h.Node)).Serve("s", func(context.Context, *service.Request) ([]byte, error) {
		count.Add(1)
		return nil, nil
	}))
	return h, count
}

func TestMessagesAfterWaitDiscoveryReachEveryKnownNode(t *testing.T) {
	for name, link := range map[string]zyretest.Link{
		"clean": {},
		"lossy": {Delay: 3 * time.Millisecond, Loss: 0.2},
		"slow":  {Delay: 500 * time.Millisecond, Rate: 8000},
	} {
		t.Run(name, func(t *testing.T) {
			confirmed := 0
			seeds := long.Pick(3, 20)
			for seed := range uint64(seeds) {
				zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) {
					if sendAfterDiscovery(t, lan, link) {
						confirmed++
					}
				})
			}
			t.Logf("WaitDiscovery has returned nil %d times of %d", confirmed, seeds)
			if confirmed == 0 {
				t.Error("nothing was sent")
			}
		})
	}
}

func sendAfterDiscovery(t *testing.T, lan *zyretest.LAN, link zyretest.Link) (isConfirmed bool) {
	counts := map[*topicHost]*atomic.Int32{}
	for i, cfg := range []zyre.Config{{}, {}, {LowPower: true}, {Leaf: true}} {
		h, count := addCounter(lan, fmt.Sprint("old", i), cfg)
		counts[h] = count
	}
	node := startBehind(lan, zyre.Config{}, func(own *zyretest.Host) {
		for h := range counts {
			lan.SetLink(own, h.host, link)
			lan.SetLink(h.host, own, link)
		}
	})
	ctx := t.Context()
	err := node.WaitDiscovery(ctx)
	if link.Loss > 0 && errors.Is(err, zyre.ErrUnconfirmed) {
		return false
	}
	check.NoError(t, err)
	heard := node.Diagnose().Peers
	check.NoError(t, errors.Join(node.Shout(ctx, "G", []byte("x")), node.Publish(ctx, "t", nil)))
	for range check.Must(service.Of(node)).CallAll(ctx, "s", nil) {
	}
	lan.Heal()
	time.Sleep(time.Minute)
	for h, count := range counts {
		if link.Loss == 0 || slices.ContainsFunc(heard, func(p zyre.PeerReport) bool { return p.ID == h.ID() }) {
			check.Equal(t, "messages of "+h.Name(), count.Load(), 3)
		}
	}
	return true
}

func TestHowWaitDiscoveryEnds(t *testing.T) {
	const listen, giveUp = 1200 * time.Millisecond, 11200 * time.Millisecond
	isolate := func(lan *zyretest.LAN, _, other *zyretest.Host) { lan.Partition(other) }
	oneWay := func(lan *zyretest.LAN, own, other *zyretest.Host) { lan.Cut(own, other) }
	vanish := func(lan *zyretest.LAN, own, other *zyretest.Host) {
		lan.Cut(own, other)
		time.AfterFunc(listen, other.PowerOff)
	}
	for name, c := range map[string]struct {
		cfg        zyre.Config
		fault      func(lan *zyretest.LAN, own, other *zyretest.Host)
		after, end time.Duration
		missing    string
	}{
		"a peer":           {end: 300 * time.Millisecond},
		"alone":            {fault: isolate, end: listen},
		"another mesh":     {cfg: zyre.Config{Cluster: "other"}, end: listen},
		"a late call":      {after: time.Minute},
		"late and alone":   {fault: isolate, after: time.Minute},
		"unreachable":      {fault: oneWay, end: giveUp, missing: "node ABCDEF at"},
		"one beacon":       {fault: vanish, end: giveUp, missing: "node ABCDEF at"},
		"late and cut off": {fault: oneWay, after: time.Minute, end: giveUp, missing: "node ABCDEF at"},
		"a silent address": {cfg: zyre.Config{Peers: []string{"tcp://10.0.0.99:1"}}, end: giveUp, missing: "10.0.0.99:1"},
		"a silent hub":     {cfg: zyre.Config{GossipConnect: []string{"tcp://10.0.0.99:1"}}, end: giveUp, missing: "hub 10.0.0.99:1"},
	} {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				other := addTopicHost(lan, "other", zyre.Config{Cluster: "ours", ID: zyre.ID{0xAB, 0xCD, 0xEF}})
				node := startBehind(lan, c.cfg, func(own *zyretest.Host) {
					if c.fault != nil {
						c.fault(lan, own, other.host)
					}
				})
				time.Sleep(c.after)
				began := time.Now()
				err := node.WaitDiscovery(t.Context())
				check.Equal(t, "duration", time.Since(began).Round(100*time.Millisecond), c.end)
				if c.missing == "" {
					check.NoError(t, err)
				} else if !errors.Is(err, zyre.ErrUnconfirmed) || !strings.Contains(err.Error(), c.missing) {
					t.Errorf("got %v, want ErrUnconfirmed with %q", err, c.missing)
				}
				node.Close(t.Context())
				check.Equal(t, "a later result", fmt.Sprint(node.WaitDiscovery(t.Context())), fmt.Sprint(err))
			})
		})
	}
}

func TestWaitDiscoveryWaitsForTheNodesBehindADistantRelay(t *testing.T) {
	for _, delay := range []time.Duration{0, 160 * time.Millisecond, 500 * time.Millisecond} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			relay := addTopicHost(lan, "relay", zyre.Config{Relay: true})
			addTopicHost(lan, "hidden", zyre.Config{}).host.Isolate(true)
			node := startBehind(lan, zyre.Config{}, func(own *zyretest.Host) {
				own.Isolate(true)
				lan.SetLink(own, relay.host, zyretest.Link{Delay: delay})
				lan.SetLink(relay.host, own, zyretest.Link{Delay: delay})
			})
			check.NoError(t, node.WaitDiscovery(t.Context()))
			check.Equal(t, fmt.Sprint("peers with a delay of ", delay), len(node.Peers()), 2)
		})
	}
}

func TestAnInterruptedWaitDiscoveryContinues(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		node := startBehind(lan, zyre.Config{}, func(*zyretest.Host) {})
		began := time.Now()
		var calls sync.WaitGroup
		for _, timeout := range []time.Duration{time.Second, time.Second / 2, time.Minute} {
			ctx, cancel := context.WithDeadline(t.Context(), began.Add(timeout))
			defer cancel()
			calls.Go(func() {
				check.Equal(t, "result", node.WaitDiscovery(ctx), ctx.Err())
				check.Equal(t, "duration", time.Since(began), min(timeout, 1200*time.Millisecond))
			})
			time.Sleep(time.Millisecond)
		}
		calls.Wait()
	})
}

func TestAResumedWaitDiscoveryGivesANewcomerTime(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		other := addTopicHost(lan, "other", zyre.Config{})
		var own *zyretest.Host
		node := startBehind(lan, zyre.Config{}, func(h *zyretest.Host) {
			own = h
			lan.Partition(own)
		})
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		check.Equal(t, "the first result", node.WaitDiscovery(ctx), context.DeadlineExceeded)
		time.Sleep(time.Minute)
		lan.Heal()
		lan.SetLink(own, other.host, zyretest.Link{Delay: time.Second})
		time.Sleep(1500 * time.Millisecond)
		check.NoError(t, node.WaitDiscovery(t.Context()))
		check.Equal(t, "peers", len(node.Peers()), 1)
	})
}

func TestWaitDiscoveryOnAClosedNode(t *testing.T) {
	for _, after := range []time.Duration{0, time.Minute} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			node := startBehind(lan, zyre.Config{}, func(*zyretest.Host) {})
			time.AfterFunc(time.Second, func() { node.Close(t.Context()) })
			time.Sleep(after)
			check.Equal(t, "result", node.WaitDiscovery(t.Context()), zyre.ErrClosed)
		})
	}
}

func TestWaitForWakesWhenASilentPeerRecovers(t *testing.T) {
	withTopicHosts(t, zyre.Config{}, func(t *testing.T, lan *zyretest.LAN, a, b *topicHost) {
		await := func(state zyre.PeerState) {
			ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
			defer cancel()
			check.NoError(t, a.WaitFor(ctx, func() bool { return a.Peers()[0].State == state }))
		}
		for whispers := range 2 { // They take a fast path through the engine.
			lan.Partition(b.host)
			for range 10 * whispers {
				check.NoError(t, b.Whisper(t.Context(), a.ID(), []byte("x")))
			}
			await(zyre.Silent)
			lan.Heal()
			await(zyre.Ready)
		}
	})
}

func TestAConditionThatJoinsAGroupDoesNotSpin(t *testing.T) {
	withTopicHosts(t, zyre.Config{}, func(t *testing.T, _ *zyretest.LAN, a, _ *topicHost) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		checks := 0
		a.WaitFor(ctx, func() bool {
			checks++
			check.NoError(t, a.Join("G"))
			return checks == 100
		})
		check.Equal(t, "checks", checks, 2)
	})
}
