package filestore

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

func TestAFileIsNotConfirmedUnlessItsDirectoriesAreFlushed(t *testing.T) {
	s := open(t, scanOnceConfig(t.TempDir()))
	// A directory that is opened with O_PATH supports renames and can be closed, but cannot be flushed.
	top, err := os.OpenFile(s.cfg.Dir, unix.O_PATH, 0)
	if err != nil {
		t.Fatal(err)
	}
	names := []string{"file", "new/sub/file"}
	g := newTestGroup(t, s)
	for _, name := range names {
		g.add(name, fileguard.Terms{})
	}
	s.commits.next.dir(".").file = top
	s.commits.flushing.Unlock()
	g.commits.Wait()
	for _, name := range names {
		result, _ := g.results.Load(name)
		if err, _ := result.(error); !errors.Is(err, unix.EBADF) {
			t.Errorf("%s: Commit returns %v, want the error of the flush", name, err)
		}
	}
}

// failFlushOf makes the next group fail to flush a directory, and returns a function that removes the fault.
func failFlushOf(t *testing.T, s *Store, dir string) (repair func()) {
	t.Helper()
	file, err := os.OpenFile(filepath.Join(s.cfg.Dir, dir), unix.O_PATH, 0)
	if err != nil {
		t.Fatal(err)
	}
	g := &group{dirs: map[string]*groupDir{dir: {name: dir, file: file}}, done: make(chan struct{})}
	s.commits.next = g
	return func() {
		s.commits.next = nil
		_ = file.Close() // the group has closed it if it ran
	}
}

func TestANameIsFlushedBeforeItIsConfirmed(t *testing.T) {
	const name = "top/dir/file"
	confirm := func(t *testing.T, s *Store) error { return s.AwaitFlushed(name) }
	deliverOther := func(t *testing.T, s *Store) error { return deliver(t, s, "top/dir/other", nil) }
	remove := func(t *testing.T, s *Store) error { return s.Delete(t.Context(), name, time.Now()) }
	reopen := func(t *testing.T, s *Store) *Store {
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		return open(t, scanOnceConfig(s.cfg.Dir))
	}
	failing := func(change func(*testing.T, *Store) error) func(*testing.T, *Store) *Store {
		return func(t *testing.T, s *Store) *Store {
			failFlushOf(t, s, "top/dir")
			if err := change(t, s); !errors.Is(err, unix.EBADF) {
				t.Fatalf("the change returns %v, want the error of the flush", err)
			}
			return s
		}
	}
	rewrite := func(t *testing.T, s *Store) *Store {
		write(t, s.cfg.Dir, name, "by the user")
		return s
	}
	update := func(t *testing.T, s *Store) error { return deliver(t, s, name, []byte("v2")) }
	for title, c := range map[string]struct {
		before  func(*testing.T, *Store) *Store
		confirm func(*testing.T, *Store) error
		dir     string // must be flushed once
	}{
		"a file of an earlier process":      {reopen, confirm, "top/dir"},
		"its parents":                       {reopen, confirm, "."},
		"a new file below those parents":    {reopen, deliverOther, "top"},
		"a file that another program wrote": {rewrite, confirm, "top"},
		"a file whose flush has failed":     {failing(update), confirm, "top/dir"},
		"a deletion whose flush has failed": {failing(remove), remove, "top/dir"},
	} {
		t.Run(title, func(t *testing.T) {
			s := open(t, scanOnceConfig(t.TempDir()))
			if err := errors.Join(deliver(t, s, name, nil), deliver(t, s, "top/dir/kept", nil)); err != nil {
				t.Fatal(err)
			}
			s = c.before(t, s)
			failFlushOf(t, s, c.dir)
			if err := c.confirm(t, s); !errors.Is(err, unix.EBADF) {
				t.Errorf("got %v, want the error of the flush of %s", err, c.dir)
			}
			if err := c.confirm(t, s); err != nil {
				t.Errorf("after the disk has recovered: %v", err)
			}
		})
	}
}

func TestAFlushedNameIsNotFlushedAgain(t *testing.T) {
	s := open(t, scanOnceConfig(t.TempDir()))
	if err := deliver(t, s, "dir/file", nil); err != nil {
		t.Fatal(err)
	}
	defer failFlushOf(t, s, "dir")()
	if err := s.AwaitFlushed("dir/file"); err != nil {
		t.Error(err)
	}
}
