package farm

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// maxInJSON limits each output stream of a job in a JSON line.
const maxInJSON = 16 << 20

// title returns a job's verdict, input and worker, for a terminal.
func title(result *Result) string {
	switch {
	case result.IsFlaky:
		return titleAs("FLAKY", result)
	case result.Verdict == OK:
		return titleAs("ok", result)
	}
	return titleAs(strings.ToUpper(string(result.Verdict)), result)
}

func titleAs(verdict string, result *Result) string {
	text := verdict + " " + shortInput(result.Input)
	if result.Worker.ID.IsZero() {
		return text
	}
	return fmt.Sprintf("%s (on %s, %s)", text, workerOf(result), console.FormatDuration(result.Took))
}

// shortInput returns a job's input, or another name, truncated and escaped.
func shortInput(input string) string {
	if len(input) > maxTitleInput {
		input = usertext.Truncate(input, maxTitleInput) + "…"
	}
	return console.Escape(input)
}

// workerOf returns the name of a job's worker, escaped; empty if it had none.
func workerOf(result *Result) string {
	if result.Worker.ID.IsZero() {
		return ""
	}
	return console.NameWithID(result.Worker.Name, result.Worker.ID)
}

func (r *runReport) print(result *Result) error {
	switch {
	case r.out.JSON:
		return r.printJSON(result)
	case r.cfg.Raw:
		return r.printRaw(result)
	}
	for _, earlier := range result.Retried {
		if err := r.printText(titleAs("RETRIED", earlier)+": "+console.Escape(earlier.Reason), earlier); err != nil {
			return err
		}
	}
	return r.printText(title(result), result)
}

func (r *runReport) printText(heading string, result *Result) error {
	paint := r.cfg.Palette.Bad
	if result.Verdict == OK {
		paint = r.cfg.Palette.Good
	}
	r.out.Linef("%s", paint("=== "+heading))
	if r.cfg.Live {
		return r.out.Flush()
	}
	value := r.out.Value(false)
	last := byte('\n')
	err := result.Output.Each(func(_ Stream, text []byte) error {
		last = text[len(text)-1]
		return value.Add(text)
	})
	if err == nil && last != '\n' {
		err = value.Add([]byte("\n")) // Even after binary output, the next title must start on a new line.
	}
	endErr := value.End()
	return cmp.Or(err, endErr)
}

func (r *runReport) printRaw(result *Result) error {
	stdout := r.out.Value(true)
	stderr := console.NewPrinter(r.cfg.Stderr, false).Value(false)
	err := result.Output.Each(func(s Stream, text []byte) error {
		if s == Stderr {
			_ = stderr.Add(text) // A closed standard error must not fail the run.
			return nil
		}
		return stdout.Add(text)
	})
	_ = stderr.End()
	return err
}

// job is the JSON form of a result. It is a superset of the JSON answer to a plain call.
type job struct {
	Type     string   `json:"type"`
	Job      int      `json:"job"`
	Input    string   `json:"input"`
	Result   Verdict  `json:"result"`
	Peer     string   `json:"peer,omitempty"`
	Name     string   `json:"name,omitempty"`
	Text     string   `json:"text"`
	Body64   []byte   `json:"body64,omitempty"`
	Stderr   string   `json:"stderr,omitempty"`
	Error    string   `json:"error,omitempty"`
	ExitCode *int     `json:"exit,omitempty"`
	Millis   int64    `json:"ms"`
	Files    []string `json:"files,omitempty"`
	Flaky    bool     `json:"flaky,omitempty"`
	Retried  []*job   `json:"retried,omitempty"`

	FailedTests []failedTest `json:"failed_tests,omitempty"`
}

func (r *runReport) printJSON(result *Result) error {
	j, err := jobOf(result)
	if err != nil {
		return err
	}
	j.Files = result.Files
	j.Flaky = result.IsFlaky
	for _, earlier := range result.Retried {
		attempt, err := jobOf(earlier)
		if err != nil {
			return err
		}
		j.Retried = append(j.Retried, attempt)
	}
	r.out.Object(j)
	return r.out.Flush()
}

// jobOf returns the fields that all attempts of a job have.
func jobOf(result *Result) (*job, error) {
	stdout, err := result.Output.Excerpt(Stdout, maxInJSON)
	if err != nil {
		return nil, err
	}
	stderr, err := result.Output.Excerpt(Stderr, maxInJSON)
	if err != nil {
		return nil, err
	}
	j := &job{
		Type: "FAILED", Job: result.Number, Input: result.Input, Result: result.Verdict, Name: result.Worker.Name,
		Stderr: string(stderr), Error: result.Reason, Millis: result.Took.Milliseconds(), FailedTests: failedTestsOf(result),
	}
	if result.Verdict == OK {
		j.Type = "ANSWER"
		j.Error = "" // The reason of a flaky job is not an error.
	}
	if !result.Worker.ID.IsZero() {
		j.Peer = result.Worker.ID.String()
	}
	j.Text, j.Body64 = textOrBytes(stdout)
	if result.Exit >= 0 {
		j.ExitCode = &result.Exit
	}
	return j, nil
}

// summary is the last line of --json.
type summary struct {
	Type    string `json:"type"`
	Jobs    int    `json:"jobs"`
	OK      int    `json:"ok"`
	Flaky   int    `json:"flaky,omitempty"` // included in OK
	Failed  int    `json:"failed"`
	InDoubt int    `json:"in_doubt"`
	Stopped int    `json:"stopped"`
	NotRun  int    `json:"not_run"`
	Earlier int    `json:"earlier"`
	Error   string `json:"error,omitempty"`
	Millis  int64  `json:"ms"`

	Tests        int `json:"tests,omitempty"`
	TestsFailed  int `json:"tests_failed,omitempty"`
	TestsSkipped int `json:"tests_skipped,omitempty"`
}

func (r *runReport) summaryObject(runErr error) summary {
	s := summary{
		Type: "SUMMARY", Jobs: r.status.Read, OK: r.verdicts[OK], Failed: r.verdicts[Failed],
		InDoubt: r.verdicts[InDoubt], Stopped: r.verdicts[Stopped], NotRun: r.status.Read - r.results,
		Flaky: r.flaky, Earlier: r.resumed, Millis: time.Since(r.began).Milliseconds(),
		Tests: r.tests.Tests, TestsFailed: r.tests.Failed(), TestsSkipped: r.tests.Skipped,
	}
	if runErr != nil {
		s.Error = runErr.Error()
	}
	return s
}
