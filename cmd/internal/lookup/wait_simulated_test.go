package lookup

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/peerwait"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// awaitAll waits for a first peer, and then for all others.
func awaitAll(t *testing.T, node *zyre.Node, wait time.Duration) {
	t.Helper()
	w := Wait{Node: node, Time: wait, Scope: waitrule.All, IsHere: func() bool { return len(node.Peers()) > 0 }}
	if err := w.Run(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// awaitAllMembers runs both parts of the wait for a group.
func awaitAllMembers(ctx context.Context, node *zyre.Node, out *console.Printer, name string, wait time.Duration) (string, []zyre.Peer, error) {
	w := Wait{Node: node, Time: wait}
	group, err := AwaitMembers(ctx, &w, out, name)
	if err == nil {
		err = w.Run(ctx)
	}
	return group, node.PeersByGroup(group), err
}

// A way makes bob known to a new node. It returns the configurations of the two. The hosts are ann, bob and
// the node's own, in this order. ann is always found by her beacons.
type way func(t *testing.T) (bob, command zyre.Config)

var ways = map[string]way{
	"beacon": func(*testing.T) (bob, command zyre.Config) {
		return zyre.Config{Interval: 100 * time.Millisecond}, command
	},
	"static peer": func(*testing.T) (bob, command zyre.Config) {
		return zyre.Config{BeaconPort: -1, Listen: ":4000"}, zyre.Config{Peers: []string{"tcp://10.0.0.2:4000"}}
	},
	"gossip hub": func(*testing.T) (bob, command zyre.Config) {
		return zyre.Config{BeaconPort: -1, GossipBind: []string{"tcp://*:4000"}}, zyre.Config{GossipConnect: []string{"tcp://10.0.0.2:4000"}}
	},
}

// An outcome is the result of a wait for all peers.
type outcome struct {
	took    time.Duration
	hasBob  bool
	warning string
}

// awaitBob runs a wait for all peers, after obstruct has been called with the hosts of the command and of bob.
func awaitBob(t *testing.T, lan *zyretest.LAN, bob, command zyre.Config, wait time.Duration, obstruct func(command, bob *zyretest.Host)) outcome {
	meshtest.AddHostWith(lan, "ann", zyre.Config{Security: command.Security})
	bobHost := meshtest.AddHostWith(lan, "bob", bob)
	result := make(chan outcome, 1)
	start := make(chan bool)
	host := lan.Host("command", func(ctx context.Context, _ string) error {
		<-start
		command.Discard = true
		node, err := zyre.Start(ctx, command)
		if err != nil {
			return err
		}
		began := time.Now()
		awaitAll(t, node, wait)
		result <- outcome{time.Since(began), len(node.PeersByName("bob")) > 0, Unreachable(node, nil, "")}
		return node.Close(ctx)
	})
	time.Sleep(2 * time.Second)
	obstruct(host, bobHost.Host)
	close(start)
	return <-result
}

func TestAWaitCoversEveryWayToKnowOfAPeer(t *testing.T) {
	for name, way := range ways {
		for _, c := range []struct {
			name         string
			wait, outage time.Duration
			least, most  time.Duration
			hasBob       bool
		}{
			{"healthy", time.Minute, 0, waitrule.QuietTime, waitrule.QuietTime + 50*time.Millisecond, true},
			{"late", 3 * time.Second, 7 * time.Second, 7 * time.Second, 10 * time.Second, true},
			{"late, long wait", 20 * time.Second, 7 * time.Second, 7 * time.Second, 10 * time.Second, true},
			{"never", 20 * time.Second, time.Hour, 10 * time.Second, 10*time.Second + waitrule.QuietTime, false},
			{"never, short wait", time.Second / 2, time.Hour, 2 * time.Second, 2*time.Second + waitrule.QuietTime, false},
		} {
			if name == "static peer" && c.name == "never" { // The user has named it.
				c.least += c.wait
				c.most += c.wait
			}
			if name == "gossip hub" && c.outage > c.wait && c.wait < peerwait.MaxOvertime { // Nothing shows that it is running.
				c.least = c.wait
				c.most = c.wait + waitrule.QuietTime
				c.hasBob = false
			}
			t.Run(name+"/"+c.name, func(t *testing.T) {
				zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
					bob, command := way(t)
					got := awaitBob(t, lan, bob, command, c.wait, func(command, bob *zyretest.Host) {
						if c.outage > 0 {
							lan.Cut(command, bob)
							heal := time.AfterFunc(c.outage, lan.Heal)
							t.Cleanup(func() { heal.Stop() })
						}
					})
					if got.took < c.least || got.took > c.most {
						t.Errorf("the wait took %v, want %v to %v", got.took, c.least, c.most)
					}
					if got.hasBob != c.hasBob {
						t.Errorf("bob is connected: %t, want %t", got.hasBob, c.hasBob)
					}
					if strings.Contains(got.warning, "10.0.0.2") == c.hasBob {
						t.Errorf("the warning is %q", got.warning)
					}
				})
			})
		}
	}
}

func TestAHubThatHasGreetedGetsTheOvertime(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		bob, command := ways["gossip hub"](t)
		got := awaitBob(t, lan, bob, command, 2*time.Second, func(command, bob *zyretest.Host) {
			lan.SetLink(bob, command, zyretest.Link{Delay: 900 * time.Millisecond})
		})
		if !got.hasBob {
			t.Errorf("the wait has ended without bob after %v", got.took)
		}
	})
}

func TestARefusalEndsTheWait(t *testing.T) {
	secret := func(text string) *zyre.Security { return &zyre.Security{Secret: text} }
	for name, c := range map[string]struct {
		bob, command zyre.Config
		isKilled     bool
		isNamed      bool // in the warning
	}{
		"other cluster":    {bob: zyre.Config{Cluster: "a"}, command: zyre.Config{Cluster: "b"}},
		"other passphrase": {bob: zyre.Config{Security: secret("correct horse battery one")}, command: zyre.Config{Security: secret("correct horse battery two")}},
		"not on its list":  {bob: zyre.Config{Security: &zyre.Security{Allow: t.TempDir()}}, command: zyre.Config{Security: &zyre.Security{Allow: zyre.AllowAny}}},
		"full":             {bob: zyre.Config{Limits: zyre.Limits{Peers: 1}, Interval: 100 * time.Millisecond}, isNamed: true},
		"closed port":      {command: zyre.Config{Peers: []string{"tcp://10.0.0.2:4000"}}, isKilled: true, isNamed: true},
		"closed hub":       {command: zyre.Config{GossipConnect: []string{"tcp://10.0.0.2:4000"}}, isKilled: true, isNamed: true},
		"secure static":    {bob: zyre.Config{Listen: ":4000", Security: secret("correct horse battery one")}, command: zyre.Config{Peers: []string{"tcp://10.0.0.2:4000"}}, isNamed: true},
	} {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				got := awaitBob(t, lan, c.bob, c.command, time.Minute, func(_, bob *zyretest.Host) {
					if c.isKilled {
						bob.Kill()
					}
				})
				if got.took > waitrule.QuietTime+50*time.Millisecond {
					t.Errorf("the wait took %v", got.took)
				}
				if got.hasBob {
					t.Error("bob is connected")
				}
				if (got.warning != "") != c.isNamed {
					t.Errorf("the warning is %q", got.warning)
				}
			})
		})
	}
}

func TestARememberedMemberIsAwaitedUnlessItsBeaconsAreMissing(t *testing.T) {
	mesh := meshtest.NewRoster(t, "", "ann", "bob")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		add := func(name, listen string) *meshtest.Host {
			cfg := mesh.Config(name)
			cfg.Listen = listen
			return meshtest.AddHostWith(lan, name, cfg)
		}
		add("ann", ":4000")
		bob := add("bob", ":4000")
		laptop := add(meshtest.Owner, "")
		time.Sleep(2 * time.Second)
		laptop.Stop()

		cfg := mesh.Config(meshtest.Owner)
		cfg.BeaconPort = -1
		deaf := meshtest.AddHostWith(lan, "deaf", cfg)
		deaf.Stop()
		lan.Partition(bob.Host)
		time.AfterFunc(7*time.Second, lan.Heal)
		deaf.Start()
		time.Sleep(time.Millisecond)
		awaitAll(t, deaf.Mesh.Node(), 3*time.Second)
		if took := time.Since(waitrule.StartOf(deaf.Mesh.Node())); took < 3*time.Second || took > 3*time.Second+waitrule.QuietTime {
			t.Errorf("the wait of 3 s for a silent address took %v", took)
		}
		awaitAll(t, deaf.Mesh.Node(), time.Minute)
		if got := len(deaf.Mesh.Node().Peers()); got != 2 {
			t.Errorf("without beacons, the wait has ended with %d peers, want 2", got)
		}
		deaf.Stop()

		lan.SetLink(bob.Host, deaf.Host, zyretest.Link{Delay: 900 * time.Millisecond})
		deaf.Start()
		time.Sleep(time.Millisecond)
		awaitAll(t, deaf.Mesh.Node(), 2500*time.Millisecond)
		if got := len(deaf.Mesh.Node().Peers()); got != 2 {
			t.Errorf("with a slow handshake, the wait has ended with %d peers, want 2", got)
		}
		deaf.Stop()

		bob.PowerOff()
		laptop.Start()
		began := time.Now()
		time.Sleep(time.Millisecond)
		awaitAll(t, laptop.Mesh.Node(), 3*time.Second)
		if took := time.Since(began); took > time.Second {
			t.Errorf("with beacons, the wait for an offline member took %v", took)
		}
	})
}

func TestLateTopicFiltersAreAwaited(t *testing.T) {
	for outage, wantsWarning := range map[time.Duration]bool{7 * time.Second: false, 15 * time.Second: true} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			check.Must(meshtest.AddHost(lan, "ann").Mesh.Node().Subscribe("news"))
			bob := meshtest.AddHost(lan, "bob")
			check.Must(bob.Mesh.Node().Subscribe("news"))
			node := meshtest.AddHostWith(lan, "command", zyre.Config{Leaf: true}).Mesh.Node() // it asks for filters late
			time.Sleep(3 * time.Second)
			lan.Partition(bob.Host)
			defer time.AfterFunc(outage, lan.Heal).Stop()
			w := Wait{Node: node, Time: time.Minute, Scope: waitrule.All, Audience: Subscribers, IsHere: func() bool { return HasSubscriber(node, "news") }}
			if err := w.Run(t.Context()); err != nil {
				t.Fatal(err)
			}
			if warning := UnreachableSubscribers(node); strings.Contains(warning, "bob") != wantsWarning {
				t.Errorf("with an outage of %v, the warning is %q", outage, warning)
			}
		})
	}
}
