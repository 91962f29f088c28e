package report

import (
	"io"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/farm"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestAWorkerIsSuspectedOnlyIfJobsPassElsewhere(t *testing.T) {
	on := func(worker string, v farm.Verdict, retried ...*farm.Result) *farm.Result {
		peer := zyre.Peer{ID: zyre.ID{worker[0]}, Name: worker}
		return &farm.Result{Job: &farm.Job{Number: 1}, Verdict: v, Worker: peer, Retried: retried}
	}
	failed := on("a", farm.Failed)
	passed := on("b", farm.OK)
	for name, c := range map[string]struct {
		results     []*farm.Result
		isSuspected bool
	}{
		"another worker passes": {[]*farm.Result{failed, failed, failed, passed}, true},
		"a retry passes":        {[]*farm.Result{failed, failed, on("b", farm.OK, failed)}, true},
		"nothing passes":        {[]*farm.Result{failed, failed, failed, on("b", farm.Failed)}, false},
		"too few failures":      {[]*farm.Result{failed, failed, passed}, false},
		"both workers pass":     {[]*farm.Result{failed, failed, failed, passed, on("a", farm.OK)}, false},
	} {
		t.Run(name, func(t *testing.T) {
			var stderr strings.Builder
			r, err := Open(Config{Stderr: &stderr})
			must(t, err)
			defer r.Close()
			must(t, r.Begin(console.NewPrinter(io.Discard, false), ""))
			for _, result := range c.results {
				must(t, r.Finished(result))
			}
			err = r.End(nil)
			isSuspected := strings.Contains(stderr.String(), "jobs on a 610000 failed, while jobs passed on other workers")
			if err == nil || isSuspected != c.isSuspected {
				t.Errorf("error: %v; stderr: %s", err, &stderr)
			}
		})
	}
}
