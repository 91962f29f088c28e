//go:build long

package rollout

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func sample(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name))
	check.NoError(t, err)
	return string(text)
}

// released returns the table that release 0.2.0 reads from a journal.
func released(t *testing.T, journal string) string {
	t.Helper()
	table := map[string]string{}
	for line := range strings.Lines(journal) {
		var entry engine.JournalEntry
		check.NoError(t, json.Unmarshal([]byte(line), &entry))
		table[entry.Path] = fmt.Sprintln(entry.Path, entry.Stage, cmp.Or(entry.SHA256, engine.NoContent), entry.Starts)
	}
	return strings.Join(slices.Sorted(maps.Values(table)), "")
}

// This repeats the history of the sample, which testdata/README.md describes.
func TestTheJournalHasTheStatesOfTheRelease(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := new(device).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		gw.publish(t, "older", "older")
		time.Sleep(2 * time.Second)
		lamp.Stop()
		ends := []error{nil, &execute.FailedError{Code: 1}, execute.ErrStopped}
		lamp.command = func(context.Context, *execute.Command) error { return ends[len(lamp.inputs)-1] }
		lamp.Start()
		for _, name := range []string{"ok", "failed", "due"} {
			time.Sleep(5 * time.Second)
			gw.publish(t, name, name)
		}
		time.Sleep(5 * time.Second)
		lamp.expectRuns(t, "ok failed due")
		if got, want := released(t, lamp.journal(t)), released(t, sample(t, "inbox-1/.results-1")); got != want {
			t.Errorf("got\n%swant\n%s", got, want)
		}
	})
}

func TestAReleasedJournalWithATornLineIsContinuedAsTheReleaseDoes(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := &device{command: succeed, prepare: func(dir string) error {
			if err := os.CopyFS(dir, os.DirFS("testdata/inbox-1")); err != nil {
				return err
			}
			return os.WriteFile(filepath.Join(dir, JournalName), []byte(sample(t, "inbox-1/.results-1")+`{"file":"due","sta`), 0o600)
		}}
		lamp.start(lan).expectRuns(t, "due")
		if got, want := released(t, lamp.journal(t)), released(t, sample(t, "continued.results-1")); got != want {
			t.Errorf("got\n%swant\n%s", got, want)
		}
	})
}

func TestACrashAfterTheRepairOfTheJournalDoesNotRepeatACommand(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := (&device{command: slowly(0, errors.New("bad image"))}).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		gw.publish(t, "fw", "v1")
		gw.finish(t)
		gw.Stop()
		lamp.Stop()
		damaged := `{"file":".","state":"held"}` + "\n" + strings.Repeat("\x00", 300)
		check.NoError(t, os.WriteFile(filepath.Join(lamp.dir, JournalName), []byte(damaged), 0o600))
		repaired, err := appendfile.Open[engine.JournalEntry](lamp.dir, JournalName, nil)
		check.NoError(t, err)
		check.NoError(t, repaired.Close())
		lamp.Start()
		time.Sleep(10 * time.Second)
		lamp.expectRuns(t, "v1")
	})
}

func TestNoCommandStartsWhileItsAttemptCannotBeRecorded(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		var isBroken atomic.Bool
		lamp := &device{command: succeed, flush: func() error {
			if isBroken.Load() {
				return errors.New("read-only")
			}
			return nil
		}}
		lamp.start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		gw.publish(t, "fw", "v1")
		gw.expectVerdicts(t, "CONFIRMED lamp")
		isBroken.Store(true)
		gw.publish(t, "fw", "v2")
		gw.run(5 * time.Second)
		lamp.expectRuns(t, "v1")
		isBroken.Store(false)
		gw.run(time.Minute)
		gw.expectVerdicts(t, "CONFIRMED lamp")
		lamp.expectRuns(t, "v1 v2")
	})
}

func TestAnAttemptThatCannotBeFlushedDoesNotCount(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := &device{command: succeed}
		var failures atomic.Int32
		lamp.flush = func() error {
			if entry, _ := lamp.receiver.journal.Get("fw"); entry.Starts > 0 && failures.Add(1) == 1 {
				return errors.New("read-only")
			}
			return nil
		}
		lamp.start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		gw.publish(t, "fw", "v1")
		time.Sleep(5 * time.Second)
		lamp.expectRuns(t, "")
		gw.expectVerdicts(t, "CONFIRMED lamp")
		lamp.Stop()
		if !slices.Contains(lamp.env, "ZYRE_ATTEMPT=1") || !strings.Contains(lamp.logged.String(), "saving the attempt count failed") {
			t.Errorf("the environment is %q, and the log is %s", lamp.env, &lamp.logged)
		}
	})
}

func TestNewReceiverErrors(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		h := newProbe(lan)
		c, err := content.Attach(h.mesh.Node(), content.Options{Inbox: h.dir})
		check.NoError(t, err)
		defer c.Close(t.Context())
		log := slog.New(slog.DiscardHandler)
		if _, err := NewReceiver(h.mesh, c, &Command{Inbox: filepath.Join(h.dir, "missing")}, log, Receiving{}); err == nil {
			t.Error("a receiver started without a journal")
		}
		first, err := NewReceiver(h.mesh, c, nil, log, Receiving{})
		check.NoError(t, err)
		if _, err := NewReceiver(h.mesh, c, &Command{Inbox: h.dir}, log, Receiving{}); err == nil {
			t.Error("two receivers share a node")
		}
		check.NoError(t, first.Close(t.Context()))
	})
}

func TestTheJournalIsFlushedBeforeAndAfterACommand(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		var steps []string
		lamp := new(device)
		lamp.flush = func() error {
			entry, _ := lamp.receiver.journal.Get("fw")
			steps = append(steps, fmt.Sprintf("flush %s/%d", entry.Stage, entry.Starts))
			return nil
		}
		lamp.command = func(context.Context, *execute.Command) error {
			steps = append(steps, "run")
			return nil
		}
		lamp.start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		gw.publish(t, "fw", "v1")
		gw.expectVerdicts(t, "CONFIRMED lamp")
		lamp.Stop()
		steps = slices.Compact(steps) // a flush without changes costs nothing
		if want := []string{"flush /0", "flush due/1", "run", "flush ok/0"}; !slices.Equal(steps, want) {
			t.Errorf("got %q", steps)
		}
	})
}
