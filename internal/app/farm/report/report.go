// Package report tells the results of a farm's run: on the terminal, as JSON, in a job log and as
// JUnit XML.
package report

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/farm"
)

const (
	// maxListed bounds the jobs that the summary names.
	maxListed = 100
	// maxShown bounds the input of a job in a line for people, in bytes.
	maxShown = 200
)

// Config says what a Report writes.
type Config struct {
	Service    string
	Raw        bool   // print only the output of the jobs
	JUnit      string // path; empty for none
	Log        string // path; empty for none
	Resume     bool   // skip the jobs that Log has
	Idempotent bool   // with Resume, skip only those that were ok
	Palette    console.Palette
	Stderr     io.Writer
}

// A Report is a farm.Observer.
type Report struct {
	cfg   Config
	out   *console.Printer
	tree  string // ID of the snapshot; empty without one
	began time.Time
	bar   bar
	log   *jobLog // or nil
	junit *junit  // or nil

	status   farm.Status
	verdicts map[farm.Verdict]int
	results  int      // their sum
	earlier  int      // results that come from the log
	stale    int      // those of them that another tree gave
	listed   []string // a line for each job that was not ok
}

// Open checks the files of the report, and reads the log of the run to resume. The report must be
// closed.
func Open(cfg Config) (_ *Report, err error) {
	r := &Report{cfg: cfg, verdicts: map[farm.Verdict]int{}, bar: newBar(cfg.Stderr)}
	if cfg.Log != "" {
		if r.log, err = openLog(cfg.Log, cfg.Service, cfg.Resume); err != nil {
			return nil, fmt.Errorf("--joblog: %w", err)
		}
	}
	if cfg.JUnit != "" {
		if r.junit, err = openJUnit(cfg.JUnit, cfg.Service); err != nil {
			return nil, errors.Join(err, r.Close())
		}
	}
	return r, nil
}

// Close closes the files.
func (r *Report) Close() (err error) {
	if r.junit != nil {
		err = r.junit.cases.Close()
	}
	if r.log != nil {
		err = errors.Join(err, r.log.file.Close())
	}
	return err
}

// Begin starts the run. tree is the ID of its snapshot, or empty.
func (r *Report) Begin(out *console.Printer, tree string) error {
	r.out = out
	r.tree = tree
	r.began = time.Now()
	if r.log == nil {
		return nil
	}
	return r.log.begin()
}

// IsDone implements farm.Observer.
func (r *Report) IsDone(job *farm.Job) (bool, error) {
	if r.log == nil {
		return false, nil
	}
	earlier := r.log.take(job.Input)
	if earlier == nil || earlier.verdict() != farm.OK && r.cfg.Idempotent {
		return false, nil
	}
	r.earlier++
	if earlier.tree != treeKey(r.tree) {
		r.stale++
	}
	result := &farm.Result{Job: job, Verdict: earlier.verdict(), Exit: -1}
	if result.Verdict != farm.OK {
		result.Why = "in an earlier run; with --idempotent, --resume runs it again"
	}
	return true, r.count(result)
}

// Finished implements farm.Observer. The log comes last, so that a job in it was printed.
func (r *Report) Finished(result *farm.Result) error {
	r.bar.clear()
	err := errors.Join(r.print(result), r.count(result))
	if r.log == nil || err != nil {
		return err
	}
	return r.log.add(result, r.tree)
}

func (r *Report) count(result *farm.Result) error {
	r.verdicts[result.Verdict]++
	r.results++
	if result.Verdict != farm.OK && len(r.listed) < maxListed {
		r.listed = append(r.listed, fmt.Sprintf("%s: %s", title(result), console.Escape(result.Why)))
	}
	if r.junit == nil {
		return nil
	}
	return r.junit.add(result)
}

// Notice implements farm.Observer.
func (r *Report) Notice(text string) {
	r.bar.clear()
	fmt.Fprintf(r.cfg.Stderr, "zyre: %s\n", console.Escape(text))
}

// Progress implements farm.Observer.
func (r *Report) Progress(s farm.Status) {
	r.status = s
	r.bar.draw(s, r.results, r.results-r.verdicts[farm.OK], time.Since(r.began))
}

// End prints the summary and writes the JUnit file. runErr is the error of farm.Run. End returns
// an error unless all jobs were ok.
func (r *Report) End(runErr error) error {
	r.bar.clear()
	if r.stale > 0 {
		r.Notice(fmt.Sprintf("%s of the job log came from other files than these; leave out --resume to run all jobs",
			console.Count(r.stale, "result")))
	}
	if len(r.listed) > 0 {
		fmt.Fprintf(r.cfg.Stderr, "\n%s\n", strings.Join(r.listed, "\n"))
	}
	if more := r.results - r.verdicts[farm.OK] - len(r.listed); more > 0 {
		fmt.Fprintf(r.cfg.Stderr, "and %d more, which --joblog and --junit list\n", more)
	}
	r.out.Object(r.summaryObject(runErr))
	err := runErr
	if r.junit != nil {
		err = errors.Join(err, r.junit.write(r.began, runErr))
	}
	if err == nil && r.results > r.verdicts[farm.OK] {
		return errors.New(r.summary())
	}
	if runErr == nil || r.results > 0 {
		r.Notice(r.summary())
	}
	return err
}

// summary returns one line such as "9 jobs in 3.1 s: 7 ok, 2 failed".
func (r *Report) summary() string {
	if r.status.Read == 0 {
		return "no jobs: standard input has no lines"
	}
	var parts []string
	add := func(n int, what string) {
		if n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, what))
		}
	}
	for _, v := range []farm.Verdict{farm.OK, farm.Failed, farm.InDoubt, farm.Stopped} {
		add(r.verdicts[v], string(v))
	}
	add(r.status.Read-r.results, "not run")
	text := fmt.Sprintf("%s in %s: %s", console.Count(r.status.Read, "job"), console.FormatDuration(time.Since(r.began)), strings.Join(parts, ", "))
	if r.earlier > 0 {
		text += fmt.Sprintf("; %d from the job log", r.earlier)
	}
	if !r.status.HasAll {
		text += "; the rest of the input was not read"
	}
	return text
}
