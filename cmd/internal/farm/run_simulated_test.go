package farm

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestResultsDescribeTheirJobs(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addWorker(lan, "w", 1, false)
		r := &run{skip: "skipped"}
		input := "sleep 2s\nskipped\nfail\n" + strings.Repeat("x", console.MaxLine+1)
		r.start(t.Context(), caller, Config{}, strings.NewReader(input)).want(t, "", map[string]int{
			slept: 1, "failed: oh no the command ended with exit code 3": 1, "failed: " + errLongLine.Error(): 1,
		})
		for number, exit := range map[int]int{1: 0, 3: 3, 4: -1} {
			if got := r.results[number]; got.Exit != exit || got.Began.IsZero() {
				t.Errorf("job %d: exit code %d, began %v", number, got.Exit, got.Began)
			}
		}
		if took := r.results[1].Took; took != 2*time.Second {
			t.Errorf("took %v, want the worker's measurement", took)
		}
		if !slices.Contains(r.statuses, Status{Read: 4, InputDone: true, Running: 1, Workers: 1}) || r.statuses[len(r.statuses)-1].Running != 0 {
			t.Errorf("progress: %v", slices.Compact(r.statuses))
		}
	})
}

func TestErrorsThatAbortARun(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addWorker(lan, "w", 2, false)
		broken := errors.New("broken")
		undiscovered := Config{Discover: func(context.Context) error { return broken }}
		start(t.Context(), caller, undiscovered, 0, "").want(t, "", nil)
		start(t.Context(), caller, undiscovered, 1, "x").want(t, "broken", nil)

		input := io.MultiReader(strings.NewReader("sleep 1s\n"), iotest.ErrReader(broken))
		new(run).start(t.Context(), caller, Config{}, input).want(t, "standard input: broken", map[string]int{slept: 1})

		r := &run{finishedErr: broken}
		r.start(t.Context(), caller, Config{}, strings.NewReader("sleep 1s\nsleep 1h\nsleep 1h\nsleep 1h\n"))
		// The third job starts while the first is settling.
		r.want(t, "broken", map[string]int{slept: 1, "stopped: begun it was still running when the run ended": 2})

		ctx, cancel := context.WithCancel(t.Context())
		interrupted := Config{Discover: func(ctx context.Context) error {
			cancel()
			return ctx.Err()
		}}
		start(ctx, caller, interrupted, 1, "x").want(t, ErrInterrupted.Error(), nil)
	})
}

func TestAPlainCallTimesOutAsAFailure(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		check.Must(meshtest.AddHost(lan, "plain").Mesh.Serve("test", func(ctx context.Context, _ *service.Request) ([]byte, error) {
			<-ctx.Done()
			return nil, ctx.Err()
		}))
		r := start(t.Context(), caller, Config{Timeout: 5 * time.Second}, 1, "x")
		r.want(t, "", map[string]int{"failed: the command was stopped after --timeout 5s": 1})
		if got := r.results[1]; got.Exit != noExit || got.Took != 5*time.Second {
			t.Errorf("exit code %d after %v", got.Exit, got.Took)
		}
	})
}

// addMock adds a node that advertises a workspace, and handles trees as given.
func addMock(lan *zyretest.LAN, handleTree service.Handler) *service.Mesh {
	m := meshtest.AddHost(lan, "mock").Mesh
	succeed := func(context.Context, *service.Request) ([]byte, error) { return nil, nil }
	check.Must(m.Serve("test", succeed, service.Metadata(map[string]string{slotsKey: "1", workspaceKey: "1", optionsKey: "1", orderKey: "1", teardownKey: "1"})))
	check.Must(m.Serve("test"+jobEndpoint, succeed))
	check.Must(m.Serve("test"+treeEndpoint, handleTree))
	return m
}

func TestAFailedPreparationIsRetried(t *testing.T) {
	for name, c := range map[string]struct {
		failures []error
		delay    time.Duration
		notices  []string
	}{
		"starting":      {[]error{service.Fail(404, "")}, time.Second, nil},
		"shutting down": {[]error{service.Fail(404, ""), service.Fail(404, "")}, 31 * time.Second, []string{"it is shutting down"}},
		"released":      {[]error{nil}, 30 * time.Second, []string{"it is shutting down"}},
		"failed":        {[]error{service.Fail(500, "disk full")}, 30 * time.Second, []string{"gets no jobs: disk full"}},
		"full":          {[]error{service.ErrBusy, service.ErrBusy}, 2 * time.Second, []string{"its workspace may be full"}},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
				calls := 0
				addMock(lan, func(ctx context.Context, r *service.Request) ([]byte, error) {
					if calls++; calls <= len(c.failures) {
						return nil, c.failures[calls-1]
					}
					r.Send(ctx, []byte{readyMark})
					<-ctx.Done()
					return nil, nil
				})
				time.Sleep(2 * time.Second)
				r := start(t.Context(), caller, Config{Tree: snapshot(t, "x"), Wait: time.Hour}, 1, "x")
				r.want(t, "", map[string]int{"ok:": 1})
				if r.took.Truncate(time.Second) != c.delay || !slices.EqualFunc(r.notices, c.notices, strings.Contains) {
					t.Errorf("took %v, want %v; notices %q", r.took, c.delay, r.notices)
				}
			})
		})
	}
}

func TestTheReasonForAFailedUpload(t *testing.T) {
	for code, want := range map[int]string{codeNoRun: "from the tree call", codeFailed: "from the upload"} {
		simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
			m := addMock(lan, func(ctx context.Context, r *service.Request) ([]byte, error) {
				r.Send(ctx, []byte{wantedMark, 1})
				time.Sleep(2 * time.Second)
				return nil, errors.New("from the tree call")
			})
			check.Must(m.Serve("test"+filesEndpoint, func(context.Context, *service.Request) ([]byte, error) {
				time.Sleep(time.Second)
				return nil, service.Fail(code, "from the upload")
			}))
			r := start(t.Context(), caller, Config{Tree: snapshot(t, "x")}, 1, "x")
			r.want(t, want, nil)
			isSending := func(s Status) bool { return s.Sending == 1 }
			if !slices.ContainsFunc(r.statuses, isSending) || isSending(r.statuses[len(r.statuses)-1]) {
				t.Errorf("progress: %v", slices.Compact(r.statuses))
			}
		})
	}
}

func TestAnUnresponsiveWorkerGetsNoJobs(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addWorker(lan, "healthy", 2, false)
		silent := addWorker(lan, "silent", 2, false)
		input, lines := io.Pipe()
		r := new(run).start(t.Context(), caller, Config{}, input)
		io.WriteString(lines, "sleep 1s\n")
		time.Sleep(5 * time.Second)
		silent.PowerOff()
		time.Sleep(15 * time.Second)
		io.WriteString(lines, "sleep 1s\nsleep 1s\n")
		lines.Close()
		r.want(t, "", map[string]int{slept: 3})
	})
}

func TestAClosingWorkerReleasesItsCheckouts(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		w := addWorker(lan, "w", 1, true)
		input, lines := io.Pipe()
		r := new(run).start(t.Context(), caller, Config{Tree: snapshot(t, "x")}, input)
		io.WriteString(lines, "cat f\n")
		time.Sleep(5 * time.Second)
		began := time.Now()
		if w.Stop(); time.Since(began) > 2*time.Second {
			t.Errorf("an idle run delayed the shutdown by %v", time.Since(began))
		}
		lines.Close()
		r.want(t, "", map[string]int{"ok: x": 1})
	})
}

func TestANodeThatDoesNotAnswerPingGetsNoTree(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		w := addWorker(lan, "w", 1, true)
		time.Sleep(2 * time.Second)
		w.PowerOff()
		start(t.Context(), caller, Config{Tree: snapshot(t, "x")}, 1, "x").want(t, errPingTimeout.Error(), nil)
	})
}
