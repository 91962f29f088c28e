package farm

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/farm/junit"
	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/internal/text/usertext"
)

// firstSignalCode is the lowest exit code with which a shell reports a signal.
const firstSignalCode = 129

// add writes the tests of a job. The job itself becomes a test case unless they explain its result.
func (j *junitFile) add(result *Result, secrets secrets.Redactor) error {
	if result.Tests != nil {
		areRetriesShown := attachRetries(result)
		if err := j.addSuites(result); err != nil {
			return err
		}
		if areRetriesShown && isExplainedByTests(result) {
			return nil
		}
	}
	c, err := caseOfJob(result, secrets)
	if err != nil {
		return err
	}
	return j.addJob(c)
}

// isExplainedByTests reports whether a job with a report has passed, or has failed only because of
// tests in it. After a crash or a timeout, other tests may be missing.
func isExplainedByTests(result *Result) bool {
	hasExited := result.Exit > 0 && result.Exit < firstSignalCode
	hasFailedTests := hasExited && result.Tests.Failed() > 0 && !result.HasLostFiles
	return result.Verdict == OK || hasFailedTests
}

func (j *junitFile) addSuites(result *Result) error {
	input := shortInput(result.Input)
	for _, suite := range result.Tests.Suites {
		suite.Name = cmp.Or(suite.Name, input)
		suite.Properties = cmp.Or(suite.Properties, &junit.Properties{})
		suite.Properties.List = append(suite.Properties.List, junit.Property{Name: "job", Value: input})
		if worker := workerOf(result); worker != "" {
			suite.Properties.List = append(suite.Properties.List, junit.Property{Name: "worker", Value: worker})
		}
		if err := j.addSuite(&suite); err != nil {
			return err
		}
	}
	return nil
}

// attachRetries adds the failures of a job's other attempts to the same tests of its result. It reports
// whether that accounts for all those attempts.
func attachRetries(result *Result) (isComplete bool) {
	if len(result.Retried) == 0 {
		return true
	}
	type key struct{ suite, class, name string }
	final := map[key]*junit.Case{}
	for suite, c := range result.Tests.Cases() {
		final[key{suite.Name, c.Class, c.Name}] = c
	}
	isComplete = true
	for _, earlier := range result.Retried {
		isShown := false
		for suite, c := range earlier.Tests.Cases() {
			same := final[key{suite.Name, c.Class, c.Name}]
			if p := c.Problem(); p != nil && same != nil {
				addRerun(same, earlier, *p)
				isShown = true
			}
		}
		isComplete = isComplete && isShown
	}
	return isComplete
}

// addRerun records that a test had a problem in another attempt.
func addRerun(c *junit.Case, attempt *Result, p junit.Problem) {
	rerun := junit.Rerun{Message: fmt.Sprintf("on %s: %s", workerOf(attempt), p.Message), Type: p.Type, Output: junit.Text{Text: p.Text}}
	if c.Problem() == nil {
		c.Flaky = append(c.Flaky, rerun)
	} else {
		c.Reruns = append(c.Reruns, rerun)
	}
}

// caseOfJob returns the test case that stands for a whole job.
func caseOfJob(result *Result, secrets secrets.Redactor) (*junit.Case, error) {
	stdout, stderr, err := excerpts(result, secrets)
	if err != nil {
		return nil, err
	}
	c := &junit.Case{Name: usertext.Line(result.Input), Seconds: seconds(result.Took)}
	if worker := workerOf(result); worker != "" {
		c.Properties = &junit.Properties{List: []junit.Property{{Name: "worker", Value: worker}}}
	}
	switch problem := problemOf(result, stdout+stderr); result.Verdict {
	case OK:
	case Failed:
		c.Failures = []junit.Problem{problem}
	default:
		c.Errors = []junit.Problem{problem}
	}
	if stdout != "" {
		c.Stdout = []junit.Text{{Text: stdout}}
	}
	if stderr != "" {
		c.Stderr = []junit.Text{{Text: stderr}}
	}
	for _, earlier := range result.Retried {
		stdout, stderr, err := excerpts(earlier, secrets)
		if err != nil {
			return nil, err
		}
		addRerun(c, earlier, problemOf(earlier, stdout+stderr))
	}
	return c, nil
}

// problemOf repeats the output of a job, because many viewers show only the text of a failure.
func problemOf(result *Result, output string) junit.Problem {
	return junit.Problem{Message: usertext.Line(result.Reason), Type: string(result.Verdict), Text: output}
}

// excerpts returns both output streams, with characters that XML forbids escaped.
func excerpts(result *Result, secrets secrets.Redactor) (stdout, stderr string, err error) {
	excerpt := func(s Stream) string {
		b, readErr := result.Output.Excerpt(s, junit.MaxText, secrets...)
		err = cmp.Or(err, readErr)
		return usertext.Lines(strings.ReplaceAll(string(b), "\r\n", "\n"))
	}
	stdout = excerpt(Stdout)
	stderr = excerpt(Stderr)
	return stdout, stderr, err
}
