package farm

import (
	"io"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestAWorkerIsSuspectedOnlyIfJobsPassElsewhere(t *testing.T) {
	on := func(worker string, v Verdict, retried ...*Result) *Result {
		peer := zyre.Peer{ID: zyre.ID{worker[0]}, Name: worker}
		return &Result{Job: &Job{Number: 1}, Verdict: v, Worker: peer, Retried: retried}
	}
	failed := on("a", Failed)
	passed := on("b", OK)
	for name, c := range map[string]struct {
		results     []*Result
		isSuspected bool
	}{
		"another worker passes": {[]*Result{failed, failed, failed, passed}, true},
		"a retry passes":        {[]*Result{failed, failed, on("b", OK, failed)}, true},
		"nothing passes":        {[]*Result{failed, failed, failed, on("b", Failed)}, false},
		"too few failures":      {[]*Result{failed, failed, passed}, false},
		"both workers pass":     {[]*Result{failed, failed, failed, passed, on("a", OK)}, false},
	} {
		t.Run(name, func(t *testing.T) {
			var stderr strings.Builder
			r, err := openReport(reportConfig{Stderr: &stderr})
			check.NoError(t, err)
			defer r.Close()
			check.NoError(t, r.Begin(console.NewPrinter(io.Discard, false), ""))
			for _, result := range c.results {
				check.NoError(t, r.Finished(result))
			}
			err = r.End(nil)
			isSuspected := strings.Contains(stderr.String(), "jobs on a 610000 failed, while jobs passed on other workers")
			if err == nil || isSuspected != c.isSuspected {
				t.Errorf("error: %v; stderr: %s", err, &stderr)
			}
		})
	}
}
