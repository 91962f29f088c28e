package farm

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// perform is the command of all workers. The first word of a job says what it does.
func perform(ctx context.Context, t *Task) error {
	verb, rest, _ := strings.Cut(string(t.Body), " ")
	switch verb {
	case "sleep":
		fmt.Fprintln(t.Stdout, "begun")
		d, _ := time.ParseDuration(rest)
		if clock.Sleep(ctx, d) != nil {
			return context.Cause(ctx)
		}
		fmt.Fprintln(t.Stdout, "ended")
	case "fail":
		fmt.Fprintln(t.Stderr, "oh no")
		return &execute.FailedError{Code: 3}
	case "env":
		fmt.Fprint(t.Stdout, t.Job, t.Env)
	case "cat":
		time.Sleep(time.Second)
		text, err := os.ReadFile(filepath.Join(t.Dir, rest))
		t.Stdout.Write(text[:min(len(text), 100)])
		return err
	case "grow":
		os.WriteFile(filepath.Join(t.Dir, "large"), make([]byte, 2*spaceLimit), 0o644)
		<-ctx.Done()
		return context.Cause(ctx)
	}
	return nil
}

const spaceLimit = 1 << 20

// addWorker adds a host that serves "test". It keeps its ID across restarts.
func addWorker(lan *zyretest.LAN, name string, slots int, hasSpace bool) *zyretest.Host {
	return addConfigured(lan, name, func(ctx context.Context, dir string) WorkerConfig {
		wc := WorkerConfig{Slots: slots, Run: perform}
		if hasSpace {
			wc.Workspace = check.Must(tree.OpenWorkspace(ctx, dir, spaceLimit))
		}
		return wc
	})
}

func addConfigured(lan *zyretest.LAN, name string, configure func(ctx context.Context, dir string) WorkerConfig) *zyretest.Host {
	return lan.Host(name, func(ctx context.Context, dir string) error {
		cfg := zyre.Config{Name: name, Discard: true}
		copy(cfg.ID[:], name)
		node := check.Must(zyre.Start(ctx, cfg))
		last := context.WithoutCancel(ctx)
		defer node.Close(last)
		m := check.Must(service.Attach(node, service.Options{Patient: true}))
		defer m.Close(last)
		wc := configure(ctx, dir)
		wc.Service = "test"
		wc.Warn = func(error) {}
		w := check.Must(Serve(m, wc))
		<-ctx.Done()
		return w.Close(last)
	})
}

// A run is an Observer that records everything.
type run struct {
	done     sync.WaitGroup
	err      error
	took     time.Duration
	lines    []string // one for each result: verdict, output and reason
	byName   map[string]int
	numbers  []int
	notices  []string
	results  map[int]Result // by job number, without their output
	statuses []Status
	began    time.Time
	live     []string // for each call of Output: the minute, the job or hook, the stream and the text

	skip        string // the input that IsDone reports as done
	finishedErr error  // returned by Finished
	outputErr   error  // returned by Output
}

func (r *run) IsDone(job *Job) (bool, error) { return job.Input == r.skip, nil }
func (r *run) Notice(text string)            { r.notices = append(r.notices, text) }
func (r *run) Progress(s Status)             { r.statuses = append(r.statuses, s) }

func (r *run) Output(lines *Lines) error {
	label := string(lines.Phase)
	if lines.Job != nil {
		label = fmt.Sprint(lines.Job.Number)
	}
	r.live = append(r.live, fmt.Sprintf("%v %s %c %q", time.Since(r.began).Round(time.Minute), label, lines.Stream, lines.Text))
	return r.outputErr
}

func (r *run) Finished(result *Result) error {
	stdout, _ := result.Output.Excerpt(Stdout, 1000)
	stderr, _ := result.Output.Excerpt(Stderr, 1000)
	r.lines = append(r.lines, strings.Join(strings.Fields(fmt.Sprintf("%s: %s %s %s", result.Verdict, stdout, stderr, result.Reason)), " "))
	if r.results == nil {
		r.results = map[int]Result{}
		r.byName = map[string]int{}
	}
	r.results[result.Number] = *result
	r.byName[result.Worker.Name]++
	r.numbers = append(r.numbers, result.Number)
	return r.finishedErr
}

// start runs a job n times in the background.
func start(ctx context.Context, caller *meshtest.Host, cfg Config, n int, job string) *run {
	return new(run).start(ctx, caller, cfg, strings.NewReader(strings.Repeat(job+"\n", n)))
}

func (r *run) start(ctx context.Context, caller *meshtest.Host, cfg Config, input io.Reader) *run {
	m := caller.Mesh
	cfg.Service = cmp.Or(cfg.Service, "test")
	cfg.Wait = cmp.Or(cfg.Wait, 3*time.Second)
	if cfg.Discover == nil {
		cfg.Discover = func(context.Context) error { return nil }
	}
	cfg.Peers = func() []zyre.Peer { return m.Node().PeersByGroup("@test") }
	r.done.Go(func() {
		r.began = time.Now()
		r.err = Run(ctx, m, cfg, input, r)
		r.took = time.Since(r.began)
	})
	return r
}

// want waits for the run, and compares how often each result has come.
func (r *run) want(t *testing.T, wantErr string, want map[string]int) {
	t.Helper()
	r.done.Wait()
	got := map[string]int{}
	for _, line := range r.lines {
		got[line]++
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("got  %v\nwant %v\nnotices: %q", got, want, r.notices)
	}
	if (r.err == nil) != (wantErr == "") || !strings.Contains(fmt.Sprint(r.err), wantErr) {
		t.Errorf("the run has ended with %v, want %q", r.err, wantErr)
	}
	if len(slices.Compact(slices.Sorted(slices.Values(r.numbers)))) != len(r.numbers) {
		t.Errorf("a job has two results: %v", r.numbers)
	}
}

func (r *run) wantWithin(t *testing.T, limit time.Duration) {
	t.Helper()
	if r.took > limit {
		t.Errorf("the run has taken %v, want at most %v; jobs by worker: %v", r.took, limit, r.byName)
	}
}

func (r *run) countNotices(part string) (n int) {
	for _, text := range r.notices {
		if strings.Contains(text, part) {
			n++
		}
	}
	return n
}

// snapshot returns a tree of one file, called f.
func snapshot(t *testing.T, text string) *tree.Snapshot {
	dir := t.TempDir()
	os.WriteFile(filepath.Join(dir, "f"), []byte(text), 0o644)
	s := check.Must(tree.Take(t.Context(), dir, tree.Filter{}))
	t.Cleanup(func() { s.Close() })
	return s
}

// simulate gives a test a caller.
func simulate(t *testing.T, test func(*testing.T, *zyretest.LAN, *meshtest.Host)) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) { test(t, lan, meshtest.AddHost(lan, "caller")) })
}

func (r *run) wantNotice(t *testing.T, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if r.countNotices(part) != 1 {
			t.Errorf("want %q once in %q", part, r.notices)
		}
	}
}
