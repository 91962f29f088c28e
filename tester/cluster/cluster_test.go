package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/netlab"
)

// asHouse is an environment variable that makes the test binary run actor.Serve.
const asHouse = "ZYRE_CLUSTER_SERVE"

func TestMain(m *testing.M) {
	if os.Getenv(asHouse) != "" {
		if err := actor.Serve(os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	long.Overlap()
	hosttest.Main(m)
}

// three returns a configuration of three hosts that run this test binary.
func three(t *testing.T) Config {
	t.Helper()
	if err := netlab.Able(); err != nil {
		t.Skip(err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return Config{
		Hosts: MinHosts, Seed: 1, Program: []string{self}, Env: append(os.Environ(), asHouse+"=yes"), Stderr: os.Stderr,
		Violated: func(scenario, line string) { t.Errorf("%s: %s", scenario, line) },
	}
}

func TestShortScenarios(t *testing.T) {
	cfg := three(t)
	found, unknown := Find([]string{"wrong-interface", "crash", "polite-stop"})
	if len(unknown) > 0 {
		t.Fatal(unknown)
	}
	for _, sc := range found {
		t.Run(sc.Name, func(t *testing.T) {
			t.Parallel()
			out, err := Play(t.Context(), sc, cfg)
			if errors.Is(out.Failed, errLateExit) { // The machine may be busy. The step chaos of CI checks the time.
				t.Log(out.Failed)
				out.Failed = nil
			}
			if err != nil || !out.OK() || len(out.Notes) == 0 || out.Figures.Delivered == 0 {
				t.Errorf("%v, %+v", err, out)
			}
		})
	}
}

// TestFailures checks that errors are reported, and that nothing is left behind.
func TestFailures(t *testing.T) {
	long.Only(t)
	cfg := three(t)
	cut := Scenario{Name: "cut", play: connected(func(ctx context.Context, s *testbed, _ time.Duration) error {
		if err := s.all[0].Cut(ctx, eth, netlab.Both); err != nil {
			return err
		}
		_, err := s.reachAll(ctx, 500*time.Millisecond, s.all...)
		return err
	})}
	out, err := Play(t.Context(), cut, cfg)
	if err != nil || out.OK() || !strings.Contains(out.Failed.Error(), "h1 got no answer from h2 to a whisper within 500ms") {
		t.Errorf("%v, %+v", err, out)
	}
	ctx, cancel := context.WithCancel(t.Context())
	interrupted := Scenario{Name: "interrupted", play: connected(func(ctx context.Context, _ *testbed, _ time.Duration) error {
		cancel()
		return clock.Sleep(ctx, time.Hour)
	})}
	if _, err := Play(ctx, interrupted, cfg); !errors.Is(err, context.Canceled) {
		t.Errorf("interrupted: %v", err)
	}
	cfg.Program = []string{"/nonexistent"}
	if out, err := Play(t.Context(), cut, cfg); err == nil && out.OK() {
		t.Error("a program that is not there plays")
	}
	cfg.Hosts = MinHosts - 1
	if _, err := Play(t.Context(), cut, cfg); err == nil {
		t.Error("two hosts are enough")
	}
}

func TestScenariosAreDescribed(t *testing.T) {
	seen := map[string]bool{}
	quick := time.Duration(0)
	for _, sc := range Scenarios() {
		if seen[sc.Name] || sc.Name == "" || sc.About == "" || sc.Takes <= 0 || sc.play == nil {
			t.Errorf("%+v", sc)
		}
		seen[sc.Name] = true
		if sc.Quick {
			quick += sc.Takes
		}
	}
	if four := quick / 4; four > 70*time.Second {
		t.Errorf("the quick ones take %v, four at a time", four)
	}
	if _, unknown := Find([]string{"crash", "flood"}); len(unknown) != 1 || unknown[0] != "flood" {
		t.Errorf("unknown: %v", unknown)
	}
}

func TestEndpointsInASubnet(t *testing.T) {
	subnet := netip.MustParsePrefix("10.2.0.2/24")
	for endpoint, ok := range map[string]bool{
		"tcp://10.2.0.1:5000": true, "tcp://10.1.0.1:5000": false, "tcp://host:5000": false, "10.2.0.1:5000": false,
	} {
		if err := within(endpoint, subnet); (err == nil) != ok {
			t.Errorf("%s: %v", endpoint, err)
		}
	}
}

func TestInterfaceVariablesAreRemoved(t *testing.T) {
	got := withoutInterfaces([]string{"A=1", "ZYRE_INTERFACE=lo", "ZSYS_INTERFACE=x", "B=2"})
	if strings.Join(got, " ") != "A=1 B=2" {
		t.Errorf("%q", got)
	}
}
