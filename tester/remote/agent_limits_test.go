package remote

import (
	"context"
	"errors"
	"log/slog"
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAWeakTokenServesLoopbackOnly(t *testing.T) {
	const strong = "0123456789abcdef"
	for _, c := range []struct{ token, iface, listen, want string }{
		{"", "", "", "lo"},
		{strong[1:], "wlan9", ":4000", "lo"},
		{"short" + strings.Repeat(" ", 20), "*", "", "lo"},
		{"", "::1", "[::1]:0", "::1"},
		{"", "lo", "0.0.0.0:4000", "refused"},
		{"", "lo", "[::]:4000-4010", "refused"},
		{strong, "wlan9", "0.0.0.0:4000", "wlan9"},
	} {
		cfg := AgentConfig{Token: c.token, Node: zyre.Config{Interface: c.iface, Listen: c.listen}, Logger: slog.New(slog.DiscardHandler)}
		got := "refused"
		if cfg.confine() == nil {
			got = cfg.Node.Interface
		}
		if got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	check.NoError(t, Serve(ctx, AgentConfig{Name: "lab", Node: zyre.Config{Interface: "wlan9", BeaconPort: -1}, Ready: func(n *zyre.Node) {
		if at := n.Endpoints(); len(at) != 1 || !strings.HasPrefix(at[0], "tcp://127.0.0.1:") {
			t.Errorf("the agent is at %q", at)
		}
		stop()
	}}))
}

// claimed returns a run of an agent whose controller is not there, and whose processes don't start.
func claimed(t *testing.T) *agentRun {
	cfg := agentConfig("lab", 0)
	cfg.Process = func(actor.Sink) (*actor.Process, error) { return nil, errors.ErrUnsupported }
	a := &agent{cfg: cfg, log: slog.New(slog.DiscardHandler), node: zyretest.Start(t, zyre.Config{})}
	run := newAgentRun(a, zre.ID{1}, "run")
	t.Cleanup(run.abandon)
	return run
}

func TestAnAgentRejectsSettingsOutsideAPlan(t *testing.T) {
	run, port := claimed(t), hosttest.FreePort(t)
	for _, s := range []actor.Spec{
		{BeaconPort: port, Peers: run.a.node.Endpoints()}, {BeaconPort: port, Listen: "127.0.0.1:0"}, {BeaconPort: port, Interface: "lo"}, {BeaconPort: -1},
	} {
		s.Name, s.ID = "a", zre.ID{2}.String()
		if _, err := run.do(actor.Ask{Do: actor.Start, Spec: &s}, false); err == nil || !strings.Contains(err.Error(), "only settings that a test plan can specify") {
			t.Errorf("%+v: %v", s, err)
		}
	}
	for _, do := range []string{actor.Say, actor.Waste, actor.Greetings} {
		if _, err := run.do(actor.Ask{Do: do}, false); err == nil || !strings.Contains(err.Error(), "don't support") {
			t.Errorf("%s: %v", do, err)
		}
	}
}

func TestAnAgentLimitsControllers(t *testing.T) {
	var log hosttest.Buffer
	a := claimed(t).a
	a.log, a.last = slog.New(slog.NewTextHandler(&log, nil)), map[zre.ID]uint64{}
	for i := range maxControllers {
		a.last[zre.ID{byte(i), byte(i >> 8)}] = 1
	}
	from := zre.ID{15: 1}
	frames, err := a.secret.seal(from, a.node.ID(), envelope{Kind: kindClaim, N: 1}, nil)
	check.NoError(t, err)
	a.handleEvent(&zyre.Event{Kind: zyre.Whisper, Peer: from, Frames: frames})
	if len(a.last) != maxControllers || !strings.Contains(log.String(), "reached its limit of controllers") {
		t.Errorf("%d controllers, and the log has %q", len(a.last), log.String())
	}
}

func TestAnAgentLimitsRequests(t *testing.T) {
	run := claimed(t)
	for _, inProgress := range []int32{maxRequests, maxRequests - 1} {
		run.requests.Store(inProgress)
		run.ask(envelope{}, actor.Ask{Do: actor.Start, Spec: &actor.Spec{Name: "a"}})
		zyretest.Wait(t, func() bool { return run.requests.Load() == inProgress }, "the request is still in progress")
		if taken := len(run.roster.nodes) > 0; taken != (inProgress < maxRequests) {
			t.Errorf("beside %d requests: taken is %v", inProgress, taken)
		}
	}
}

// The nodes have no ID, so they count toward the limits but do not start.
func TestAnAgentLimitsNodesAndProcesses(t *testing.T) {
	for ownProcess, most := range map[bool]int{false: MaxNodes, true: MaxProcesses} {
		run := claimed(t)
		for i := range most + 2 {
			name := i % (most + 1) // the last one is the first one again
			_, err := run.do(actor.Ask{Do: actor.Start, Spec: &actor.Spec{Name: strconv.Itoa(name)}}, ownProcess)
			if err == nil || strings.Contains(err.Error(), "use more agents") != (name == most) {
				t.Fatalf("node %d, with a process %v: %v", i, ownProcess, err)
			}
		}
	}
}
