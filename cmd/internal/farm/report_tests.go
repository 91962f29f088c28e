package farm

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/junit"
)

// maxReportWarnings limits the warnings about JUnit files that the summary lists.
const maxReportWarnings = 20

// A testSummary counts the tests in the jobs' own JUnit reports.
type testSummary struct {
	junit.Totals
	listed         []string // a line for each failed test
	reports        int      // jobs that wrote a report
	withoutReport  int      // jobs that passed without writing a report
	failedInPassed int      // failed tests of jobs that passed
	warnings       []string // about what could not be read
	moreWarnings   int      // those beyond maxReportWarnings
}

func (s *testSummary) add(result *Result) {
	s.addWarnings(result)
	isOK := result.Verdict == OK
	if result.Tests == nil {
		if isOK {
			s.withoutReport++
		}
		return
	}
	s.reports++
	s.Add(result.Tests.Totals)
	if isOK {
		s.failedInPassed += result.Tests.Failed()
	}
	for suite, c := range result.Tests.Cases() {
		if c.Problem() != nil && len(s.listed) < maxListed {
			s.listed = append(s.listed, failedTestLine(result.Input, suite, c))
		}
	}
}

// addWarnings collects the warnings about the reports of all attempts of a job.
func (s *testSummary) addWarnings(result *Result) {
	for _, attempt := range append([]*Result{result}, result.Retried...) {
		if attempt.Tests == nil {
			continue
		}
		for _, warning := range attempt.Tests.Warnings {
			text := fmt.Sprintf("warning: --junit-from, job %d (%s): %s", result.Number, shortInput(result.Input), warning)
			switch {
			case slices.Contains(s.warnings, text):
			case len(s.warnings) < maxReportWarnings:
				s.warnings = append(s.warnings, text)
			default:
				s.moreWarnings++
			}
		}
	}
}

// nodeClass is the class that Node gives all tests. Only their suites tell them apart.
const nodeClass = "test"

func failedTestLine(input string, suite *junit.Suite, c *junit.Case) string {
	group := c.Class
	if group == "" || group == nodeClass {
		group = suite.Name
	}
	where := "in " + shortInput(input)
	if group != "" && group != input {
		where = shortInput(group) + ", " + where
	}
	line := fmt.Sprintf("FAILED test %s (%s)", shortInput(c.Name), where)
	p := c.Problem() // jest-junit writes only a text, and nextest only a type for a timeout.
	if reason, _, _ := strings.Cut(strings.TrimSpace(cmp.Or(p.Message, p.Text, p.Type)), "\n"); reason != "" {
		line += ": " + shortInput(reason)
	}
	return line
}

// notices returns any warnings, and the totals.
func (s *testSummary) notices() []string {
	texts := slices.Clone(s.warnings)
	if s.moreWarnings > 0 {
		texts = append(texts, "--junit-from: "+console.Count(s.moreWarnings, "more warning"))
	}
	if s.withoutReport > 0 {
		texts = append(texts, fmt.Sprintf("%s passed without writing a file that matches --junit-from; each appears as one test case",
			console.Count(s.withoutReport, "job")))
	}
	if s.failedInPassed > 0 {
		texts = append(texts, fmt.Sprintf("%s failed in jobs that count as ok, because they exited with 0: make the worker's command pass on the test runner's exit code",
			console.Count(s.failedInPassed, "test")))
	}
	if s.reports > 0 && s.Tests == 0 {
		texts = append(texts, "warning: the jobs' reports contain no tests")
	}
	if s.Tests > 0 {
		texts = append(texts, fmt.Sprintf("%s: %d passed, %d failed, %d skipped",
			console.Count(s.Tests, "test"), s.Passed(), s.Failed(), s.Skipped))
	}
	return texts
}

// readEarlierReports adds its tests to the result of a job that a resumed run skips.
func (r *runReport) readEarlierReports(result *Result) {
	files, _ := r.returned.Earlier(result.Number, result.Input)
	var err error
	result.Tests, err = junit.Read(r.returned.Select(result.Number, files, r.cfg.Reports), r.cfg.Secrets, r.cfg.Charsets)
	if err != nil {
		result.Verdict = Failed
		result.Reason = "--junit-from, in an earlier run: " + err.Error()
		result.HasLostFiles = true
	}
}

// failedTest is the JSON form of a test that has failed.
type failedTest struct {
	Name    string `json:"name"`
	Class   string `json:"classname,omitempty"`
	Message string `json:"message,omitempty"`
}

func failedTestsOf(result *Result) (tests []failedTest) {
	for _, c := range result.Tests.Cases() {
		if p := c.Problem(); p != nil {
			tests = append(tests, failedTest{Name: c.Name, Class: c.Class, Message: p.Message})
		}
	}
	return tests
}
