package swim_test

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/gossip/swim"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
)

// nobody returns an address that refuses connections.
func nobody(t *testing.T) string {
	t.Helper()
	c, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	return c.Addr().String()
}

// mute returns an address that accepts connections and sends nothing.
func mute(t *testing.T) string {
	t.Helper()
	c, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c.Addr().String()
}

// A missing name is reported and resolved again, because it may get an address later, and
// then another one.
func TestSeedNamesAreResolvedAgain(t *testing.T) {
	long.Only(t)
	names := hosttest.StartDNS(t)
	member := start(t, zyre.Config{}, zyre.SwimConfig{})
	_, port, err := net.SplitHostPort(member.SwimAddr())
	if err != nil {
		t.Fatal(err)
	}
	n := start(t, zyre.Config{}, zyre.SwimConfig{Seeds: []string{"seed.example:" + port}})
	check.Eventually(t, "told that there is no such host", func() bool {
		s := n.Diagnose().Swim.Seeds[0]
		return !s.Answered && strings.Contains(s.Error, "no such host") && !s.ErrorAt.IsZero()
	})
	if f := finding(n, "seed-unreachable"); f.Severity != zyre.Problem || !strings.Contains(f.Text, "seed.example:"+port) {
		t.Errorf("found %+v", f)
	}
	names.Set("seed.example.", netip.MustParseAddr("127.0.0.77")) // no member listens there
	check.Eventually(t, "refused", func() bool { return strings.Contains(n.Diagnose().Swim.Seeds[0].Error, "127.0.0.77") })
	names.Set("seed.example.", netip.MustParseAddr("127.0.0.1"))
	await(t, n, zyre.Enter, member.ID())
	check.Eventually(t, "well", func() bool { return n.Diagnose().Swim.Seeds[0].Answered })
	if f := finding(n, "seed-unreachable"); f.Code != "" {
		t.Errorf("found %+v", f)
	}
}

func finding(n *zyre.Node, code string) zyre.Finding {
	for _, f := range n.Diagnose().Findings {
		if f.Code == code {
			return f
		}
	}
	return zyre.Finding{}
}

// An unresponsive seed delays neither the others nor Close.
func TestUnresponsiveSeeds(t *testing.T) {
	names := hosttest.StartDNS(t)
	names.Mute()
	member := start(t, zyre.Config{}, zyre.SwimConfig{})
	began := time.Now()
	n := start(t, zyre.Config{}, zyre.SwimConfig{Seeds: []string{mute(t), "nowhere.example", nobody(t), member.SwimAddr()}})
	await(t, n, zyre.Enter, member.ID())
	if took := time.Since(began); took > 3*time.Second {
		t.Errorf("met after %v", took)
	}
	// The other seed may have met this node before its answer arrived.
	check.Eventually(t, "told of the one that refuses, and of the other", func() bool {
		r := n.Diagnose().Swim
		return r.Seeds[2].Error != "" && r.Members == 2
	})
	var awaited []string
	for _, p := range hooks.Of(n).Discovery(false).Pending {
		if p.Kind == hooks.PendingSeed && !p.HasRefused {
			awaited = append(awaited, p.Address)
		}
	}
	seeds := n.Diagnose().Swim.Seeds
	if !slices.Contains(awaited, seeds[0].Seed) || slices.Contains(awaited, seeds[2].Seed) {
		t.Errorf("a command would wait for the seeds %q, want the mute one but not the one that refuses", awaited)
	}
	if f := finding(n, "seed-unreachable"); f.Severity != zyre.Warning || !strings.Contains(f.Text, "2 members") {
		t.Errorf("found %+v", f)
	}
	began = time.Now()
	if err := n.Close(context.Background()); err != nil {
		t.Error(err)
	}
	if took := time.Since(began); took > 3*time.Second {
		t.Errorf("closed after %v", took)
	}
}

// Bad seeds are refused at the start.
func TestSeedErrors(t *testing.T) {
	for _, seed := range []string{"", "a:b:c", ":7946", "host:", "host:x", "host:0", "host:" + strconv.Itoa(1<<16), "[::1"} {
		n, err := zyre.Start(t.Context(), zyre.Config{
			Interface: "lo", BeaconPort: -1, Swim: &zyre.SwimConfig{Driver: swim.Driver, Bind: "127.0.0.1:0", Seeds: []string{"fine", seed}},
		})
		if err == nil {
			_ = n.Close(context.Background())
			t.Errorf("%q is accepted", seed)
		} else if !strings.Contains(err.Error(), "Seeds[1]") || !strings.Contains(err.Error(), strconv.Quote(seed)) {
			t.Errorf("%q: %v", seed, err)
		}
	}
}
