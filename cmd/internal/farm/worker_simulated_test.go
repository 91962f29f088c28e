package farm

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

// serve starts a Worker with at least one slot on a new host, and waits until it has been discovered.
func serve(lan *zyretest.LAN, cfg WorkerConfig) *Worker {
	cfg.Slots = max(cfg.Slots, 1)
	if cfg.Warn == nil {
		cfg.Warn = func(error) {}
	}
	w := check.Must(Serve(meshtest.AddHost(lan, "w").Mesh, cfg))
	time.Sleep(2 * time.Second)
	return w
}

// exchange makes a raw call, and returns its chunks and its failure code separated by bars.
// headers holds pairs of names and values.
func exchange(t *testing.T, from *meshtest.Host, name, body string, headers ...string) string {
	opts := []service.CallOption{service.NoWait()}
	for i := 0; i < len(headers); i += 2 {
		opts = append(opts, service.Line(headers[i], headers[i+1]))
	}
	var parts []string
	for chunk, err := range from.Mesh.Stream(t.Context(), name, []byte(body), opts...) {
		switch failure, isFailure := errors.AsType[*service.Failure](err); {
		case errors.Is(err, service.ErrBusy):
			parts = append(parts, "busy")
		case isFailure:
			parts = append(parts, fmt.Sprint(failure.Code))
		case err != nil:
			parts = append(parts, err.Error())
		default:
			parts = append(parts, string(chunk))
		}
	}
	return strings.Join(parts, "|")
}

func wantText(t *testing.T, got, want string) {
	t.Helper()
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// The names and numbers are spelled out, because callers of other releases depend on them.
func TestTheWireFormatOfJobs(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		defer serve(lan, WorkerConfig{Service: "test", Run: perform}).Close(t.Context())
		job := func(body string, headers ...string) string {
			return exchange(t, caller, "test.zyre-job", body, headers...)
		}
		wantText(t, job("sleep 2s", "x-job", "1"), "obegun\n|oended\n|"+`x{"exit":0,"ms":2000}`)
		wantText(t, job("fail", "x-job", "1"), "eoh no\n|"+`x{"exit":3,"ms":0}|500`)
		wantText(t, job("sleep 2s", "x-job", "1", "x-timeout", "1500"), "obegun\n|"+`x{"exit":-1,"ms":1500}|500`)
		wantText(t, job("env", "x-job", "7"), `o7 [ZYRE_JOB_NUMBER=7 ZYRE_JOB_SLOT=1]|x{"exit":0,"ms":0}`)
		wantText(t, job("fail"), "400")
		wantText(t, job("fail", "x-job", "0"), "400")
		wantText(t, job("fail", "x-job", "1", "x-run", "unknown"), "410")
		wantText(t, exchange(t, caller, "test", "env"), "0 []|")
		wantText(t, exchange(t, caller, "test.zyre-tree", ""), "404")
		if pong := exchange(t, caller, "test.$ping", ""); !strings.Contains(pong, `"metadata":{"zyre-jobs":"1","zyre-options":"1"}`) {
			t.Errorf("$ping: %s", pong)
		}
	})
}

func TestAFullWorkerRejectsCallsAfterASecond(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		w := serve(lan, WorkerConfig{Service: "test", Run: perform})
		go exchange(t, caller, "test.zyre-job", "sleep 10s", jobHeader, "1")
		time.Sleep(time.Second)
		for _, name := range []string{"test", "test.zyre-job"} {
			began := time.Now()
			wantText(t, exchange(t, caller, name, "", jobHeader, "2"), "busy")
			if took := time.Since(began); took.Round(100*time.Millisecond) != time.Second {
				t.Errorf("%s was rejected after %v", name, took)
			}
		}
		began := time.Now()
		if err := w.Close(t.Context()); err != nil || time.Since(began).Round(time.Second) != 7*time.Second {
			t.Errorf("Close returned %v after %v, want it to wait for the job", err, time.Since(began))
		}
		if w.takeSlot(t.Context()) {
			t.Error("a closed worker granted a slot")
		}
	})
}

func TestAServiceWithAnEndpointGetsPlainCalls(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		defer serve(lan, WorkerConfig{Service: "test.unit", Run: perform}).Close(t.Context())
		start(t.Context(), caller, Config{Service: "test.unit"}, 2, "env").want(t, "", map[string]int{"ok: 0 []": 2})
	})
}

func TestATreeBelongsToOneCallerAndRun(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		other := meshtest.AddHost(lan, "other")
		space := check.Must(tree.OpenWorkspace(t.Context(), t.TempDir(), spaceLimit))
		var last *Task
		w := serve(lan, WorkerConfig{Service: "test", Workspace: space, Run: func(ctx context.Context, task *Task) error {
			last = task
			return perform(ctx, task)
		}})
		defer w.Close(t.Context())
		job := func(from *meshtest.Host, runID string) string {
			return exchange(t, from, "test.zyre-job", "cat f", jobHeader, "1", runHeader, runID)
		}
		files := func(from *meshtest.Host, body string) string {
			return exchange(t, from, "test.zyre-files", body, runHeader, "a")
		}
		source := snapshot(t, "text")
		wantText(t, exchange(t, caller, "test.zyre-tree", "not a manifest"), "500")
		wantText(t, exchange(t, caller, "test.zyre-tree", string(source.Packed), originHeader, "%"), "500")

		opts := []service.CallOption{service.Line(runHeader, "a"), service.Line("x-origin", "h:%2Fapp")}
		next, release := iter.Pull2(caller.Mesh.Stream(t.Context(), "test.zyre-tree", source.Packed, opts...))
		defer release()
		wanted, _, _ := next()
		wantText(t, string(wanted), "w\x01")
		wantText(t, job(caller, "a"), "410") // The files have not arrived.
		var upload strings.Builder
		source.Send(&upload, wanted[1:])
		wantText(t, files(other, upload.String()), "410")
		wantText(t, files(caller, upload.String()), "")
		isReady, _, _ := next()
		wantText(t, string(isReady), "r")

		wantText(t, files(caller, "more"), "410")
		wantText(t, job(other, "a"), "410")
		wantText(t, job(caller, "b"), "410")
		wantText(t, job(caller, "a"), `otext|x{"exit":0,"ms":1000}`)
		wantText(t, last.Env[1], "ZYRE_BUILD_CACHE="+filepath.Join(last.Dir, "..", "..", "cache"))
		if !strings.Contains(last.Dir, "zyre-app-") {
			t.Errorf("the checkout %s is not named after its origin", last.Dir)
		}
		release()
		time.Sleep(time.Second)
		wantText(t, job(caller, "a"), "410")
	})
}
