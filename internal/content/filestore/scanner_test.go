package filestore

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// both runs a test with a directory that is watched, and with one that is only scanned.
func both(t *testing.T, test func(t *testing.T, cfg Config)) {
	for name, noWatch := range map[string]bool{"watched": false, "scanned": true} {
		t.Run(name, func(t *testing.T) {
			cfg := quick(t.TempDir())
			cfg.NoWatch = noWatch
			test(t, cfg)
		})
	}
}

// becomes waits until a file has this content.
func becomes(t *testing.T, s *Store, name, data string) filemq.Entry {
	t.Helper()
	want := sha256.Sum256([]byte(data))
	var e filemq.Entry
	for {
		st, err := s.Snapshot(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		for _, e = range st.Entries {
			if e.Path == name && !e.Deleted && e.SHA256 == want {
				return e
			}
		}
		next(t, s, st)
	}
}

// count waits until a store has that many files.
func count(t *testing.T, s *Store, want int) {
	t.Helper()
	for s.index.count() != want {
		st, err := s.Snapshot(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if s.index.count() != want {
			next(t, s, st)
		}
	}
}

// next waits for a change.
func next(t *testing.T, s *Store, st filemq.State) filemq.State {
	t.Helper()
	type result struct {
		st  filemq.State
		err error
	}
	got := make(chan result, 1)
	go func() {
		st, err := s.Changes(t.Context(), st.Revision)
		got <- result{st, err}
	}()
	select {
	case r := <-got:
		if r.err != nil {
			t.Fatal(r.err)
		}
		return r.st
	case <-time.After(soon):
		t.Fatalf("nothing changed after revision %d", st.Revision)
	}
	return st
}

func TestDirectoriesAreCreatedRemovedAndMoved(t *testing.T) {
	t.Parallel()
	both(t, func(t *testing.T, cfg Config) {
		s := open(t, cfg)
		write(t, cfg.Dir, "a/b/c/1", "1")
		write(t, cfg.Dir, "a/2", "2")
		entries(t, s, "a/2", "a/b/c/1")
		if err := os.Rename(filepath.Join(cfg.Dir, "a"), filepath.Join(cfg.Dir, "z")); err != nil {
			t.Fatal(err)
		}
		entries(t, s, "z/2", "z/b/c/1")
		write(t, cfg.Dir, "z/b/c/3", "3")
		entries(t, s, "z/2", "z/b/c/1", "z/b/c/3")
		write(t, cfg.Dir, "a/b/c/4", "4")
		entries(t, s, "a/b/c/4", "z/2", "z/b/c/1", "z/b/c/3")
		if err := os.RemoveAll(filepath.Join(cfg.Dir, "z")); err != nil {
			t.Fatal(err)
		}
		write(t, cfg.Dir, "z", "a file now")
		entries(t, s, "a/b/c/4", "z")
		if err := os.Rename(filepath.Join(cfg.Dir, "a"), filepath.Join(t.TempDir(), "a")); err != nil {
			t.Fatal(err)
		}
		if err := os.Symlink(t.TempDir(), filepath.Join(cfg.Dir, "a")); err != nil {
			t.Log(err)
		}
		entries(t, s, "z")
	})
}

func TestEditThatPreservesSizeAndTimeIsDetected(t *testing.T) {
	t.Parallel()
	both(t, func(t *testing.T, cfg Config) {
		s := open(t, cfg)
		file := filepath.Join(cfg.Dir, "f")
		for i := range 5 {
			text := fmt.Sprint("content ", i)
			write(t, cfg.Dir, "f", text)
			if runtime.GOOS != "windows" { // Windows has no ctime
				old := time.Unix(1_000_000_000, 0)
				if err := os.Chtimes(file, old, old); err != nil {
					t.Fatal(err)
				}
			}
			becomes(t, s, "f", text)
		}
	})
}

func stat(t *testing.T, file string) os.FileInfo {
	t.Helper()
	info, err := os.Stat(file)
	if err != nil {
		t.Fatal(err)
	}
	return info
}

func TestAFileThatGrowsIsNotPublishedBeforeItIsQuiet(t *testing.T) {
	long.Only(t)
	both(t, func(t *testing.T, cfg Config) {
		cfg.Quiet = 300 * time.Millisecond
		s := open(t, cfg)
		file, err := os.Create(filepath.Join(cfg.Dir, "log"))
		if err != nil {
			t.Fatal(err)
		}
		st, err := s.Snapshot(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		var last time.Time
		tick := time.NewTicker(20 * time.Millisecond)
		defer tick.Stop()
		for range 40 {
			if _, err := file.WriteString("a line\n"); err != nil {
				t.Fatal(err)
			}
			last = time.Now()
			<-tick.C
		}
		if err := file.Close(); err != nil {
			t.Fatal(err)
		}
		st = next(t, s, st)
		if e := st.Entries[0]; e.Path != "log" || e.Size != 40*7 {
			t.Errorf("published %v", &e)
		}
		if early := time.Since(last); early < cfg.Quiet {
			t.Errorf("published %v after the last write", early)
		}
	})
}

func TestSpecialFilesAreNotPublished(t *testing.T) {
	t.Parallel()
	both(t, func(t *testing.T, cfg Config) {
		outside := t.TempDir()
		write(t, outside, "secret", "secret")
		for name, target := range map[string]string{
			"link": filepath.Join(outside, "secret"), "dir": outside, "loop": ".", "inside": "plain",
		} {
			if err := os.Symlink(target, filepath.Join(cfg.Dir, name)); err != nil {
				t.Skip(err)
			}
		}
		pipe(t, filepath.Join(cfg.Dir, "pipe"))
		write(t, cfg.Dir, ".hidden", "x")
		write(t, cfg.Dir, ".git/config", "x")
		write(t, cfg.Dir, "a.ln", filepath.Join(outside, "secret"))
		write(t, cfg.Dir, "plain", "plain")
		s := open(t, cfg)
		entries(t, s, "plain")
		write(t, cfg.Dir, "zz", "later")
		entries(t, s, "plain", "zz")
	})
}

func TestTooManyFilesAreLeftOut(t *testing.T) {
	t.Parallel()
	cfg := quick(t.TempDir())
	cfg.Files = 2
	for i := range 5 {
		write(t, cfg.Dir, fmt.Sprint(i), strings.Repeat("x", i))
	}
	s := open(t, cfg)
	entries(t, s, "0", "1")
	_, err := s.Create(t.Context(), filemq.Entry{Path: "new", Size: 1})
	if !errors.Is(err, filemq.ErrFull) {
		t.Errorf("one more: %v", err)
	}
	p, err := s.Create(t.Context(), filemq.Entry{Path: "0", Size: 1})
	if err != nil {
		t.Fatal(err)
	}
	_ = p.Discard()
}

func TestDigestsAreCached(t *testing.T) {
	cfg := quick(t.TempDir())
	write(t, cfg.Dir, "f", "content")
	s := open(t, cfg)
	entries(t, s, "f")
	settled(t, s, "f")
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	// An unreadable file keeps its digest if its stamp is the same.
	if err := os.Chtimes(filepath.Join(cfg.Dir, "f"), time.Time{}, time.Time{}); err != nil {
		t.Fatal(err)
	}
	cfg.Quiet = time.Hour // so that no file is read from here on
	s = open(t, cfg)
	e := entries(t, s, "f")["f"]
	if want := sha256.Sum256([]byte("content")); e.SHA256 != want {
		t.Errorf("%v", &e)
	}
}

// settled waits until the digest of a file is final.
func settled(t *testing.T, s *Store, name string) {
	t.Helper()
	deadline := time.After(soon)
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for r := s.index.get(name); r == nil || !r.exact; r = s.index.get(name) {
		select {
		case <-tick.C:
		case <-deadline:
			t.Fatalf("%s: %+v", name, r)
		}
	}
}

func TestChangesWhileTheStoreWasClosed(t *testing.T) {
	cfg := quick(t.TempDir())
	for _, name := range []string{"gone", "edited", "same", "dir/gone"} {
		write(t, cfg.Dir, name, "before")
	}
	s := open(t, cfg)
	entries(t, s, "dir/gone", "edited", "gone", "same")
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"gone", "dir"} {
		if err := os.RemoveAll(filepath.Join(cfg.Dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	write(t, cfg.Dir, "edited", "after!")
	write(t, cfg.Dir, "new", "new")
	for range 2 { // the second time with the journal
		s = open(t, cfg)
		entries(t, s, "edited", "new", "same")
		becomes(t, s, "edited", "after!")
		st, err := s.Snapshot(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		deleted := 0
		for _, e := range st.Entries {
			if e.Deleted && strings.HasSuffix(e.Path, "gone") && time.Since(e.ModTime) < time.Minute {
				deleted++
			}
		}
		if deleted != 2 {
			t.Errorf("%d deletions, want 2: %v", deleted, st.Entries)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestPossiblyStaleDigestIsRecomputed(t *testing.T) {
	cfg := quick(t.TempDir())
	cfg.NoWatch = true
	write(t, cfg.Dir, "f", "content")
	s := open(t, cfg)
	entries(t, s, "f")
	settled(t, s, "f")
	// As if the file was written right after it was read, within a tick of its clock.
	r := *s.index.get("f")
	r.entry.SHA256[0]++
	r.exact = false
	s.index.put(&r)
	becomes(t, s, "f", "content")
}

func TestUnreadableDirectoryKeepsItsFiles(t *testing.T) {
	t.Parallel()
	both(t, func(t *testing.T, cfg Config) {
		write(t, cfg.Dir, "dir/sub/f", "f")
		write(t, cfg.Dir, "g", "g")
		s := open(t, cfg)
		entries(t, s, "dir/sub/f", "g")
		dir := filepath.Join(cfg.Dir, "dir", "sub")
		if err := os.Chmod(dir, 0); err != nil {
			t.Fatal(err)
		}
		defer os.Chmod(dir, 0o777)
		if _, err := os.ReadDir(dir); err == nil {
			t.Skip("this user can read everything")
		}
		if err := os.Remove(filepath.Join(cfg.Dir, "g")); err != nil {
			t.Fatal(err)
		}
		entries(t, s, "dir/sub/f")
		write(t, cfg.Dir, "h", "h")
		entries(t, s, "dir/sub/f", "h")
	})
}
