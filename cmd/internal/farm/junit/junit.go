// Package junit reads the JUnit XML files that test runners write, and defines the elements of the
// merged report.
//
// The format has no standard. These types cover what the runners in testdata write. Read keeps unknown
// attributes, and warns about unknown elements.
package junit

import (
	"encoding/xml"
	"slices"
)

// A Suite is a group of tests. After Read, it contains no other suites, and its totals are correct.
type Suite struct {
	XMLName xml.Name `xml:"testsuite"`
	Name    string   `xml:"name,attr"`
	Totals
	Seconds    string      `xml:"time,attr,omitempty"`
	Other      Attributes  `xml:",any,attr"`
	Properties *Properties `xml:"properties"`
	Cases      []Case      `xml:"testcase"`
	Stdout     []Text      `xml:"system-out"`
	Stderr     []Text      `xml:"system-err"`
}

// Totals counts tests by their outcome.
type Totals struct {
	Tests    int `xml:"tests,attr"`
	Failures int `xml:"failures,attr"`
	Errors   int `xml:"errors,attr"`
	Skipped  int `xml:"skipped,attr"`
}

// A Case is one test.
type Case struct {
	XMLName       xml.Name    `xml:"testcase"`
	Name          string      `xml:"name,attr"`
	Class         string      `xml:"classname,attr"`
	Seconds       string      `xml:"time,attr,omitempty"`
	File          string      `xml:"file,attr,omitempty"`
	Line          string      `xml:"line,attr,omitempty"`
	Other         Attributes  `xml:",any,attr"`
	Properties    *Properties `xml:"properties"`
	Skipped       []Problem   `xml:"skipped"`
	Failures      []Problem   `xml:"failure"`
	RerunFailures []Rerun     `xml:"rerunFailure"` // other attempts of a test that never passed
	FlakyFailures []Rerun     `xml:"flakyFailure"` // other attempts of a test that passed in the end
	Errors        []Problem   `xml:"error"`
	RerunErrors   []Rerun     `xml:"rerunError"`
	FlakyErrors   []Rerun     `xml:"flakyError"`
	Stdout        []Text      `xml:"system-out"`
	Stderr        []Text      `xml:"system-err"`

	occurrence int // the number of earlier tests with the same names in its Report
}

// Attributes are those that have no field of their own, such as timestamp.
type Attributes []xml.Attr

func (a Attributes) get(name string) string {
	for _, attribute := range a {
		if attribute.Name.Local == name {
			return attribute.Value
		}
	}
	return ""
}

// Properties annotate a suite or a test.
type Properties struct {
	List []Property `xml:"property"`
}

// A Property is one annotation.
type Property struct {
	Name  string     `xml:"name,attr"`
	Value string     `xml:"value,attr"`
	Other Attributes `xml:",any,attr"`
	Text  string     `xml:",cdata"`
}

// A Problem is the reason why a test did not pass.
type Problem struct {
	Message string     `xml:"message,attr"`
	Type    string     `xml:"type,attr"`
	Other   Attributes `xml:",any,attr"`
	Text    string     `xml:",cdata"`
}

// A Rerun is a failed attempt of a test that was retried, in the format of Maven Surefire and nextest.
type Rerun struct {
	Message string     `xml:"message,attr"`
	Type    string     `xml:"type,attr"`
	Seconds string     `xml:"time,attr,omitempty"`
	Other   Attributes `xml:",any,attr"`
	Text    string     `xml:",cdata"` // nextest writes the failure here, and Surefire in Traces
	Traces  []Text     `xml:"stackTrace"`
	Stdout  []Text     `xml:"system-out"`
	Stderr  []Text     `xml:"system-err"`
}

// Text is the output of a test. pytest writes one for each phase.
type Text struct {
	Text string `xml:",cdata"`
}

// Problem returns why the test failed, or nil if it passed or was skipped.
func (c *Case) Problem() *Problem {
	switch {
	case len(c.Errors) > 0:
		return &c.Errors[0]
	case len(c.Failures) > 0 && !slices.ContainsFunc(c.Skipped, excusesFailure):
		return &c.Failures[0]
	}
	return nil
}

// excusesFailure recognizes the skips of Node, which ignores the failure of a skipped test. In
// GoogleTest, a test that fails and then skips has failed.
func excusesFailure(skip Problem) bool { return skip.Type == "todo" || skip.Type == "skipped" }

// Count adds a test to the totals.
func (t *Totals) Count(c *Case) {
	t.Tests++
	switch {
	case len(c.Errors) > 0:
		t.Errors++
	case c.Problem() != nil:
		t.Failures++
	case len(c.Skipped) > 0:
		t.Skipped++
	}
}

// Add adds other totals.
func (t *Totals) Add(other Totals) {
	t.Tests += other.Tests
	t.Failures += other.Failures
	t.Errors += other.Errors
	t.Skipped += other.Skipped
}

// Failed returns the number of tests with a failure or an error.
func (t Totals) Failed() int { return t.Failures + t.Errors }

// Passed returns the number of tests that ran and did not fail.
func (t Totals) Passed() int { return t.Tests - t.Failed() - t.Skipped }
