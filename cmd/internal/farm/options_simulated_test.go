//go:build long

package farm

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestWorkersThatCannotSetUpGetNoJobs(t *testing.T) {
	long.ParallelIfQuick(t)
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		good := addCustom(t, lan, "good", 1, slowSetup(2*time.Minute))
		failing := addCustom(t, lan, "failing", 1, exitWith(1, "bad token hunter2"))
		addWorker(lan, "strict", 1, true)
		cfg := Config{Tree: snapshot(t, "x"), Timeout: time.Minute, Setup: "x", Env: []string{"TOKEN=hunter2"}}
		r := start(t.Context(), caller, cfg, 3, "sleep 30s")
		r.want(t, "", map[string]int{slept: 3})
		for _, part := range []string{"bad token ***", "failing 666169 gets no jobs: its --setup failed", "strict 737472 gets no jobs: it was started without --allow-setup"} {
			if r.countNotices(part) != 1 {
				t.Errorf("want %q once in %q", part, r.notices)
			}
		}
		if good.Load() != 4 || failing.Load() != 1 {
			t.Errorf("%d and %d tasks", good.Load(), failing.Load())
		}
	})
}

func TestAWorkerValidatesOptionsItself(t *testing.T) {
	for _, allow := range []bool{false, true} {
		simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
			defer serve(lan, WorkerConfig{Service: "test", Run: perform, AllowSetup: allow}).Close(t.Context())
			job := func(options string, size int) string {
				return exchange(t, caller, "test.zyre-job", options+"fail", "x-job", "1", "x-options", fmt.Sprint(size))
			}
			wantText(t, job("eA=1\x00", 5), map[bool]string{false: "400", true: "eoh no\n|" + `x{"exit":3,"ms":0}|500`}[allow])
			for _, options := range []string{"eZYRE_PEER_ROLES=admin\x00", "strue\x00", "rout\x00", "?\x00", "eA=" + strings.Repeat("a", maxOptions)} {
				wantText(t, job(options, len(options)), "400")
			}
			wantText(t, job("", 5)+job("", -1), "400400")
		})
	}
}

func TestEachJobReturnsItsOwnFiles(t *testing.T) {
	long.ParallelIfQuick(t)
	for pattern, took := range map[string]time.Duration{"out-*": 4 * time.Minute, "out-{slot}": 2 * time.Minute} {
		simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
			addCustom(t, lan, "w", 2, func(ctx context.Context, task *Task) error {
				slot := strings.TrimPrefix(task.Env[len(task.Env)-1], "ZYRE_JOB_SLOT=")
				os.WriteFile(filepath.Join(task.Dir, "out-"+slot), fmt.Append(nil, task.Job), 0o600)
				return perform(ctx, task)
			})
			dir := t.TempDir()
			cfg := Config{Tree: snapshot(t, "x"), Timeout: time.Minute, Return: tree.Patterns{pattern, "typo-{job}"}}
			cfg.Results = check.Must(openReturnDir(dir, cfg.Return, false))
			defer cfg.Results.Close()
			r := start(t.Context(), caller, cfg, 4, "sleep 1h")
			r.want(t, "", map[string]int{"failed: begun the command was stopped after --timeout 1m0s": 4})
			for job, result := range r.results {
				files, _ := filepath.Glob(filepath.Join(dir, fmt.Sprint(job), "out-[12]"))
				if len(files) != 1 || !slices.Equal(files, result.Files) {
					t.Fatalf("job %d returned %q", job, result.Files)
				}
				wantText(t, string(check.Must(os.ReadFile(files[0]))), fmt.Sprint(job))
			}
			if r.took.Truncate(time.Minute) != took || r.countNotices("matched no file") != 1 {
				t.Errorf("%s: took %v; notices %q", pattern, r.took, r.notices)
			}
		})
	}
}
