package report

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/tester/plan"
	"github.com/zyremesh/go-zyre/tester/tally"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// sample returns a report with all possible content.
func sample() *Report {
	none := 0
	r := &Report{
		Plan: "kitchen & hall", Seed: 7, Began: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), Took: 5120 * time.Millisecond,
		Agents: []Agent{
			{Name: "lab1", Nodes: 3, Skew: 1234 * time.Microsecond, Error: 80 * time.Microsecond},
			{Name: "lab2", Nodes: 2, Skew: -2 * time.Second, Error: time.Millisecond, Lost: "lost at 3.2s with 2 nodes; their events after 3.1s are unknown"},
		},
		Faults: []Event{{2 * time.Second, "kill cook-1@lab1", false}, {3 * time.Second, `wake "<guest>"`, true}},
		Figures: tally.Figures{
			Starts: 6, Stops: 4, Crashes: 2, Enters: 20, Exits: 9, Evasive: 1, Whispers: 300, Shouts: 40, Delivered: 410, Lost: 2,
			Discovery: tally.Times{Count: 20, P50: 3 * time.Millisecond, P99: 40 * time.Millisecond, Max: 41 * time.Millisecond},
			Detection: tally.Times{Count: 4, P50: time.Millisecond, P99: 2100 * time.Millisecond, Max: 2100 * time.Millisecond},
		},
		Seconds: []tally.Second{
			{Nodes: 5, Peers: 20, Sent: 100, Delivered: 120}, {Nodes: 5, Peers: 20, Sent: 90, Delivered: 110},
			{Nodes: 4, Peers: 12, Sent: 80, Delivered: 90, Lost: 2}, {Nodes: 5, Peers: 20, Sent: 70, Delivered: 90},
		},
	}
	r.Judge(plan.Expect{Discovery: time.Second, Detection: 2 * time.Second, Lost: &none, Delivered: 100})
	return r
}

// clean returns a report in which all is well.
func clean() *Report {
	r := sample()
	r.Agents[1].Lost, r.Faults, r.Checks = "", nil, nil
	r.Judge(plan.Expect{Discovery: time.Second, Delivered: 100})
	return r
}

// interrupted returns an incomplete report with violations.
func interrupted() *Report {
	r := sample()
	r.Failed, r.Count, r.Violations, r.Checks = "interrupted", 1, []string{"at 2s, rule gap: whisper 4 after 2"}, nil
	r.Judge(plan.Expect{})
	return r
}

// TestPages writes the reports that the scripts in testdata name, as "REPORT FORM",
// without empty lines.
func TestPages(t *testing.T) {
	reports := map[string]func() *Report{"sample": sample, "clean": clean, "interrupted": interrupted}
	enginetest.Run(t, "testdata/*.txt", func(t *testing.T) func(string) string {
		return func(command string) string {
			name, form, _ := strings.Cut(command, " ")
			r := reports[name]()
			var b bytes.Buffer
			write := map[string]func() error{
				"text": func() error { return r.Text(&b) },
				"json": func() error { return r.JSON(&b) },
				"html": func() error { return r.HTML(&b) },
			}[form]
			if err := write(); err != nil {
				t.Fatal(err)
			}
			return regexp.MustCompile(`\n\n+`).ReplaceAllString(b.String(), "\n")
		}
	})
}

func TestVerdicts(t *testing.T) {
	for _, c := range []struct {
		r  *Report
		ok bool
	}{{sample(), false}, {clean(), true}, {interrupted(), false}, {&Report{}, true}} {
		if c.r.OK() != c.ok {
			t.Errorf("%s: %v, want %v", c.r.verdict(), c.r.OK(), c.ok)
		}
	}
	nothing := &Report{}
	nothing.Judge(plan.Expect{Detection: time.Second})
	if nothing.OK() {
		t.Error("a missing detection time counts as fast")
	}
}

// TestThePageIsSelfContained checks that the page loads nothing, and that text from the
// network cannot become markup.
func TestThePageIsSelfContained(t *testing.T) {
	r := sample()
	r.Plan, r.Agents[0].Name = "<script>alert(1)</script>", "<img src=x>"
	var b bytes.Buffer
	if err := r.HTML(&b); err != nil {
		t.Fatal(err)
	}
	if found := regexp.MustCompile(`<script|<img|<link|<[^<>]*\s(src|href)=|url\(|@import|https?:`).FindAllString(b.String(), -1); len(found) > 0 {
		t.Errorf("the page has %q", found)
	}
	if n := strings.Count(b.String(), "<svg"); n != 4 {
		t.Errorf("%d plots", n)
	}
}

func TestJSONReadsBack(t *testing.T) {
	var b bytes.Buffer
	if err := sample().JSON(&b); err != nil {
		t.Fatal(err)
	}
	var r Report
	if err := json.Unmarshal(b.Bytes(), &r); err != nil || r.Figures.Delivered != 410 || len(r.Seconds) != 4 || len(r.Checks) != 6 {
		t.Errorf("%v, %+v", err, r)
	}
}

// TestTicks checks that a plot has at most a dozen labels, and some between its two ends.
func TestTicks(t *testing.T) {
	for _, seconds := range []int{1, 2, 9, 31, 61, 599, 3600, 86400, 1_000_000} {
		step := tick(seconds)
		if n := seconds / step; step < 1 || n > 11 || seconds > 2 && n < 2 {
			t.Errorf("%d s: every %d s, %d times", seconds, step, n)
		}
	}
}
