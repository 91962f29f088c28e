//go:build long && linux

package releases

import (
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
)

// concurrentScripts limits how many scripts run concurrently, each with three programs. They mostly wait, so
// -parallel does not apply.
const concurrentScripts = 10

// startInterval spreads out the starts, which need most of the CPU time.
const startInterval = 400 * time.Millisecond

func lastTwoReleases() []release { return releases[len(releases)-2:] }

func TestScriptsBehaveAsInReleases(t *testing.T) {
	released := programsOf(t, lastTwoReleases())
	starts := time.NewTicker(startInterval)
	defer starts.Stop()
	var cells errgroup.Group
	cells.SetLimit(concurrentScripts)
	for _, s := range slices.Backward(scripts) { // The longest ones are at the end.
		for _, c := range conditions {
			if c == silentNode && s.hasNoNode {
				continue
			}
			cells.Go(func() error {
				t.Run(s.name+"/"+string(c), func(t *testing.T) {
					<-starts.C
					s.compare(t, c, released)
				})
				return nil
			})
		}
	}
	cells.Wait()
}

// compare checks that the script's outcomes differ in exactly the intended ways.
func (s script) compare(t *testing.T, c condition, released []string) {
	outcomes := make([]outcome, len(released)+1)
	var runs sync.WaitGroup
	for i, program := range append([]string{current}, released...) {
		runs.Go(func() {
			t.Run(filepath.Base(program), func(t *testing.T) { outcomes[i] = s.runWith(t, program, c) })
		})
	}
	runs.Wait()
	if t.Failed() {
		return
	}
	now := outcomes[0]
	t.Logf("current: %v", now)
	if now.delivered != s.want {
		t.Errorf("delivered %q, want %q", now.delivered, s.want)
	}
	for i, then := range outcomes[1:] {
		commit := filepath.Base(released[i])
		want, reason := intendedChange(s, c, commit)
		if got := then.changeTo(now); got != want {
			t.Errorf("since %s, the change is %q, want %q (%s)\nrelease: %v", commit, got, want, reason, then)
		}
	}
}

func intendedChange(s script, c condition, commit string) (difference, reason string) {
	for _, change := range changes {
		if change.since == commit && slices.Contains(change.under, c) && change.scripts[s.name] != "" {
			return change.scripts[s.name], change.reason
		}
	}
	return "", "none is listed as intended"
}

// A change that no cell looks up could never fail.
func TestIntendedChangesAreChecked(t *testing.T) {
	for _, change := range changes {
		if !slices.ContainsFunc(lastTwoReleases(), func(r release) bool { return r.commit == change.since }) {
			t.Errorf("%s is not one of the last two releases: delete its changes", change.since)
		}
		if change.reason == "" || len(change.under) == 0 {
			t.Fatalf("%v lacks a reason or a condition", change)
		}
		for name := range change.scripts {
			i := slices.IndexFunc(scripts, func(s script) bool { return s.name == name })
			if i < 0 {
				t.Errorf("there is no script %q", name)
			} else if _, reason := intendedChange(scripts[i], change.under[0], change.since); reason != change.reason {
				t.Errorf("the change of %q since %s is empty, or is listed twice", name, change.since)
			}
		}
	}
}
