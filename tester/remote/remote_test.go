package remote

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/tester/plan"
	"github.com/zyremesh/go-zyre/tester/trace"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// These environment variables make the test binary run actor.Serve, or an agent of this
// name on the port in envPort.
const (
	asHouse = "ZYRE_REMOTE_SERVE"
	asAgent = "ZYRE_REMOTE_AGENT"
	envPort = "ZYRE_REMOTE_PORT"
)

const (
	team  = "test"
	token = "a token"
)

func TestMain(m *testing.M) {
	switch {
	case os.Getenv(asHouse) != "":
		if err := actor.Serve(os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	case os.Getenv(asAgent) != "":
		port, _ := net.LookupPort("udp", os.Getenv(envPort))
		if err := Serve(context.Background(), agentConfig(os.Getenv(asAgent), port)); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	default:
		long.Overlap()
		hosttest.Main(m)
	}
}

func control(port int) zyre.Config {
	return zyre.Config{Interface: "lo", BeaconPort: port, Interval: 200 * time.Millisecond}
}

func startHouse(sink actor.Sink) (*actor.Process, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	cmd := exec.Command(self)
	cmd.Env = append(os.Environ(), asAgent+"=", asHouse+"=yes")
	cmd.Stderr = os.Stderr
	return actor.StartProcess(cmd, sink)
}

func agentConfig(name string, port int) AgentConfig {
	return AgentConfig{Name: name, Team: team, Token: token, Node: control(port), Process: startHouse}
}

// startAgent runs an agent in this process until the test ends.
func startAgent(t *testing.T, cfg AgentConfig) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	ready := make(chan struct{})
	cfg.Ready = func(*zyre.Node) { close(ready) }
	var running sync.WaitGroup
	running.Go(func() {
		if err := Serve(ctx, cfg); err != nil {
			t.Error(err)
			close(ready)
		}
	})
	t.Cleanup(func() { cancel(); running.Wait() })
	<-ready
}

// fullPlan returns a plan with every kind of fault, on a mesh of its own.
func fullPlan(t *testing.T, text string) *plan.Plan {
	t.Helper()
	p, err := plan.Parse([]byte(fmt.Sprintf("mesh: {port: %d, interval: 200ms}\n", hosttest.FreePort(t)) + text))
	check.NoError(t, err)
	return p
}

func TestAPlanWithEverything(t *testing.T) {
	long.Only(t)
	t.Parallel()
	port := hosttest.FreePort(t)
	startAgent(t, agentConfig("lab1", port))
	startAgent(t, agentConfig("lab2", port))
	p := fullPlan(t, `
name: kitchen
agents: 2
duration: 4s
nodes:
  - {name: cook, count: 2, groups: [KITCHEN], contest: [HEAD], talk: {greet: true, answer: true, churn: 3, every: 20ms}}
  - {name: guest, count: 2, on: lab2, talk: {greet: true, every: 20ms}}
faults:
  - {at: 500ms, do: kill, nodes: "cook-1@*", pick: 1, for: 500ms}
  - {at: 1s, do: suspend, nodes: "cook-1@*", pick: 1, for: 700ms}
  - {at: 1s, do: stop, nodes: "guest-1@*", for: 500ms, as: new}
  - {at: 2s, do: pause, nodes: "cook-2@*", for: 500ms}
  - {at: 3s, do: stop, nodes: "guest-2@lab2"}
expect: {discovery: 10s, detection: 5s, delivered: 50}
`)
	file := filepath.Join(t.TempDir(), "trace")
	w, err := trace.Create(file)
	check.NoError(t, err)
	r, err := Run(t.Context(), Config{
		Plan: p, Team: team, Token: token, Node: control(port), Wait: 10 * time.Second, Trace: w,
		Violated: func(line string) { t.Error(line) }, Progress: func(line string) { t.Log(line) },
	})
	check.NoError(t, err)
	check.NoError(t, w.Close())
	var text bytes.Buffer
	check.NoError(t, r.Text(&text))
	if !r.OK() {
		t.Errorf("the run failed:\n%s", &text)
	}
	if len(r.Agents) != 2 {
		t.Fatalf("got %d agents, want 2:\n%s", len(r.Agents), &text)
	}
	if got := r.Agents[0].Name; got != "lab1" {
		t.Errorf("the first agent is %q, want lab1", got)
	}
	if got := r.Agents[0].Nodes; got != 2 {
		t.Errorf("the first agent ran %d nodes, want 2", got)
	}
	if got := r.Agents[1].Nodes; got != 4 {
		t.Errorf("the second agent ran %d nodes, want 4", got)
	}
	if got := len(r.Seconds); got < 4 {
		t.Errorf("the report covers %d seconds, want at least 4", got)
	}
	if got := r.Figures.Starts; got != 9 {
		t.Errorf("got %d starts, want 9", got)
	}
	if got := r.Figures.Crashes; got != 1 {
		t.Errorf("got %d crashes, want 1", got)
	}
	if got := r.Figures.Detection.Count; got < 3 {
		t.Errorf("got %d detection times, want at least 3", got)
	}
	if len(r.Faults) != 10 { // five faults, and their ends
		t.Errorf("%d faults: %v", len(r.Faults), r.Faults)
	}
	quiet := 0
	check.NoError(t, trace.Each(file, func(r *history.Record) error {
		if r.Kind == history.Quiet {
			quiet++
		}
		return nil
	}))
	if quiet != 1 {
		t.Errorf("the trace has %d moments of quiet", quiet)
	}
}

// TestAnAgentDies kills the process of an agent. The run continues, and the report says
// what is not known.
func TestAnAgentDies(t *testing.T) {
	long.Only(t)
	t.Parallel()
	port := hosttest.FreePort(t)
	startAgent(t, agentConfig("lab1", port))
	self, err := os.Executable()
	check.NoError(t, err)
	doomed := exec.Command(self)
	doomed.Env = append(os.Environ(), asAgent+"=doomed", fmt.Sprintf("%s=%d", envPort, port))
	doomed.Stderr = os.Stderr
	check.NoError(t, doomed.Start())
	t.Cleanup(func() { _ = doomed.Process.Kill(); _ = doomed.Wait() })
	p := fullPlan(t, `
agents: 2
duration: 3s
nodes: [{name: cook, count: 2, talk: {greet: true, every: 50ms}}]
faults: [{at: 2s, do: stop, nodes: "*@doomed", for: 100ms}]
`)
	r, err := Run(t.Context(), Config{
		Plan: p, Team: team, Token: token, Node: control(port), Wait: 10 * time.Second,
		Violated: func(line string) { t.Error(line) },
		Progress: func(line string) {
			if strings.Contains(line, "4 nodes on 2 agents") {
				_ = doomed.Process.Kill() // it is running
			}
		},
	})
	check.NoError(t, err)
	if r.OK() {
		t.Error("the run passed although an agent was lost")
	}
	if r.Count != 0 {
		t.Errorf("got %d violations, want none", r.Count)
	}
	if len(r.Agents) != 2 {
		t.Fatalf("got agents %+v, want 2", r.Agents)
	}
	if got := r.Agents[1].Lost; got != "" {
		t.Errorf("the surviving agent is reported as lost: %s", got)
	}
	const want = "lost (EXIT, reason refused) with 2 nodes"
	if got := r.Agents[0].Lost; !strings.Contains(got, want) {
		t.Errorf("the killed agent is reported as %q, want %q", got, want)
	}
}

func TestImpossibleRunsFail(t *testing.T) {
	long.Only(t)
	t.Parallel()
	port := hosttest.FreePort(t)
	var log hosttest.Buffer
	cfg := agentConfig("lab1", port)
	cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))
	startAgent(t, cfg)
	p := fullPlan(t, "duration: 1s\nagents: 2\nnodes: [{name: a, count: 2}]\n")
	attempt := func(ctx context.Context, change func(*Config)) error {
		cfg := Config{Plan: p, Team: team, Token: token, Node: control(port), Wait: 500 * time.Millisecond}
		change(&cfg)
		r, err := Run(ctx, cfg)
		if err == nil {
			t.Errorf("an impossible run returned no error: %+v", r)
		}
		if r.OK() {
			t.Errorf("an impossible run is reported as passed: %+v", r)
		}
		if r.Failed == "" {
			t.Errorf("the report gives no reason for the failure: %+v", r)
		}
		return err
	}
	if err := attempt(t.Context(), func(*Config) {}); !errors.Is(err, ErrNoAgents) {
		t.Errorf("too few agents: %v", err)
	}
	p.Agents = 1
	if err := attempt(t.Context(), func(c *Config) { c.Team = "other" }); !errors.Is(err, ErrNoAgents) {
		t.Errorf("another team: %v", err)
	}
	isRejected := func() bool { return strings.Contains(log.String(), "not signed with the team's token") }
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	go func() { // The agent never answers a wrong token.
		defer cancel()
		for ctx.Err() == nil && !isRejected() {
			_ = clock.Sleep(ctx, 10*time.Millisecond)
		}
	}()
	_ = attempt(ctx, func(c *Config) {
		c.Token = "guess"
		c.Wait = time.Minute
	})
	if !isRejected() {
		t.Errorf("the agent's log: %s", &log)
	}
	p.Nodes[0].On = "elsewhere"
	err := attempt(t.Context(), func(c *Config) { c.Wait = time.Minute })
	if err != nil && !strings.Contains(err.Error(), "matches none of the agents lab1") {
		t.Errorf("no nodes: %v", err)
	}
	if err := Serve(t.Context(), AgentConfig{Name: "a b"}); err == nil {
		t.Error("a name with a blank is fine")
	}
}

// TestAnAgentRejectsInvalidRequests checks that an agent does only what a plan can say, and only one
// run at a time.
func TestAnAgentRejectsInvalidRequests(t *testing.T) {
	t.Parallel()
	port := hosttest.FreePort(t)
	startAgent(t, agentConfig("lab1", port))
	var handles []*agentHandle
	for _, typed := range []string{token, " a  token"} {
		c := &controller{cfg: Config{Team: team, Token: typed}, found: map[zre.ID]*agentHandle{}, agentsChanged: make(chan struct{}, 1)}
		var err error
		c.node, err = zyre.Start(t.Context(), control(port))
		check.NoError(t, err)
		var listening sync.WaitGroup
		listening.Go(func() { c.listen(context.Background()) })
		t.Cleanup(func() { check.NoError(t, c.node.Close(context.Background())); listening.Wait() })
		<-c.agentsChanged
		handles = append(handles, c.team()[0])
	}
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	first, second := handles[0], handles[1]
	check.NoError(t, first.call(ctx, envelope{Kind: kindClaim}, nil, nil))
	switch err := second.call(ctx, envelope{Kind: kindClaim}, nil, nil); {
	case err == nil:
		t.Error("the agent accepted a second run")
	case !strings.Contains(err.Error(), "busy"):
		t.Errorf("the second run failed with %q, want it to report that the agent is busy", err)
	}
	for _, ask := range []actor.Ask{
		{Do: "exec"}, {Do: actor.Waste, Within: time.Second}, {Do: actor.Close, Name: "nobody"}, {Do: doKill, Name: "nobody"}, {Do: actor.Start},
	} {
		if err := first.ask(ctx, false, ask, nil); err == nil {
			t.Errorf("the agent does %+v", ask)
		}
	}
	// A message cannot be replayed.
	frames, err := first.secret.seal(first.node.ID(), first.id, envelope{Kind: kindRelease, Run: first.run, N: 1}, nil)
	check.NoError(t, err)
	check.NoError(t, first.node.Whisper(ctx, first.id, frames...))
	check.NoError(t, first.ask(ctx, false, actor.Ask{Do: doTime}, nil))
	check.NoError(t, first.call(ctx, envelope{Kind: kindRelease}, nil, nil))
}

func TestEnvelopes(t *testing.T) {
	s := signer{token: token, nonce: "n"}
	a, b := zre.ID{1}, zre.ID{2}
	frames, err := s.seal(a, b, envelope{Kind: kindAsk, Run: "r", N: 7, Ask: 3}, []byte("body"))
	check.NoError(t, err)
	e, body, err := s.open(a, b, frames)
	check.NoError(t, err)
	if e.Kind != kindAsk {
		t.Errorf("got kind %v, want %v", e.Kind, kindAsk)
	}
	if e.N != 7 {
		t.Errorf("got message number %d, want 7", e.N)
	}
	if e.Ask != 3 {
		t.Errorf("got request number %d, want 3", e.Ask)
	}
	if string(body) != "body" {
		t.Errorf("got body %q, want %q", body, "body")
	}
	forged := func(what string, s signer, from, to zre.ID, frames [][]byte) {
		if _, _, err := s.open(from, to, frames); !errors.Is(err, errForged) {
			t.Errorf("%s: %v", what, err)
		}
	}
	forged("another token", signer{token: "x", nonce: "n"}, a, b, frames)
	forged("another process of the agent", signer{token: token, nonce: "m"}, a, b, frames)
	forged("another sender", s, b, b, frames)
	forged("another receiver", s, a, a, frames)
	forged("another body", s, a, b, [][]byte{frames[0], []byte("bodx"), frames[2]})
	forged("a byte moved", s, a, b, [][]byte{append(bytes.Clone(frames[0]), 'b'), []byte("ody"), frames[2]})
	forged("too few frames", s, a, b, frames[:2])
}

func FuzzBatch(f *testing.F) {
	good := appendBatch(appendBatch(nil, 7, itemTime, timeBytes(5)), 8, itemEnd, nil)
	f.Add(good)
	f.Add(good[:len(good)-1])
	f.Fuzz(func(t *testing.T, b []byte) {
		var again []byte
		err := eachItem(b, func(source uint32, kind byte, body []byte) error {
			again = appendBatch(again, source, kind, body)
			return nil
		})
		if err == nil && !bytes.Equal(again, b) {
			t.Errorf("%x was read as %x", b, again)
		}
	})
}
