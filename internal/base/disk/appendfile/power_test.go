package appendfile

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestDamageIsSkippedCopiedAndReportedOnce(t *testing.T) {
	const a, b = `{"k":"a","v":1}`, `{"k":"b","v":2}`
	zeros := strings.Repeat("\x00", 5000)
	both := []row{{"a", 1}, {"b", 2}}
	for name, c := range map[string]struct {
		text    string
		skipped int64
		rows    []row
	}{
		"empty":                {"", 0, nil},
		"blank line":           {a + "\n\n" + b, 0, both},
		"only zeros":           {zeros, 5000, nil},
		"one zero":             {"\x00", 1, nil},
		"zero tail":            {a + "\n" + b + "\n" + zeros, 5000, both},
		"zeros for a newline":  {a + zeros + b + "\n", 5000, both},
		"zeros within records": {a + "\n" + b[:4] + zeros + b[9:] + "\n", 5011, both[:1]},
		"torn":                 {a + "\n" + b[:7], 7, both[:1]},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			l := open(t, dir, c.text, nil)
			var want Damage
			if c.skipped > 0 {
				path := filepath.Join(dir, "log")
				want = Damage{path, c.skipped, path + ".damaged"}
			}
			if l.Damage() != want || !slices.Equal(l.All(), c.rows) {
				t.Fatalf("got %v with %+v, want %v with %+v", l.All(), l.Damage(), c.rows, want)
			}
			var out bytes.Buffer
			l.Damage().Report(slog.New(slog.NewTextHandler(&out, nil)), "rows are lost")
			if strings.Contains(out.String(), "rows are lost") != (c.skipped > 0) {
				t.Errorf("the log contains %q", &out)
			}
			if saved, _ := os.ReadFile(want.Copy); c.skipped > 0 && string(saved) != c.text {
				t.Errorf("the copy contains %q", saved)
			}
			check.NoError(t, l.Close())
			again, err := Open[row](dir, "log", nil)
			check.NoError(t, err)
			defer again.Close()
			if again.Damage().Bytes != 0 || !slices.Equal(again.All(), c.rows) {
				t.Errorf("the second Open found %v with %+v", again.All(), again.Damage())
			}
		})
	}
}

func TestOpenSucceedsIfTheDamagedFileCannotBeCopied(t *testing.T) {
	dir := t.TempDir()
	check.NoError(t, os.MkdirAll(filepath.Join(dir, "log.damaged.new", "blocked"), 0o700))
	if d := open(t, dir, "\x00", nil).Damage(); d.Bytes != 1 || d.Copy != "" {
		t.Errorf("got %+v", d)
	}
}

func TestSyncFlushesOnlyNewRecords(t *testing.T) {
	l := open(t, t.TempDir(), "", nil)
	flushes := 0
	l.flush = func(*os.File) error { flushes++; return nil }
	for i, step := range []struct {
		err  func() error
		want int
	}{
		{l.Sync, 0},
		{func() error { return errors.Join(l.Put(row{"a", 1}), l.Put(row{"b", 1})) }, 0},
		{l.Sync, 1},
		{func() error { return errors.Join(l.Put(row{"a", 1}), l.Sync()) }, 1},
		{func() error { return errors.Join(l.Put(row{"a", 2}), l.Close()) }, 2},
	} {
		if err := step.err(); err != nil || flushes != step.want {
			t.Fatalf("step %d: %d flushes, want %d; error %v", i, flushes, step.want, err)
		}
	}
}

func TestRecordsPutDuringAFlushShareTheNextOne(t *testing.T) {
	l := open(t, t.TempDir(), "", nil)
	var syncs sync.WaitGroup
	flushes := 0
	l.flush = func(*os.File) error {
		flushes++
		if flushes > 1 {
			return nil
		}
		for v := range 10 {
			check.NoError(t, l.Put(row{"b", v + 1}))
		}
		for range 10 {
			syncs.Go(func() { _ = l.Sync() })
		}
		return nil
	}
	check.NoError(t, errors.Join(l.Put(row{"a", 1}), l.Sync()))
	syncs.Wait()
	if flushes != 2 {
		t.Errorf("%d flushes, want 2", flushes)
	}
}

func TestSyncRewritesTheFileAfterAFailedFlush(t *testing.T) {
	l := open(t, t.TempDir(), "", nil)
	errDisk := errors.New("disk error")
	l.flush = func(*os.File) error { return errDisk }
	check.NoError(t, errors.Join(l.Put(row{"a", 1}), l.Put(row{"a", 2})))
	if err := l.Sync(); !errors.Is(err, errDisk) {
		t.Fatalf("got %v", err)
	}
	check.NoError(t, l.root.MkdirAll("log.new/blocked", 0o700))
	if err := l.Sync(); err == nil {
		t.Fatal("Sync succeeded without rewriting the file")
	}
	check.NoError(t, l.root.RemoveAll("log.new"))
	check.NoError(t, l.Sync())
	expect(t, l, "{\"k\":\"a\",\"v\":2}\n", row{"a", 2})
	check.NoError(t, l.Sync()) // nothing is left to flush
}
