package filestore

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// A testGroup commits files as exactly one group, in the order in which they were added. Each file
// contains its name.
type testGroup struct {
	t       *testing.T
	s       *Store
	parts   map[string]*partial
	commits sync.WaitGroup
	results sync.Map
}

func newTestGroup(t *testing.T, s *Store) *testGroup {
	s.commits.flushing.Lock()
	return &testGroup{t: t, s: s, parts: map[string]*partial{}}
}

// add returns when the file has joined the group.
func (g *testGroup) add(name string, terms fileguard.Terms) {
	ctx := g.t.Context()
	is := announced(name, []byte(name))
	p, err := g.s.CreateWith(is, terms)
	if err == nil {
		_, err = p.WriteAt([]byte(name), 0)
	}
	if err != nil {
		g.t.Fatal(err)
	}
	g.parts[name] = p.(*partial)
	g.commits.Go(func() {
		if terms.Receipts == nil {
			_, err = p.CommitWith(ctx, is, terms)
		} else {
			_, err = terms.Commit(ctx, p, is, fileguard.Receipt{Sender: "ann"}, func(filemq.SHA256, bool) (filemq.SHA256, error) { return filemq.SHA256{}, nil })
		}
		g.results.Store(name, err)
	})
	for g.size() < len(g.parts) {
		if err, hasEnded := g.results.Load(name); hasEnded {
			g.t.Fatalf("%s did not wait for its group: %v", name, err)
		}
		runtime.Gosched()
	}
}

func (g *testGroup) size() int {
	g.s.commits.mu.Lock()
	defer g.s.commits.mu.Unlock()
	if g.s.commits.next == nil {
		return 0
	}
	return len(g.s.commits.next.files)
}

// commit commits the group. Exactly the files in failures must fail, and the others must be stored.
func (g *testGroup) commit(failures map[string]error) {
	g.t.Helper()
	g.s.commits.flushing.Unlock()
	g.commits.Wait()
	for name := range g.parts {
		result, _ := g.results.Load(name)
		if err, _ := result.(error); !errors.Is(err, failures[name]) {
			g.t.Errorf("%s: got %v, want %v", name, err, failures[name])
		}
		text, _ := os.ReadFile(filepath.Join(g.s.cfg.Dir, name))
		if isStored := string(text) == name; isStored != (failures[name] == nil) {
			g.t.Errorf("%s contains %q", name, text)
		}
	}
}

func TestABadFileFailsAloneInItsGroup(t *testing.T) {
	s := open(t, scanOnceConfig(t.TempDir()))
	receipts, err := fileguard.Open(s.cfg.Dir, ".senders", nil)
	if err != nil {
		t.Fatal(err)
	}
	errDenied := errors.New("denied")
	g := newTestGroup(t, s)
	g.add("dir/denied", fileguard.Terms{Permit: func() error { return errDenied }})
	g.add("dir/no-receipt", fileguard.Terms{Receipts: receipts})
	for _, name := range []string{"dir/first", "dir/unflushed", "dir/first/below", "dir/sub/file", "dir/sub", "dir/last"} {
		g.add(name, fileguard.Terms{})
	}
	// Closed files cannot be flushed.
	if err := errors.Join(receipts.Close(), g.parts["dir/unflushed"].file.Close()); err != nil {
		t.Fatal(err)
	}
	g.commit(map[string]error{
		"dir/denied": errDenied, "dir/no-receipt": fs.ErrClosed, "dir/unflushed": fs.ErrClosed,
		"dir/first/below": fs.ErrExist, "dir/sub": fs.ErrExist,
	})
}

func TestAGroupNoticesChangedDirectories(t *testing.T) {
	s := open(t, scanOnceConfig(t.TempDir()))
	outside := t.TempDir()
	at := func(name string) string { return filepath.Join(s.cfg.Dir, name) }
	if err := os.Symlink(outside, at("link")); err != nil {
		t.Skip(err)
	}
	dirs := []string{"renamed", "removed", "linked"}
	for _, dir := range dirs {
		if err := deliver(t, s, dir+"/old", nil); err != nil {
			t.Fatal(err)
		}
	}
	g := newTestGroup(t, s)
	for _, dir := range dirs {
		g.add(dir+"/new", fileguard.Terms{})
	}
	err := errors.Join(os.Rename(at("renamed"), filepath.Join(outside, "renamed")), os.RemoveAll(at("removed")),
		os.RemoveAll(at("linked")), os.Rename(at("link"), at("linked")))
	if err != nil {
		t.Error(err)
	}
	g.commit(map[string]error{"linked/new": fs.ErrExist})
	for _, name := range []string{"new", "renamed/new"} {
		if _, err := os.Lstat(filepath.Join(outside, name)); err == nil {
			t.Errorf("%s was stored outside the inbox", name)
		}
	}
}

func TestAFailedDirectoryFlushFailsTheFilesThatDependOnIt(t *testing.T) {
	closed, err := os.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	_ = closed.Close() // so that flushing it fails
	s := open(t, scanOnceConfig(t.TempDir()))
	for _, name := range []string{"old/sub/first", "parent/first"} {
		if err := deliver(t, s, name, nil); err != nil {
			t.Fatal(err)
		}
	}
	g := &group{dirs: map[string]*groupDir{"old": {name: "old", file: closed}, "parent": {name: "parent", file: closed}}}
	mustFail := map[string]bool{"old/a": true, "old/sub/a": false, "parent/new/a": true, "parents/a": false, "a": false}
	for name := range mustFail {
		g.files = append(g.files, &pendingCommit{entry: &filemq.Entry{Path: name}, dir: g.dir(path.Dir(name))})
	}
	s.flushDirs(g)
	for _, c := range g.files {
		if errors.Is(c.err, fs.ErrClosed) != mustFail[c.entry.Path] {
			t.Errorf("%s: got %v", c.entry.Path, c.err)
		}
	}
}

// A second sender of the same content takes the listing as its confirmation.
func TestAFileIsListedOnlyOnceItsDirectoryIsFlushed(t *testing.T) {
	s := open(t, scanOnceConfig(t.TempDir()))
	g := newTestGroup(t, s)
	g.add("first", fileguard.Terms{})
	var listing sync.WaitGroup
	var hasReturned atomic.Bool
	afterFirstRename := func() error {
		listing.Go(func() {
			if _, err := s.Snapshot(t.Context()); err != nil {
				t.Error(err)
			}
			hasReturned.Store(true)
		})
		for range 1000 {
			runtime.Gosched()
		}
		if hasReturned.Load() {
			t.Error("Snapshot returned between the rename of a file and the flush of its directory")
		}
		return nil
	}
	g.add("second", fileguard.Terms{Permit: afterFirstRename})
	g.commit(nil)
	listing.Wait()
}
