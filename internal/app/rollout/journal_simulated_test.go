package rollout

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/app/execute"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func sample(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name))
	check(t, err)
	return string(text)
}

// This repeats the history of the sample, which testdata/README.md describes.
func TestTheJournalHasTheBytesOfTheRelease(t *testing.T) {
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
		if got, want := lamp.journal(t), sample(t, "inbox-1/.results-1"); got != want {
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
		want := slices.Collect(strings.Lines(sample(t, "continued.results-1")))
		slices.Sort(want[:5]) // the release wrote a compacted journal in random order
		if got := lamp.journal(t); got != strings.Join(want, "") {
			t.Errorf("got\n%swant\n%s", got, strings.Join(want, ""))
		}
	})
}

func TestCommandsRunEvenIfTheJournalFails(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := new(device)
		lamp.command = func(context.Context, *execute.Command) error { return lamp.receiver.journal.Close() }
		lamp.start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		gw.publish(t, "fw", "v1")
		gw.expectVerdicts(t, "CONFIRMED lamp")
		lamp.Stop()
		// One failure is the entry of the success. The others are flushes: when idle, and at the end.
		log := lamp.logged.String()
		if strings.Count(log, JournalName+": write") != 1 || strings.Count(log, "cannot store a result") < 3 {
			t.Errorf("the log is %s", log)
		}
	})
}

func TestNewReceiverErrors(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		h := newProbe(lan)
		c, err := content.Attach(h.mesh.Node(), content.Options{Inbox: h.dir})
		check(t, err)
		defer c.Close(t.Context())
		log := slog.New(slog.DiscardHandler)
		if _, err := NewReceiver(h.mesh, c, &Command{Inbox: filepath.Join(h.dir, "missing")}, log); err == nil {
			t.Error("a receiver started without a journal")
		}
		first, err := NewReceiver(h.mesh, c, nil, log)
		check(t, err)
		if _, err := NewReceiver(h.mesh, c, &Command{Inbox: h.dir}, log); err == nil {
			t.Error("two receivers share a node")
		}
		check(t, first.Close(t.Context()))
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
		// The first flush is that of the baseline, and the last that of the shutdown.
		if want := []string{"flush /0", "flush due/1", "run", "flush ok/0", "flush ok/0"}; !slices.Equal(steps, want) {
			t.Errorf("got %q", steps)
		}
	})
}
