package junit

import (
	"iter"
	"slices"
	"strings"
)

// A Key identifies a test in the reports of different attempts of one job.
type Key struct {
	suite, class, name string
	occurrence         int // tells tests with the same names apart
}

// ByKey returns all tests with their keys. A nil Report has none.
func (r *Report) ByKey() iter.Seq2[Key, *Case] {
	return func(yield func(Key, *Case) bool) {
		for suite, c := range r.Cases() {
			if !yield(Key{suite.Name, c.Class, c.Name, c.occurrence}, c) {
				return
			}
		}
	}
}

// numberDuplicates numbers the tests that have the same names.
func (r *Report) numberDuplicates() {
	seen := map[Key]int{}
	for key, c := range r.ByKey() {
		c.occurrence = seen[key]
		seen[key]++
	}
}

// OnlyFailed returns a report that lists only the tests that failed in some attempt, to save memory. Its
// totals and warnings are unchanged.
func (r *Report) OnlyFailed() *Report {
	if r == nil {
		return nil
	}
	failed := &Report{Totals: r.Totals, Warnings: r.Warnings}
	for suite, c := range r.Cases() {
		if c.Problem() != nil || c.hasReruns() {
			failed.Suites = append(failed.Suites, Suite{Name: suite.Name, Cases: []Case{*c}})
		}
	}
	return failed
}

func (c *Case) hasReruns() bool {
	return len(c.RerunFailures)+len(c.FlakyFailures)+len(c.RerunErrors)+len(c.FlakyErrors) > 0
}

// AddAttempt records the failure of earlier, which is another run of the test, and those of its own
// reruns. Their messages begin with prefix.
func (c *Case) AddAttempt(earlier *Case, prefix string) {
	failures := &c.RerunFailures
	errs := &c.RerunErrors
	if c.Problem() == nil {
		failures = &c.FlakyFailures
		errs = &c.FlakyErrors
	}
	switch {
	case len(earlier.Errors) > 0:
		addReruns(errs, prefix, []Rerun{earlier.asRerun()})
	case earlier.Problem() != nil:
		addReruns(failures, prefix, []Rerun{earlier.asRerun()})
	}
	addReruns(failures, prefix, earlier.RerunFailures, earlier.FlakyFailures)
	addReruns(errs, prefix, earlier.RerunErrors, earlier.FlakyErrors)
}

func addReruns(to *[]Rerun, prefix string, lists ...[]Rerun) {
	for _, list := range lists {
		for _, rerun := range list {
			rerun.Message = prefix + rerun.Message
			*to = append(*to, rerun)
		}
	}
}

// asRerun returns a failed test as one attempt. A test can have several problems, but viewers count each
// rerun element as an attempt, so their texts are joined.
func (c *Case) asRerun() Rerun {
	problems := append(slices.Clip(c.Errors), c.Failures...)
	first := problems[0]
	texts := []string{first.Text}
	for _, p := range problems[1:] {
		if !strings.Contains(p.Text, p.Message) {
			texts = append(texts, p.Message)
		}
		texts = append(texts, p.Text)
	}
	return Rerun{
		Message: first.Message, Type: first.Type, Seconds: c.Seconds,
		Traces: []Text{{Text: strings.Join(texts, "\n")}}, Stdout: c.Stdout, Stderr: c.Stderr,
	}
}
