package farm

import (
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// resumeOne resumes a run of one job that tracks the results directory dir. Unless the job is
// skipped, it ends with result. resumeOne returns the run's standard error and its error.
func resumeOne(t *testing.T, log, dir string, result *Result) (string, error) {
	t.Helper()
	returned, err := openReturnDir(dir, nil, true)
	check.NoError(t, err)
	defer returned.Close()
	var stderr strings.Builder
	r, err := openReport(reportConfig{Service: "test", Log: log, Resume: true, Results: dir, Stderr: &stderr})
	check.NoError(t, err)
	defer r.Close()
	r.Track(returned)
	check.NoError(t, r.Begin(console.NewPrinter(io.Discard, false), ""))
	result.Job = &Job{Number: 1, Input: "a"}
	isDone, err := r.IsDone(result.Job)
	check.NoError(t, err)
	if !isDone {
		check.NoError(t, r.Finished(result))
	}
	r.Progress(Status{Read: 1, InputDone: true})
	err = r.End(nil)
	return stderr.String(), err
}

func TestResumeRejectsTheFilesOfAnotherRunThatFailed(t *testing.T) {
	log, dir := filepath.Join(t.TempDir(), "log"), t.TempDir()
	_, err := resumeOne(t, log, dir, &Result{Verdict: OK})
	check.NoError(t, err)
	if _, err := resumeOne(t, log+"2", dir, &Result{Verdict: Failed}); err == nil {
		t.Fatal("the other run has passed")
	}
	if stderr, err := resumeOne(t, log, dir, &Result{Verdict: OK}); err == nil || !strings.Contains(stderr, "no longer in") {
		t.Errorf("error: %v, stderr: %q", err, stderr)
	}
}

func TestResumeRejectsAFlakyJobWithoutItsFiles(t *testing.T) {
	log := filepath.Join(t.TempDir(), "log")
	_, err := resumeOne(t, log, t.TempDir(), &Result{Verdict: OK, IsFlaky: true})
	check.NoError(t, err)
	if stderr, err := resumeOne(t, log, t.TempDir(), &Result{Verdict: OK}); err == nil || !strings.Contains(stderr, "no longer in") {
		t.Errorf("error: %v, stderr: %q", err, stderr)
	}
}
