package fleet

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/pathmtu"
	"github.com/zyremesh/go-zyre/cmd/internal/publish"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

const fleetRules = "gateway serve zyre-inventory\nowner publish *\nann publish cfg\n"

// fleet is a simulated mesh with a roster.
type fleet struct {
	*meshtest.Roster
	t     *testing.T
	lan   *zyretest.LAN
	hosts int
}

// fleetHost is a host of a fleet. Its fields describe the latest run of its program.
type fleetHost struct {
	*zyretest.Host
	mesh atomic.Pointer[service.Mesh]
	dir  atomic.Pointer[string]
}

type program func(ctx context.Context, m *service.Mesh, dir string) error

// simulateFleet runs a test in virtual time. It cannot run in parallel with others, because that time would
// pass while a publisher waits for the lock of their common ledger.
func simulateFleet(t *testing.T, rules string, test func(t *testing.T, f *fleet)) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		members := meshtest.NewRoster(t, rules, "gw1 gateway", "gw2 gateway", "lamp", "door", "ann")
		test(t, &fleet{Roster: members, t: t, lan: lan})
	})
}

// start runs a program on a new host, and gives it time to connect.
func (f *fleet) start(cfg zyre.Config, main program) *fleetHost {
	cfg.Discard = true
	h := new(fleetHost)
	f.hosts++
	h.Host = f.lan.Host(fmt.Sprint("host", f.hosts), func(ctx context.Context, dir string) error {
		node, err := zyre.Start(context.WithoutCancel(ctx), cfg)
		if err != nil {
			return err
		}
		defer node.Shutdown(context.Background())
		m, err := service.Of(node)
		if err != nil {
			return err
		}
		h.mesh.Store(m)
		h.dir.Store(&dir)
		return main(ctx, m, dir)
	})
	time.Sleep(3 * time.Second)
	return h
}

// run runs a program until it returns.
func (f *fleet) run(cfg zyre.Config, main program) error {
	done := make(chan error, 1)
	h := f.start(cfg, func(ctx context.Context, m *service.Mesh, dir string) error {
		done <- main(ctx, m, dir)
		return nil
	})
	defer h.Stop()
	return <-done
}

func record(ctx context.Context, m *service.Mesh, dir string) error {
	return runRecorder(ctx, m, filepath.Join(dir, "fleet"), "", console.NewPrinter(io.Discard, false))
}

func (f *fleet) recorder(name string) *fleetHost { return f.start(f.Config(name), record) }

func (h *fleetHost) record() string {
	return string(check.Must(os.ReadFile(filepath.Join(*h.dir.Load(), "fleet"))))
}

func (f *fleet) deviceConfig(name string) zyre.Config {
	cfg := f.Config(name)
	cfg.Leaf = true
	cfg.Headers = map[string]string{rollout.Header: rollout.Runs}
	cfg.Groups = []string{rollout.OrdersGroup, rollout.SnapshotsGroup, rollout.ReinstallGroup, rollout.FailuresGroup}
	return cfg
}

// install is a receiver whose command fails for a version with the label "bad".
func install(from ...string) program {
	return func(ctx context.Context, m *service.Mesh, dir string) error {
		r := transfer.Receiver{Dir: dir, VersionFile: filepath.Join(dir, ".version"), Command: &rollout.Command{Args: []string{"install"}, Inbox: dir, Stdout: io.Discard, Stderr: io.Discard}}
		r.Command.Execute = func(_ context.Context, c *execute.Command) error {
			if slices.Contains(c.Env, "ZYRE_FILE_LABEL=bad") {
				return errors.New("locked")
			}
			return nil
		}
		r.Drain.Prepare(ctx, io.Discard)
		return r.Run(ctx, m, content.Options{Inbox: dir, From: from}, transfer.NewPrinter(console.NewPrinter(io.Discard, false), io.Discard))
	}
}

func (f *fleet) device(name string) *fleetHost { return f.start(f.deviceConfig(name), install()) }

// publish publishes a version whose content is its label.
func (f *fleet) publish(name, label string) {
	f.t.Helper()
	cfg := f.Config(meshtest.Owner)
	cfg.Headers = map[string]string{rollout.Header: rollout.AsksCommands}
	cfg.Groups = []string{rollout.NumbersGroup}
	err := f.run(cfg, func(ctx context.Context, m *service.Mesh, dir string) error {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(label), 0o666); err != nil {
			return err
		}
		job, err := publish.NewJob([]string{path}, publish.Options{Label: label, HasLabel: true, Wait: 3 * time.Second, Stderr: io.Discard})
		if err != nil {
			return err
		}
		mtu := pathmtu.Start(m.Node(), func(*pathmtu.Hole) {})
		defer mtu.Stop()
		return job.Run(ctx, m, mtu, transfer.NewPrinter(console.NewPrinter(io.Discard, false), io.Discard))
	})
	if (err != nil) != (label == "bad") {
		f.t.Fatalf("publish %s: %v", label, err)
	}
}

// list returns the output of "zyre inventory --all".
func (f *fleet) list(cfg zyre.Config, asJSON bool) (string, error) {
	var b strings.Builder
	err := f.run(cfg, func(ctx context.Context, m *service.Mesh, _ string) error {
		return runInventory(ctx, m, inventoryOptions{wait: 2 * time.Second, all: true}, console.NewPrinter(&b, asJSON), io.Discard)
	})
	return b.String(), err
}

// show returns what a member is told about a device.
func (f *fleet) show(cfg zyre.Config, name string) (d device) {
	f.t.Helper()
	text, _ := f.list(cfg, true)
	for line := range strings.Lines(text) {
		if strings.Contains(line, `"device":"`+name+`"`) {
			if err := json.Unmarshal([]byte(line), &d); err != nil {
				f.t.Fatal(err)
			}
			return d
		}
	}
	f.t.Fatalf("%s is missing in:\n%s", name, text)
	return d
}

// wantFiles checks the files that a member is shown for a device, in the form NAME=LABEL:RESULT.
func (f *fleet) wantFiles(caller, name, want string) device {
	f.t.Helper()
	d := f.show(f.Config(caller), name)
	var got []string
	for _, file := range d.Files {
		got = append(got, fmt.Sprintf("%s=%s:%s", file.File, file.Label, file.Result))
	}
	if strings.Join(got, " ") != want {
		f.t.Errorf("%s sees %q on %s, want %q: %+v", caller, got, name, want, d)
	}
	return d
}

// wantSeen checks that a device was last seen at most slack before a time, and not after it.
func wantSeen(t *testing.T, d device, at time.Time, slack time.Duration) {
	t.Helper()
	if d.LastSeen.After(at) || d.LastSeen.Before(at.Add(-slack)) {
		t.Errorf("%s was last seen at %v, want at most %v before %v", d.Device, d.LastSeen, slack, at.UTC())
	}
}

// fakeReceiver answers every query with the result of a function, and counts the queries.
func fakeReceiver(calls *atomic.Int64, answer func(n int64) string) program {
	return func(ctx context.Context, m *service.Mesh, _ string) error {
		_, err := m.Serve(access.ResultsService, func(context.Context, *service.Request) ([]byte, error) {
			return []byte(answer(calls.Add(1))), nil
		})
		<-ctx.Done()
		return err
	}
}
