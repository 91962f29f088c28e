package farm

import (
	"cmp"
	"maps"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/farm/junit"
	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// firstSignalCode is the lowest exit code with which a shell reports a signal.
const firstSignalCode = 129

// add writes the tests of a job. The job itself becomes a test case unless they explain its result.
func (j *junitFile) add(result *Result, secrets secrets.Redactor) error {
	unattached, areRetriesShown := attachRetries(result)
	if result.Tests != nil {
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
	for _, earlier := range unattached {
		name := strings.TrimSpace(shortInput(earlier.Class) + " " + shortInput(earlier.Name)) // Every rerun repeats it.
		c.AddAttempt(earlier.Case, onWorker(earlier.attempt)+name+": ")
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

// An earlierTest is a test in the report of another attempt of a job.
type earlierTest struct {
	*junit.Case
	attempt *Result
}

// attachRetries adds the failures of a job's other attempts to the same tests of its result. It returns the
// failed tests that the result lacks, and reports whether the attached ones account for all those attempts.
func attachRetries(result *Result) (unattached []earlierTest, isComplete bool) {
	if len(result.Retried) == 0 {
		return nil, true
	}
	final := maps.Collect(result.Tests.ByKey())
	isComplete = true
	for _, earlier := range result.Retried {
		for key, c := range earlier.Tests.OnlyFailed().ByKey() {
			if same := final[key]; same != nil {
				same.AddAttempt(c, onWorker(earlier))
			} else {
				unattached = append(unattached, earlierTest{c, earlier})
			}
		}
		isComplete = isComplete && earlier.Tests != nil && isExplainedByTests(earlier)
	}
	return unattached, isComplete && len(unattached) == 0
}

func onWorker(attempt *Result) string { return "on " + workerOf(attempt) + ": " }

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
	setProblem(c, result, stdout+stderr)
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
		attempt := junit.Case{Seconds: seconds(earlier.Took)}
		setProblem(&attempt, earlier, stdout+stderr)
		c.AddAttempt(&attempt, onWorker(earlier))
	}
	return c, nil
}

// setProblem records why a job did not pass. It repeats the output, because many viewers show only the text of a failure.
func setProblem(c *junit.Case, result *Result, output string) {
	problems := []junit.Problem{{Message: usertext.Line(result.Reason), Type: string(result.Verdict), Text: output}}
	switch result.Verdict {
	case OK:
	case Failed:
		c.Failures = problems
	default:
		c.Errors = problems
	}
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
