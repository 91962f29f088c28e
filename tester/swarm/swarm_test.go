package swarm

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/tester/trace"
)

// asHouse is an environment variable that makes the test binary run actor.Serve.
const asHouse = "ZYRE_SWARM_SERVE"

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

// short returns a swarm of six nodes that ends within seconds.
func short(t *testing.T) Config {
	t.Helper()
	c, err := net.ListenPacket("udp4", ":0")
	check.NoError(t, err)
	defer func() { _ = c.Close() }()
	return Config{
		Nodes: 6, Duration: 4 * time.Second, Seed: 3, Port: c.LocalAddr().(*net.UDPAddr).Port,
		Settle: 10 * time.Second, Violated: func(line string) { t.Error(line) },
	}
}

func inProcess(sink actor.Sink) (*actor.Process, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	cmd := exec.Command(self)
	cmd.Env = append(os.Environ(), asHouse+"=yes")
	cmd.Stderr = os.Stderr
	return actor.StartProcess(cmd, sink)
}

func TestSwarmInThisProcess(t *testing.T) {
	long.Only(t)
	t.Parallel()
	out, err := Run(t.Context(), short(t))
	check.NoError(t, err)
	f := out.Figures
	// A start at a port that another program has taken counts as a crash, but no peer detects it.
	if out.Processes != 1 || f.Starts < 7 || f.Detection.Count != 0 || f.Sent() == 0 || f.Delivered == 0 || f.Discovery.Count < 30 || f.Changes == 0 {
		t.Errorf("%d processes, %+v", out.Processes, f)
	}
}

func TestSwarmWithProcesses(t *testing.T) {
	long.Only(t)
	t.Parallel()
	cfg := short(t)
	cfg.Process = inProcess
	cfg.Files = spareFiles + 3*(2*(cfg.Nodes-1)+sparePerNode) // enough for three nodes in each process
	file := filepath.Join(t.TempDir(), "trace")
	w, err := trace.Create(file)
	check.NoError(t, err)
	cfg.Trace = w
	out, err := Run(t.Context(), cfg)
	check.NoError(t, err)
	check.NoError(t, w.Close())
	if out.Processes != 4 { // two with several nodes, one with one, and this one
		t.Errorf("%d processes", out.Processes)
	}
	counts := map[history.Kind]int{}
	check.NoError(t, trace.Each(file, func(r *history.Record) error {
		counts[r.Kind]++
		return nil
	}))
	f := out.Figures
	if counts[history.Up] != f.Starts || counts[history.Whisper]+counts[history.Shout] != f.Delivered || counts[history.Quiet] != 1 {
		t.Errorf("the trace has %v, the figures are %+v", counts, f)
	}
}

func TestSwarmThatIsInterrupted(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	cfg := short(t)
	cfg.Process = inProcess
	cfg.Duration = time.Hour
	if _, err := Run(ctx, cfg); err == nil {
		t.Error("no error")
	}
}

func TestInvalidSwarmsAreRejected(t *testing.T) {
	for _, cfg := range []Config{
		{Nodes: 1, Duration: time.Second},
		{Nodes: 2},
		{Nodes: 60, Duration: time.Second, Files: 1024},
	} {
		if _, err := Run(t.Context(), cfg); err == nil {
			t.Errorf("%+v runs", cfg)
		}
	}
}
