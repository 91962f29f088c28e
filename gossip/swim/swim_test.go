package swim_test

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/gossip/swim"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestMain(m *testing.M) {
	// A running probe can't be canceled: see the package comment.
	long.Overlap()
	hosttest.Main(m, goleak.IgnoreAnyFunction("github.com/hashicorp/memberlist.(*Memberlist).probeNode"))
}

// waitTimeout is a generous timeout for waits that normally end quickly.
const waitTimeout = time.Minute

// start starts a node on loopback with SWIM, and with beacons if cfg has a port for them,
// and closes it with the test.
func start(t *testing.T, cfg zyre.Config, sw zyre.SwimConfig) *zyre.Node {
	t.Helper()
	sw.Driver = swim.Driver
	if sw.Bind == "" {
		sw.Bind = "127.0.0.1:0"
	}
	if cfg.BeaconPort == 0 {
		cfg.BeaconPort = -1
	}
	cfg.Interface, cfg.Swim = "lo", &sw
	cfg.Logger = slog.New(slog.NewTextHandler(t.Output(), nil))
	n, err := zyre.Start(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Close(context.Background()) })
	return n
}

// await receives until an event of that kind from that peer.
func await(t *testing.T, n *zyre.Node, kind zyre.EventKind, id zyre.ID) zyre.Event {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	for {
		ev, err := n.Recv(ctx)
		if err != nil {
			t.Fatalf("%s waits for %s of %s: %v; %+v", n.Name(), kind, id, err, n.Stats())
		}
		if ev.Kind == kind && ev.Peer == id {
			return ev
		}
	}
}

func TestMembersConnectThroughSeeds(t *testing.T) {
	one := start(t, zyre.Config{Name: "one"}, zyre.SwimConfig{})
	began := time.Now()
	two := start(t, zyre.Config{Name: "two"}, zyre.SwimConfig{Seeds: []string{one.SwimAddr()}})
	three := start(t, zyre.Config{Name: "three"}, zyre.SwimConfig{Seeds: []string{one.SwimAddr(), "127.0.0.1:1"}})
	await(t, three, zyre.Enter, two.ID())
	await(t, two, zyre.Enter, three.ID())
	t.Logf("two who share a seed met after %v", time.Since(began).Round(time.Millisecond))
	if took := time.Since(began); took > 3*time.Second {
		t.Errorf("met after %v", took)
	}
	check.Eventually(t, "three members", func() bool { return three.Stats().SwimMembers == 3 })
	if err := two.Close(t.Context()); err != nil {
		t.Error(err)
	}
	if ev := await(t, three, zyre.Exit, two.ID()); ev.Reason != zyre.ReasonGoodbye {
		t.Errorf("EXIT is %s", &ev)
	}
}

// Two nodes with one ID report it, and so does their peer.
func TestDuplicateMemberIDIsReported(t *testing.T) {
	t.Parallel()
	one := start(t, zyre.Config{}, zyre.SwimConfig{})
	seed, id := zyre.SwimConfig{Seeds: []string{one.SwimAddr()}}, zyre.ID{1, 2}
	for _, n := range []*zyre.Node{one, start(t, zyre.Config{ID: id}, seed), start(t, zyre.Config{ID: id}, seed)} {
		check.Eventually(t, n.ID().String()+" reports it", func() bool {
			return slices.ContainsFunc(n.Diagnose().Findings, func(f zyre.Finding) bool {
				return f.Code == "duplicate-id" && f.Peer == id
			})
		})
	}
}

// A seed that has not started yet is tried again until it has.
func TestSeedsAreRetried(t *testing.T) {
	t.Parallel()
	c, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	seed := c.Addr().String()
	_ = c.Close()
	early := start(t, zyre.Config{}, zyre.SwimConfig{Seeds: []string{seed}})
	late := start(t, zyre.Config{}, zyre.SwimConfig{Bind: seed})
	await(t, early, zyre.Enter, late.ID())
}

// A peer that is found by beacons, gossip, SWIM and by name is one peer.
func TestDiscoveryMethodsCombine(t *testing.T) {
	long.Only(t)
	t.Parallel()
	hub, err := zyre.ServeGossip(t.Context(), zyre.Config{GossipBind: []string{"tcp://127.0.0.1:*"}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = hub.Close(context.Background()) }()
	port := hosttest.FreePort(t)
	one := start(t, zyre.Config{BeaconPort: port, GossipConnect: hub.Endpoints()}, zyre.SwimConfig{})
	two := start(t, zyre.Config{BeaconPort: port, GossipConnect: hub.Endpoints(), Peers: one.Endpoints()[:1]},
		zyre.SwimConfig{Seeds: []string{one.SwimAddr()}})
	await(t, one, zyre.Enter, two.ID())
	await(t, two, zyre.Enter, one.ID())
	check.Eventually(t, "found by all of them", func() bool {
		r, s := two.Diagnose(), two.Stats()
		return s.Beacons > 0 && s.Gossip.Tuples == 1 && s.SwimMembers == 2 && len(r.Peers) == 1 &&
			len(r.Peers[0].Heard) > 0 && len(r.Peers[0].Hinted) == 1 && r.Static[0].Peer == one.ID()
	})
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	if ev, err := one.Recv(ctx); err == nil {
		t.Errorf("and then %s", &ev)
	}
	for _, n := range []*zyre.Node{one, two} {
		if s := n.Stats(); s.Peers != 1 || s.Connections != 2 {
			t.Errorf("%+v", s)
		}
	}
}

func TestKeysAndClustersSeparateMembers(t *testing.T) {
	long.Only(t)
	t.Parallel()
	key := []byte("0123456789abcdef")
	one := start(t, zyre.Config{Cluster: "A"}, zyre.SwimConfig{Key: key})
	seeds := []string{one.SwimAddr()}
	same := start(t, zyre.Config{Cluster: "A"}, zyre.SwimConfig{Key: key, Seeds: seeds})
	keyless := start(t, zyre.Config{Cluster: "A"}, zyre.SwimConfig{Seeds: seeds})
	other := start(t, zyre.Config{Cluster: "B"}, zyre.SwimConfig{Key: key, Seeds: seeds})
	await(t, one, zyre.Enter, same.ID())
	await(t, same, zyre.Enter, one.ID())
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
	defer cancel()
	for n, name := range map[*zyre.Node]string{keyless: "one without the key", other: "one of another cluster"} {
		if ev, err := n.Recv(ctx); err == nil {
			t.Errorf("%s got %s", name, &ev)
		}
	}
	if n := keyless.Stats().SwimMembers; n != 1 {
		t.Errorf("%d members without the key", n)
	}
	otherKey := start(t, zyre.Config{Cluster: "A"}, zyre.SwimConfig{Key: []byte("fedcba9876543210"), Seeds: seeds})
	check.Eventually(t, "all of it counted", func() bool { return one.Stats().Swim.BadKey >= 2 && one.Stats().Swim.Refused > 0 })
	if s := one.Stats().Swim; s.Found == 0 {
		t.Errorf("one has %+v", s)
	}
	if s := otherKey.Stats().Swim; s.Found+s.Refused != 0 {
		t.Errorf("one with another key has %+v", s)
	}
}

// With security, the metadata has the public key, which peers need to dial.
func TestSecureMembersConnect(t *testing.T) {
	long.Only(t) // key derivations are slow, and TestSecretIsTheKey also connects secure members
	t.Parallel()
	safe := func() zyre.Config { return zyre.Config{Security: &zyre.Security{Secret: "plant-a, 2026"}} }
	one := start(t, safe(), zyre.SwimConfig{})
	seeds := []string{one.SwimAddr()}
	two := start(t, safe(), zyre.SwimConfig{Seeds: seeds})
	plain := start(t, zyre.Config{}, zyre.SwimConfig{Seeds: seeds})
	await(t, one, zyre.Enter, two.ID())
	await(t, two, zyre.Enter, one.ID())
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	if ev, err := plain.Recv(ctx); err == nil {
		t.Errorf("one without security got %s", &ev)
	}
}

// The passphrase also protects SWIM: a node with another one, or without one, can't
// become a member.
func TestSecretIsTheKey(t *testing.T) {
	long.Only(t)
	t.Parallel()
	secret := func(s string) zyre.Config { return zyre.Config{Security: &zyre.Security{Secret: s}} }
	one := start(t, secret("plant-a, 2026"), zyre.SwimConfig{})
	seeds := []string{one.SwimAddr()}
	outside := []*zyre.Node{
		start(t, zyre.Config{Name: "plain"}, zyre.SwimConfig{Seeds: seeds}),
		start(t, secret("plant-b, 2026"), zyre.SwimConfig{Seeds: seeds}),
		start(t, zyre.Config{Name: "listed", Security: &zyre.Security{Allow: zyre.AllowAny}},
			zyre.SwimConfig{Seeds: seeds, Key: []byte("0123456789abcdef")}),
	}
	two := start(t, secret("plant-a, 2026"), zyre.SwimConfig{Seeds: seeds})
	await(t, one, zyre.Enter, two.ID())
	await(t, two, zyre.Enter, one.ID())
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second) // four attempts to join
	defer cancel()
	if ev, err := one.Recv(ctx); err == nil {
		t.Errorf("one got %s", &ev)
	}
	if s := one.Stats(); s.SwimMembers != 2 {
		t.Errorf("%d members, and not the two who know the secret", s.SwimMembers)
	}
	for _, n := range outside {
		if s := n.Stats(); s.SwimMembers != 1 || s.Peers != 0 {
			t.Errorf("%s: %d members, %d peers", n.Name(), s.SwimMembers, s.Peers)
		}
	}
}

// SwimConfig.Key takes precedence over the key derived from the passphrase.
func TestKeyOverridesTheSecret(t *testing.T) {
	t.Parallel()
	cfg := zyre.Config{Security: &zyre.Security{Secret: "plant-a, 2026"}}
	key := []byte("0123456789abcdef")
	one := start(t, cfg, zyre.SwimConfig{Key: key})
	two := start(t, cfg, zyre.SwimConfig{Key: key, Seeds: []string{one.SwimAddr()}})
	await(t, one, zyre.Enter, two.ID())
}

func TestSecureMembersNeedAKey(t *testing.T) {
	n, err := zyre.Start(t.Context(), zyre.Config{
		Interface: "lo", BeaconPort: -1, Security: &zyre.Security{Allow: zyre.AllowAny},
		Swim: &zyre.SwimConfig{Driver: swim.Driver, Bind: "127.0.0.1:0"},
	})
	if err == nil {
		_ = n.Close(context.Background())
	}
	if err == nil || !strings.Contains(err.Error(), "Swim.Key is empty") {
		t.Errorf("without secret and key: %v", err)
	}
}

func TestConfigErrors(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	for _, c := range []struct {
		cfg  zyre.SwimConfig
		says string
	}{
		{zyre.SwimConfig{}, "gossip/swim"},
		{zyre.SwimConfig{Driver: swim.Driver, Key: []byte("short")}, "Swim.Key"},
		{zyre.SwimConfig{Driver: swim.Driver, Bind: "here"}, "Bind"},
		{zyre.SwimConfig{Driver: swim.Driver, Bind: "127.0.0.1:x"}, "Bind"},
		{zyre.SwimConfig{Driver: swim.Driver, Bind: "127.0.0.1:0", Advertise: "host:1"}, "Advertise"},
		{zyre.SwimConfig{Driver: swim.Driver, Bind: "127.0.0.1:0", Seeds: []string{"a:b:c"}}, "Seeds[0]"},
		{zyre.SwimConfig{Driver: swim.Driver, Bind: taken.Addr().String()}, "in use"},
	} {
		n, err := zyre.Start(t.Context(), zyre.Config{Interface: "lo", BeaconPort: -1, Swim: &c.cfg})
		if err == nil {
			_ = n.Close(context.Background())
			t.Errorf("%+v is accepted", c.cfg)
		} else if !strings.Contains(err.Error(), c.says) {
			t.Errorf("%+v: %v", c.cfg, err)
		}
	}
}

// Starting without a network is not an error.
func TestStartsWithoutANetwork(t *testing.T) {
	n, err := zyre.Start(t.Context(), zyre.Config{
		Interface: "nosuch0", BeaconPort: -1, Swim: &zyre.SwimConfig{Driver: swim.Driver, Bind: ":0", Seeds: []string{"127.0.0.1:1"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	if at := n.SwimAddr(); at != "" {
		t.Errorf("listens at %s", at)
	}
	if err := n.Close(t.Context()); err != nil {
		t.Error(err)
	}
}

func ExampleDriver() {
	node, err := zyre.Start(context.Background(), zyre.Config{
		Interface: "lo", BeaconPort: -1, // so that the example discovers no other nodes
		Swim: &zyre.SwimConfig{Driver: swim.Driver, Bind: "127.0.0.1:0"},
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer node.Close(context.Background())
	fmt.Println(node.SwimAddr() != "", node.Stats().SwimMembers)
	// Output: true 1
}
