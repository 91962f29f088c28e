package apptest

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/tester/report"
)

// A report keeps the first and last events of each host, and all faults.
const (
	keptFirst = 500
	keptLast  = 1500
)

// A Report is the result of a test.
type Report struct {
	Config  Config
	Began   time.Time
	Took    time.Duration
	Warning string // a caveat about the verdict, or ""
	outcome

	count   int
	sources map[string]*excerpt
}

// An entry is an event with its position in the timeline.
type entry struct {
	Event
	position int
}

// An excerpt holds the events of one source. If there are too many, it drops those in the middle.
type excerpt struct {
	first, last []entry
	dropped     int
	gap         entry // the most recently dropped entry
}

func newReport(cfg Config) *Report {
	return &Report{Config: cfg, Began: time.Now(), Record: cfg.effectivePlan(), sources: map[string]*excerpt{}}
}

func (r *Report) add(e Event) {
	x := r.sources[e.Source]
	if x == nil {
		x = &excerpt{}
		r.sources[e.Source] = x
	}
	r.count++
	if len(x.first) < keptFirst || e.Source == "" { // Faults have no source. maxPlanFaults limits their number.
		x.first = append(x.first, entry{e, r.count})
		return
	}
	x.last = append(x.last, entry{e, r.count})
	if len(x.last) > keptLast {
		x.gap = x.last[0]
		x.last = x.last[1:]
		x.dropped++
	}
}

// timeline returns the events that the report has kept, with a note for each gap.
func (r *Report) timeline() []Event {
	var entries []entry
	for source, x := range r.sources {
		entries = append(entries, x.first...)
		entries = append(entries, x.last...)
		if x.dropped > 0 {
			note := omittedNote(source, x.dropped)
			note.At = x.gap.At
			entries = append(entries, entry{note, x.gap.position})
		}
	}
	slices.SortFunc(entries, func(a, b entry) int { return cmp.Compare(a.position, b.position) })
	events := make([]Event, len(entries))
	for i, e := range entries {
		events[i] = e.Event
	}
	return events
}

// OK reports whether the test is complete and has passed.
func (r *Report) OK() bool {
	return r.Incomplete == "" && !slices.ContainsFunc(r.Checks, func(c report.Check) bool { return !c.OK })
}

// Verdict returns the result in a word or two.
func (r *Report) Verdict() string {
	switch {
	case r.OK():
		return "passed"
	case r.Incomplete != "":
		return "not complete"
	}
	return "failed"
}

// Origin describes where the faults come from, such as "seed 7".
func (c *Config) Origin() string {
	if c.Plan != nil {
		return "plan " + usertext.Line(c.Plan.Path)
	}
	return "seed " + strconv.FormatUint(c.Seed, 10)
}

// CommandLine returns the shell command that repeats this test.
func (c *Config) CommandLine() string {
	words := []string{toolName}
	if c.Program != nil {
		words = slices.Clone(c.Program)
	}
	words = append(words, "tester", "app")
	if c.Plan != nil {
		words = append(words, "--plan", c.Plan.Path)
	} else {
		words = append(words, "--seed", strconv.FormatUint(c.Seed, 10))
	}
	words = append(words, "--hosts", strconv.Itoa(c.Hosts), "--duration", shortDuration(c.Duration))
	if c.Plan == nil && !slices.Equal(c.Kinds, defaultKinds) {
		words = append(words, "--faults", FormatKinds(c.Kinds))
	}
	if len(c.Inject) > 0 {
		words = append(words, "--inject", FormatKinds(c.Inject))
	}
	if c.WiFi {
		words = append(words, "--link", "wifi")
	}
	if c.Dir != "" {
		words = append(words, "--dir", c.Dir)
	}
	if from := cmp.Or(c.From, c.snapshot); from != "" {
		words = append(words, "--from", from)
	}
	if c.Unprivileged {
		words = append(words, "--user")
	}
	if c.Ready != "" {
		words = append(words, "--ready-timeout", shortDuration(c.ReadyTimeout), "--ready", c.Ready)
	}
	if c.Workload != "" {
		words = append(words, "--workload", c.Workload)
	}
	if c.Check != "" {
		words = append(words, "--settle", shortDuration(c.Settle), "--check", c.Check)
	}
	if c.FatalExit != 0 {
		words = append(words, "--fatal-exit", strconv.Itoa(c.FatalExit))
	}
	return Quote(slices.Concat(words, []string{"--"}, c.Command)...)
}

// shortDuration returns d as people write it: 1m instead of 1m0s.
func shortDuration(d time.Duration) string {
	return strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(d.String())
}
