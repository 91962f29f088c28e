package filestore

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// grow appends to a file until the test ends or stop is called.
func grow(t *testing.T, file string) (stop func()) {
	t.Helper()
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o666)
	if err != nil {
		t.Fatal(err)
	}
	quit, done := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(done)
		defer f.Close()
		tick := time.NewTicker(5 * time.Millisecond)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				if _, err := f.WriteString("line\n"); err != nil {
					t.Error(err)
				}
			case <-quit:
				return
			}
		}
	}()
	stop = func() {
		if quit != nil {
			close(quit)
			<-done
			quit = nil
		}
	}
	t.Cleanup(stop)
	return stop
}

func TestAGrowingFileIsPublishedAsSnapshots(t *testing.T) {
	long.Only(t)
	t.Parallel()
	both(t, func(t *testing.T, cfg Config) {
		cfg.Snapshot = 200 * time.Millisecond
		cfg.Quiet = time.Second
		file := filepath.Join(cfg.Dir, "log")
		stop := grow(t, file)
		s := open(t, cfg)
		first := entries(t, s, "log")["log"]
		for e := first; e.Size <= first.Size; e = entries(t, s, "log")["log"] {
			st, err := s.Snapshot(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if st.Entries[0].Size == first.Size {
				next(t, s, st)
			}
		}
		// The last snapshot can be read while the file grows.
		c, err := s.Open(t.Context(), "log")
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		is := c.Entry()
		text, err := io.ReadAll(io.NewSectionReader(c, 0, is.Size))
		if err != nil || int64(len(text)) != is.Size || strings.Trim(string(text), "line\n") != "" {
			t.Errorf("%d bytes of %d, %v", len(text), is.Size, err)
		}
		stop()
		all, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		becomes(t, s, "log", string(all))
	})
}

// Without Snapshot, Settle does not wait for a file that is never quiet.
func TestSettleSkipsFilesThatKeepChanging(t *testing.T) {
	l := &scanner{s: &Store{index: newIndex(1)}, log: Config{}.withDefaults().Logger, lastProblem: map[string]string{}}
	now := time.Unix(1000, 0)
	w := pendingFile{at: fileState{stamp: stamp{size: 1}}, due: now.Add(time.Second), since: now.Add(-time.Second)}
	l.pending = map[string]pendingFile{"log": w}
	if !l.waiting(now) {
		t.Error("a file that changed a second ago is not waited for")
	}
	w.since = now.Add(-maxUnstableTime)
	l.pending["log"] = w
	if l.waiting(now) || l.lastProblem["log"] == "" {
		t.Error("a file that has changed all the time is waited for, or not named")
	}
	l.s.index.put(&record{entry: filemq.Entry{Path: "log"}, at: w.at})
	w.since = now
	l.pending["log"] = w
	if l.waiting(now) {
		t.Error("a file that is published is waited for")
	}
}
