package apptest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/tester/report"
)

func TestAReportIsBounded(t *testing.T) {
	r := newReport(Config{Hosts: 2})
	const lines = 3 * (keptFirst + keptLast)
	for i := range lines {
		r.add(Event{Type: Output, Source: "host-1", Text: fmt.Sprint(i)})
		if i == lines/2 {
			r.add(Event{Type: Output, Source: "host-2", Text: "rare"})
		}
	}
	events := r.timeline()
	if len(events) != keptFirst+keptLast+2 {
		t.Fatalf("%d events", len(events))
	}
	var got []string
	for _, e := range events[keptFirst-1 : keptFirst+3] {
		got = append(got, e.Text)
	}
	gap := fmt.Sprint("lines omitted: ", lines-keptFirst-keptLast)
	if want := []string{fmt.Sprint(keptFirst - 1), "rare", gap, fmt.Sprint(lines - keptLast)}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestCommandLine(t *testing.T) {
	cfg := Config{
		Hosts: 4, Duration: time.Minute, Settle: 90 * time.Second, Seed: 7, Kinds: []Kind{Split, Kill}, WiFi: true,
		Command: []string{"./app", "a b"}, Check: "test -f x", FatalExit: 3, Dir: "d", From: "old",
		Ready: "up", ReadyTimeout: time.Minute, Inject: []Kind{Power},
	}
	const want = "zyre tester app --seed 7 --hosts 4 --duration 1m --faults split,kill --inject power --link wifi --dir d --from old " +
		"--ready-timeout 1m --ready up --settle 1m30s --check 'test -f x' --fatal-exit 3 -- ./app 'a b'"
	if got := cfg.CommandLine(); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestThePage(t *testing.T) {
	const markup = `"><script src=x></script>`
	r := newReport(Config{Hosts: 2, Seed: 7, Command: []string{markup}, Check: markup})
	r.Checks = []report.Check{{Name: "check", Got: "did not pass"}}
	r.Output = []Event{{Source: checkName, Text: "lost <key>"}}
	r.add(Event{Type: Fault, At: 2 * time.Second, Kind: Freeze, Hosts: []int{2}, Text: "freeze"})
	r.add(Event{Type: Output, At: 3 * time.Second, Source: "host-1", Text: markup})
	r.add(Event{Type: Healed, At: 5 * time.Second, Kind: Freeze, Hosts: []int{2}, Text: "runs again"})
	r.add(Event{Type: Failed, At: 10 * time.Second, Source: checkName, Text: "ended"})
	var page strings.Builder
	check.NoError(t, r.HTML(&page))
	if found := regexp.MustCompile(`<script|url\(|https?:|ZgotmplZ`).FindAllString(page.String(), -1); found != nil {
		t.Errorf("the page has %q", found)
	}
	for _, want := range []string{
		`<span class="bad">failed`, "did not pass", "zyre tester app --seed 7 ",
		"Last output of <code>--check</code></h2>\n<pre>lost &lt;key&gt;\n</pre>",
		`href="#e0" title="freeze" style="left: 20%; width: 30%"`, "<td>3.00 s<td>host-1<td>&#34;&gt;&lt;script",
	} {
		if !strings.Contains(page.String(), want) {
			t.Errorf("the page lacks %s:\n%s", want, &page)
		}
	}
}
