// Package report is part of tester: it presents the result of a distributed test, including the
// agents, the faults, the statistics, and whether the expectations were met. It writes text, JSON,
// or a self-contained HTML page with plots.
package report

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/tester/plan"
	"github.com/zyremesh/go-zyre/tester/tally"
)

// Report is the result of a test.
type Report struct {
	Plan       string         `json:"plan"`
	Seed       uint64         `json:"seed"`
	Began      time.Time      `json:"began"`
	Took       time.Duration  `json:"took_ns"`
	Agents     []Agent        `json:"agents"`
	Faults     []Event        `json:"faults"`
	Figures    tally.Figures  `json:"figures"`
	Checks     []Check        `json:"checks"`
	Count      int            `json:"violations"`       // number of violations
	Violations []string       `json:"violation_lines"`  // the first hundred
	Failed     string         `json:"failed,omitempty"` // why the report is incomplete
	Seconds    []tally.Second `json:"seconds"`
}

// Agent is an agent that took part.
type Agent struct {
	Name  string        `json:"name"`
	Nodes int           `json:"nodes"`
	Skew  time.Duration `json:"skew_ns"`  // its clock minus that of the controller
	Error time.Duration `json:"error_ns"` // maximum error of Skew
	// Lost describes when the agent was lost, and what data is missing as a result. It is empty if
	// the agent stayed until the end.
	Lost string `json:"lost,omitempty"`
}

// Event is a fault, or its end.
type Event struct {
	At   time.Duration `json:"at_ns"` // time since the start of the history
	Text string        `json:"text"`
	Over bool          `json:"over,omitempty"` // true if the fault ends
}

// Check is an expectation with its result.
type Check struct {
	Name string `json:"name"`
	Want string `json:"want"`
	Got  string `json:"got"`
	OK   bool   `json:"ok"`
}

// OK reports whether the test is complete and all results are as expected.
func (r *Report) OK() bool {
	for _, c := range r.Checks {
		if !c.OK {
			return false
		}
	}
	return r.Failed == "" && r.Count == 0
}

// Judge compares the statistics with the expectations of a plan.
func (r *Report) Judge(e plan.Expect) {
	f := &r.Figures
	r.check("broken promises", "none", fmt.Sprint(r.Count), r.Count == 0)
	var lost []string
	for _, a := range r.Agents {
		if a.Lost != "" {
			lost = append(lost, a.Name)
		}
	}
	r.check("agents", "all until the end", fmt.Sprintf("%d of %d", len(r.Agents)-len(lost), len(r.Agents)), len(lost) == 0)
	if e.Discovery > 0 {
		r.atMost("discovery", e.Discovery, f.Discovery)
	}
	if e.Detection > 0 {
		r.atMost("detection", e.Detection, f.Detection)
	}
	if e.Lost != nil {
		r.check("reported lost", fmt.Sprintf("at most %d", *e.Lost), fmt.Sprint(f.Lost), f.Lost <= *e.Lost)
	}
	if e.Delivered > 0 {
		r.check("delivered", fmt.Sprintf("at least %d", e.Delivered), fmt.Sprint(f.Delivered), f.Delivered >= e.Delivered)
	}
}

func (r *Report) check(name, want, got string, ok bool) {
	r.Checks = append(r.Checks, Check{name, want, got, ok})
}

// atMost needs a measured value: a plan that expects crashes to be noticed must have one.
func (r *Report) atMost(name string, most time.Duration, t tally.Times) {
	r.check(name, fmt.Sprintf("at most %v", most), t.String(), t.Count > 0 && t.Max <= most)
}

// JSON writes the report as one JSON object, indented.
func (r *Report) JSON(w io.Writer) error {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetIndent("", "  ")
	enc.SetEscapeHTML(false)
	if err := enc.Encode(r); err != nil {
		return err
	}
	_, err := w.Write(usertext.JSON(b.Bytes()))
	return err
}

// Text writes the report for a terminal.
func (r *Report) Text(w io.Writer) error {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s\n\n", usertext.Line(r.title()), r.verdict())
	for _, a := range r.Agents {
		fmt.Fprintf(&b, "  agent %-14s %d nodes, clock off by %v (to within %v)\n", usertext.Line(a.Name), a.Nodes, tally.Round(a.Skew), tally.Round(a.Error))
		if a.Lost != "" {
			fmt.Fprintf(&b, "  %-20s %s\n", "", a.Lost)
		}
	}
	b.WriteString("\n")
	for _, row := range r.rows() {
		fmt.Fprintf(&b, "  %-20s %s\n", row.Name, row.Value)
	}
	b.WriteString("\n")
	for _, c := range r.Checks {
		fmt.Fprintf(&b, "  %-6s %-18s expected %s, got %s\n", passFail(c.OK), c.Name, c.Want, c.Got)
	}
	if r.Failed != "" {
		fmt.Fprintf(&b, "\nIncomplete: %s\n", r.Failed)
	}
	for _, v := range r.Violations {
		fmt.Fprintf(&b, "VIOLATION %s\n", usertext.Line(v))
	}
	_, err := io.WriteString(w, usertext.Lines(b.String()))
	return err
}

func passFail(ok bool) string {
	if ok {
		return "ok"
	}
	return "FAILED"
}

func (r *Report) title() string {
	if r.Plan == "" {
		return "A test"
	}
	return r.Plan
}

func (r *Report) verdict() string {
	switch {
	case r.OK():
		return "all as expected"
	case r.Failed != "":
		return "not complete"
	}
	return "not as expected"
}

// row is a line of the figures.
type row struct{ Name, Value string }

func (r *Report) rows() []row {
	f := &r.Figures
	return []row{
		{"seed", fmt.Sprint(r.Seed)},
		{"took", tally.Round(r.Took).String()},
		{"nodes", fmt.Sprintf("%d started, %d stopped gracefully, %d crashed", f.Starts, f.Stops, f.Crashes)},
		{"events", fmt.Sprintf("%d ENTER, %d EXIT, %d EVASIVE", f.Enters, f.Exits, f.Evasive)},
		{"messages", fmt.Sprintf("%d whispers and %d shouts sent, %d delivered, %d reported lost", f.Whispers, f.Shouts, f.Delivered, f.Lost)},
		{"discovery", f.Discovery.String()},
		{"parting", f.Parting.String()},
		{"detection", f.Detection.String()},
		{"faults", fmt.Sprint(r.done())},
	}
}

// done returns the number of faults.
func (r *Report) done() (n int) {
	for _, f := range r.Faults {
		if !f.Over {
			n++
		}
	}
	return n
}
