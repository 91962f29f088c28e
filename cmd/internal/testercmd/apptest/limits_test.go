package apptest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/tester/report"
)

func TestLineAndTailLimits(t *testing.T) {
	for size, wantCut := range map[int]bool{2000: false, 2001: true} {
		readLines(strings.NewReader(strings.Repeat("x", size)), func(line []byte) {
			if text := lineText(line); strings.Count(text, "x") != 2000 || strings.Contains(text, "…") != wantCut {
				t.Errorf("a line of %d bytes became %d bytes", size, len(text))
			}
		})
	}
	var lines tail
	for _, c := range []struct {
		added, shown int
		first        string
	}{{41, 41, "lines omitted: 1"}, {40, 40, "0"}, {1, 1, "0"}} {
		for i := range c.added {
			lines.add(fmt.Append(nil, i))
		}
		if events := lines.drain("s"); len(events) != c.shown || events[0].Text != c.first {
			t.Errorf("%d lines: %v", c.added, events)
		}
	}
}

func TestAThrottleWeighsLinesAndKeepsTheirOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		events := make(chan Event, 200)
		output := newThrottle("s", func(e Event) { events <- e })
		for range 101 {
			output.onLine(make([]byte, 9*lineUnit)) // counts as ten lines
		}
		<-time.After(holdTime / 2)
		if output.onLine([]byte("held")); len(events) != 100 {
			t.Fatalf("%d lines passed immediately", len(events))
		}
		<-time.After(holdTime / 2)
		synctest.Wait()
		if output.onLine([]byte("after the flood")); len(events) != 103 {
			t.Errorf("%d lines passed in total", len(events))
		}
	})
}

func TestAReportKeepsAllFaults(t *testing.T) {
	r := newReport(Config{})
	for i := range keptFirst + keptLast + 1 {
		r.add(Event{Type: Fault})
		r.add(Event{Type: Output, Source: "host-1", At: time.Duration(i)})
	}
	events := r.timeline()
	gap := slices.IndexFunc(events, func(e Event) bool { return e.Type == Note })
	if len(events) != 2*(keptFirst+keptLast+1) || gap != 2*keptFirst+1 || events[gap].At != keptFirst {
		t.Errorf("%d events, with the gap at %d", len(events), gap)
	}
}

func TestVerdicts(t *testing.T) {
	for want, r := range map[string]*Report{
		"passed":       {Checks: []report.Check{{OK: true}}},
		"failed":       {Checks: []report.Check{{OK: true}, {}}},
		"not complete": {Checks: []report.Check{{OK: true}}, Incomplete: "interrupted"},
	} {
		if r.Verdict() != want || r.OK() != (want == "passed") {
			t.Errorf("got %s, want %s", r.Verdict(), want)
		}
	}
	for want, e := range map[string]Event{"host-1": {Type: Note, Source: "host-1"}, "tester": {Type: Note}, "FAULT": {Type: Fault}} {
		if e.Label() != want {
			t.Errorf("got %s, want %s", e.Label(), want)
		}
	}
	cfg := Config{Hosts: 2, Duration: time.Hour, Kinds: defaultKinds, Command: []string{"app"}}
	if got := cfg.CommandLine(); got != "zyre tester app --seed 0 --hosts 2 --duration 1h -- app" {
		t.Errorf("with defaults: %s", got)
	}
}

func TestPrepareWarnsAboutExistingFiles(t *testing.T) {
	dir := t.TempDir()
	self, err := os.Executable()
	check.NoError(t, err)
	cfg := Config{Hosts: 3, Command: []string{self}}
	request, err := prepare(cfg, dir)
	check.NoError(t, err)
	if entries, _ := os.ReadDir(dir); len(entries) != 3 || request.StaleFiles != "" || request.Dir != dir {
		t.Errorf("directories %v, request %+v", entries, request.Config)
	}
	check.NoError(t, os.WriteFile(filepath.Join(dir, "host-3", "state"), nil, 0o644))
	request, err = prepare(cfg, dir)
	check.NoError(t, err)
	if !strings.Contains(request.StaleFiles, "files in host-3,") || !slices.Equal(request.Notes, []string{request.StaleFiles}) {
		t.Errorf("warning %q, notes %q", request.StaleFiles, request.Notes)
	}
	if _, err := prepare(Config{Command: []string{"no-such-command"}}, dir); err == nil {
		t.Error("an unknown command was accepted")
	}
}
