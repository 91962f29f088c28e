//go:build long && linux

package releases

import (
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/zyremesh/go-zyre/internal/suite/compat"
)

// concurrentScripts limits how many scripts run concurrently, each with both programs. They mostly wait, so
// -parallel does not apply.
const concurrentScripts = 10

// startInterval spreads out the starts, which need most of the CPU time.
const startInterval = 400 * time.Millisecond

func TestScriptsBehaveAsInTheRelease(t *testing.T) {
	old := released(t)
	starts := time.NewTicker(startInterval)
	defer starts.Stop()
	var cells errgroup.Group
	cells.SetLimit(concurrentScripts)
	for _, s := range slices.Backward(scripts) { // The longest ones are at the end.
		for _, c := range conditions {
			if !s.runsUnder(c) {
				continue
			}
			cells.Go(func() error {
				t.Run(s.name+"/"+string(c), func(t *testing.T) {
					<-starts.C
					s.compare(t, c, old)
				})
				return nil
			})
		}
	}
	cells.Wait()
}

func (s script) runsUnder(c condition) bool { return c != silentNode || !s.hasNoNode }

// compare checks that the script's outcomes differ in exactly the intended ways.
func (s script) compare(t *testing.T, c condition, old string) {
	var then, now outcome
	var runs sync.WaitGroup
	for program, result := range map[string]*outcome{old: &then, current: &now} {
		runs.Go(func() {
			t.Run(filepath.Base(program), func(t *testing.T) { *result = s.runWith(t, program, c) })
		})
	}
	runs.Wait()
	if t.Failed() {
		return
	}
	t.Logf("current: %v", now)
	if now.delivered != s.want {
		t.Errorf("delivered %q, want %q", now.delivered, s.want)
	}
	if got, want := then.changeTo(now), strings.Join(intendedChanges(s.name, c), "; "); got != want {
		t.Errorf("since %s, the change is %q, but scripts_changes_test.go lists %q\nrelease: %v", compat.Version(), got, want, then)
	}
}

func intendedChanges(script string, c condition) (differences []string) {
	for _, change := range changes {
		if slices.Contains(change.under, c) && change.scripts[script] != "" {
			differences = append(differences, change.scripts[script])
		}
	}
	return differences
}

// Each change needs its upgrade step, and a script that would notice if it were undone.
func TestIntendedChangesAreChecked(t *testing.T) {
	for _, change := range changes {
		compat.CheckStep(t, "../../../..", change.step)
		if len(change.scripts) == 0 || len(change.under) == 0 {
			t.Errorf("%v lacks a script or a condition", change)
		}
		for name, difference := range change.scripts {
			isCompared := func(s script) bool { return s.name == name && slices.ContainsFunc(change.under, s.runsUnder) }
			if difference == "" || !slices.ContainsFunc(scripts, isCompared) {
				t.Errorf("the change of %q is empty, or no such script runs under %q", name, change.under)
			}
		}
	}
}
