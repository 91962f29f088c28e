package farm

import (
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/junit"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
)

const (
	// maxListed limits the unsuccessful jobs, and the failed tests, that the summary lists.
	maxListed = 100
	// maxTitleInput limits the bytes of a job's input in its title line.
	maxTitleInput = 200
)

var errNoJobs = errors.New("no jobs: standard input has no lines, so nothing ran")

// reportConfig selects the outputs of a runReport.
type reportConfig struct {
	Service    string
	Raw        bool             // print only the output of the jobs
	Live       bool             // the output arrives through Output, so do not repeat it
	JUnit      string           // path; empty for none
	Reports    tree.Patterns    // the patterns of the jobs' own JUnit files
	Charsets   junit.Charsets   // decodes those files; may be nil
	Log        string           // path; empty for none
	Resume     bool             // skip the jobs that are already in Log
	Idempotent bool             // with Resume, skip only those that were ok
	AllowEmpty bool             // an input without jobs is not an error
	Secrets    secrets.Redactor // hidden in the JUnit file
	Results    string           // the directory of returned files; empty if they are not kept
	Palette    console.Palette
	Stderr     io.Writer
}

// A runReport is a Observer.
type runReport struct {
	cfg    reportConfig
	out    *console.Printer
	treeID string // identifies what the jobs run with; empty without --with, --setup and --env
	began  time.Time
	bar    bar
	log    *jobLog    // or nil
	junit  *junitFile // or nil

	returned *returnDir // nil unless jobs return files

	status   Status
	verdicts map[Verdict]int
	results  int      // their sum
	resumed  int      // results taken from the job log
	rerun    int      // results of jobs that ran again after an attempt in doubt
	listed   []string // a line for each job that was not ok

	flaky       int // results that were ok only after a retry
	listedFlaky []string
	files       int // returned files
	scores      scores
	tests       testSummary
}

// openReport checks that the output files are writable, so that a bad path fails before any job runs. It
// also reads the job log. The report must be closed.
func openReport(cfg reportConfig) (_ *runReport, err error) {
	r := &runReport{cfg: cfg, verdicts: map[Verdict]int{}, scores: scores{}, bar: newBar(cfg.Stderr)}
	if cfg.Log != "" {
		r.log, err = openLog(cfg.Log, cfg.Service, cfg.Resume, cfg.Stderr)
		if err != nil {
			return nil, fmt.Errorf("--joblog: %w", err)
		}
	}
	if cfg.JUnit != "" {
		r.junit, err = openJUnit(cfg.JUnit, cfg.Service)
		if err != nil {
			return nil, errors.Join(err, r.Close())
		}
	}
	return r, nil
}

// Close closes the files.
func (r *runReport) Close() (err error) {
	if r.junit != nil {
		err = r.junit.close()
	}
	if r.log != nil {
		err = errors.Join(err, r.log.close())
	}
	return err
}

// Begin starts the clock and the job log. treeID identifies the run's files and options, and may be empty.
func (r *runReport) Begin(out *console.Printer, treeID string) error {
	r.out = out
	r.treeID = treeID
	if r.returned != nil {
		r.returned.origin = fmt.Sprintf("\n%s %q", treeID, slices.Sorted(slices.Values(r.returned.patterns)))
	}
	r.began = time.Now()
	if r.log == nil {
		return nil
	}
	return r.log.begin(treeID)
}

// Track records finished jobs in dir as well as in the job log. A resumed run then rejects an earlier
// result whose returned files are missing.
func (r *runReport) Track(dir *returnDir) { r.returned = dir }

// Estimate returns the durations in the job log, or nil if there are none.
func (r *runReport) Estimate() Estimate {
	if r.log == nil || len(r.log.earlier) == 0 {
		return nil
	}
	return func(input string) (time.Duration, bool) {
		earlier := r.log.find(input)
		switch {
		case earlier == nil:
			return 0, false
		case earlier.isStale && r.cfg.Resume && !r.cfg.Idempotent: // It ends the run, so no other job should start first.
			return math.MaxInt64, true
		}
		return time.Duration(float64(earlier.seconds) * float64(time.Second)).Round(time.Millisecond), true
	}
}

// IsDone implements Observer.
func (r *runReport) IsDone(job *Job) (bool, error) {
	if r.log == nil || !r.cfg.Resume {
		return false, nil
	}
	earlier := r.log.claim(job.Input)
	if earlier == nil {
		return false, nil
	}
	if mustRetry := r.cfg.Idempotent && (earlier.verdict() != OK || earlier.isStale); mustRetry {
		return false, nil
	}
	if earlier.isStale {
		return false, console.Usagef("the result of job %d in %s is for other files (--with), or another --setup or --env: "+
			"omit --resume to run all jobs again, or add --idempotent", job.Number, r.cfg.Log)
	}
	if r.returned != nil && int(earlier.number) != job.Number {
		return false, fmt.Errorf("job %d was job %d in the earlier run, but returned files are stored by job number: run again without --resume",
			job.Number, earlier.number)
	}
	lacksFiles := r.returned != nil && !r.returned.HasPassed(job.Number, job.Input)
	if lacksFiles && r.cfg.Idempotent {
		return false, nil
	}
	r.resumed++
	return true, r.count(r.resumedResult(job, earlier, lacksFiles))
}

// resumedResult returns the result of a job that an earlier run finished.
func (r *runReport) resumedResult(job *Job, earlier *logEntry, lacksFiles bool) *Result {
	const advice = "; with --idempotent, --resume runs it again"
	result := &Result{Job: job, Verdict: earlier.verdict(), Exit: int(earlier.exit)}
	switch {
	case result.Verdict != OK:
		result.Reason = "in an earlier run" + advice
	case lacksFiles:
		result.Verdict = Failed
		result.Reason = "it passed in an earlier run, but its returned files are no longer in " + r.cfg.Results + advice
	case earlier.isFlaky:
		result.IsFlaky = true
		result.Reason = "in an earlier run"
	}
	if hasEnded := result.Verdict == OK || result.Verdict == Failed; hasEnded && r.returned != nil {
		r.readEarlierReports(result)
	}
	return result
}

// Finished implements Observer. It writes the log last, so that a resumed run never skips a job
// whose output was not printed.
func (r *runReport) Finished(result *Result) error {
	r.bar.clear()
	if r.cfg.Results == "" {
		result.Files = nil
	}
	err := errors.Join(r.print(result), r.count(result))
	if r.log == nil || err != nil {
		return err
	}
	if r.returned != nil {
		if err := r.returned.Record(result.Number, result.Input, result.Verdict == OK); err != nil {
			return fmt.Errorf("--results: %w", err)
		}
	}
	return r.log.add(result, r.treeID)
}

// count adds a result to the summary and to the JUnit file.
func (r *runReport) count(result *Result) error {
	r.verdicts[result.Verdict]++
	r.results++
	r.files += len(result.Files)
	r.scores.add(result)
	if len(r.cfg.Reports) > 0 {
		r.tests.add(result)
	}
	if result.wasRerun {
		r.rerun++
	}
	if result.IsFlaky {
		r.flaky++
		r.listedFlaky = appendListed(r.listedFlaky, result)
	} else if result.Verdict != OK {
		r.listed = appendListed(r.listed, result)
	}
	if r.junit == nil {
		return nil
	}
	return r.junit.add(result, r.cfg.Secrets)
}

func appendListed(list []string, result *Result) []string {
	if len(list) == maxListed {
		return list
	}
	return append(list, fmt.Sprintf("%s: %s", title(result), console.Escape(result.Reason)))
}

// printList prints the listed jobs or tests, out of total. rest says where to find the others.
func (r *runReport) printList(list []string, total int, rest string) {
	if len(list) > 0 {
		fmt.Fprintf(r.cfg.Stderr, "\n%s\n", strings.Join(list, "\n"))
	}
	if more := total - len(list); more > 0 {
		fmt.Fprintf(r.cfg.Stderr, "and %d more, which %s\n", more, rest)
	}
}

// Notice implements Observer.
func (r *runReport) Notice(text string) {
	r.bar.clear()
	fmt.Fprintf(r.cfg.Stderr, "zyre: %s\n", console.Escape(text))
}

// Progress implements Observer.
func (r *runReport) Progress(s Status) {
	r.status = s
	r.bar.draw(s, r.results, r.results-r.verdicts[OK], time.Since(r.began))
}

// End prints the summary and writes the JUnit file. runErr is the error of Run. End returns
// an error unless all jobs were ok.
func (r *runReport) End(runErr error) error {
	r.bar.clear()
	if runErr == nil && r.results == 0 && !r.cfg.AllowEmpty {
		runErr = fmt.Errorf("%w; check the command that lists the jobs, or pass --allow-empty", errNoJobs)
	}
	r.printList(r.listedFlaky, r.flaky, "--joblog and --junit list")
	r.printList(r.listed, r.results-r.verdicts[OK], "--joblog and --junit list")
	r.printList(r.tests.listed, r.tests.Failed(), "--junit lists")
	for _, text := range append(r.scores.warnings(), r.tests.notices()...) {
		r.Notice(text)
	}
	r.out.Object(r.summaryObject(runErr))
	err := runErr
	if r.junit != nil {
		err = errors.Join(err, r.junit.write(r.began, runErr))
	}
	if err == nil && r.results > r.verdicts[OK] {
		return errors.New(r.summary())
	}
	if runErr == nil || r.results > 0 {
		r.Notice(r.summary())
	}
	return err
}

// summary returns one line such as "9 jobs in 3.1 s: 7 ok, 2 failed".
func (r *runReport) summary() string {
	if r.status.Read == 0 {
		return errNoJobs.Error()
	}
	var parts []string
	add := func(n int, what string) {
		if n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, what))
		}
	}
	add(r.verdicts[OK]-r.flaky, string(OK))
	add(r.flaky, "flaky")
	for _, v := range []Verdict{Failed, InDoubt, Stopped} {
		add(r.verdicts[v], string(v))
	}
	add(r.status.Read-r.results, "not run")
	text := fmt.Sprintf("%s in %s: %s", console.Count(r.status.Read, "job"), console.FormatDuration(time.Since(r.began)), strings.Join(parts, ", "))
	if r.rerun > 0 {
		text += fmt.Sprintf("; %s retried after a worker was stopped or lost", console.Count(r.rerun, "job"))
	}
	if r.resumed > 0 {
		text += fmt.Sprintf("; %d from the job log", r.resumed)
	}
	if r.files > 0 {
		text += fmt.Sprintf("; %s returned to %s", console.Count(r.files, "file"), r.cfg.Results)
	}
	if !r.status.InputDone {
		text += "; the rest of the input was not read"
	}
	return text
}
