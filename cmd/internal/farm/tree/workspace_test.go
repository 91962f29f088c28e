package tree

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

const kib = 1 << 10

func mustOpenWorkspace(t *testing.T, dir string, limit int64) *Workspace {
	w, err := OpenWorkspace(t.Context(), dir, limit)
	check.NoError(t, err)
	return w
}

// use acquires a checkout, and writes a file of that size into its tree.
func use(t *testing.T, w *Workspace, origin string, size int64) *Checkout {
	t.Helper()
	c, err := w.Acquire(t.Context(), origin, size)
	check.NoError(t, err)
	t.Cleanup(func() { c.lock.Close() })
	check.NoError(t, os.WriteFile(filepath.Join(c.Tree, "f"), make([]byte, size), 0o644))
	return c
}

func TestAnOriginKeepsItsFolderUnlessRunsOverlap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		first := use(t, mustOpenWorkspace(t, dir, 100*kib), "host:/src/my-app", 4*kib)
		other := mustOpenWorkspace(t, dir, 100*kib) // another worker
		second := use(t, other, "host:/src/my-app", 4*kib)
		if first.Tree == second.Tree || !strings.Contains(first.Tree, "zyre-my-app-") {
			t.Errorf("%s and %s", first.Tree, second.Tree)
		}
		time.AfterFunc(handoverWait/2, func() { first.Release() })
		if third := use(t, other, "host:/src/my-app", 4*kib); third.Tree != first.Tree {
			t.Errorf("the next run has %s", third.Tree)
		}
		if odd := use(t, other, "../../..", 4*kib); filepath.Join(odd.Tree, "../../..") != other.dir {
			t.Errorf("%s leads out", odd.Tree)
		}
	})
}

func TestIdleCheckoutsMakeRoom(t *testing.T) {
	dir := t.TempDir()
	foreign := filepath.Join(dir, "zyre-notes", sizeFile)
	check.NoError(t, os.Mkdir(filepath.Dir(foreign), 0o755))
	check.NoError(t, os.WriteFile(foreign, []byte("999999999"), 0o644))
	w := mustOpenWorkspace(t, dir, 100*kib)
	old, recent, busy := use(t, w, "old", 32*kib), use(t, w, "recent", 32*kib), use(t, w, "busy", 32*kib)
	check.NoError(t, errors.Join(old.Release(), recent.Release()))
	check.NoError(t, os.Chtimes(filepath.Join(dir, old.name, sizeFile), time.Time{}, time.Unix(1e9, 0)))
	use(t, w, "new", 32*kib)
	if disk.Exists(old.Tree) || !disk.Exists(recent.Tree) || !disk.Exists(busy.Tree) {
		t.Errorf("old %v, recent %v, busy %v", disk.Exists(old.Tree), disk.Exists(recent.Tree), disk.Exists(busy.Tree))
	}
	if _, err := w.Acquire(t.Context(), "crowded", 40*kib); !errors.Is(err, ErrWorkspaceFull) {
		t.Errorf("beside two runs: %v", err)
	}
	if _, err := w.Acquire(t.Context(), "large", 101*kib); err == nil || !strings.Contains(err.Error(), "--workspace-size") {
		t.Errorf("a tree beyond the limit: %v", err)
	}
	if !disk.Exists(foreign) || !disk.Exists(busy.Tree) {
		t.Error("a user's folder or a busy checkout was removed")
	}
}

func TestAFullDiskCostsIdleCheckouts(t *testing.T) {
	w := mustOpenWorkspace(t, t.TempDir(), 1<<30)
	old, recent := use(t, w, "old", 4*kib), use(t, w, "recent", 4*kib)
	check.NoError(t, os.Chmod(old.path(""), 0o500)) // as a job might
	check.NoError(t, errors.Join(old.Release(), recent.Release()))
	check.NoError(t, os.Chtimes(filepath.Join(w.dir, old.name, sizeFile), time.Time{}, time.Unix(1e9, 0)))
	w.hasFree = func(string, int64) bool { return !disk.Exists(old.Tree) }
	use(t, w, "new", 4*kib)
	if disk.Exists(old.Tree) || !disk.Exists(recent.Tree) {
		t.Errorf("old %v, recent %v", disk.Exists(old.Tree), disk.Exists(recent.Tree))
	}
}

func TestOnlyTheRunThatGrowsIsStopped(t *testing.T) {
	w := mustOpenWorkspace(t, t.TempDir(), 100*kib)
	modest, greedy := use(t, w, "modest", 32*kib), use(t, w, "greedy", 4*kib)
	check.NoError(t, os.WriteFile(filepath.Join(greedy.Cache, "c"), make([]byte, 80*kib), 0o644))
	if err := greedy.Check(t.Context()); err == nil {
		t.Error("the greedy run continues")
	}
	check.NoError(t, errors.Join(modest.Check(t.Context()), greedy.Release(), modest.Release()))
	if disk.Exists(greedy.Cache) || !disk.Exists(modest.Tree) {
		t.Errorf("greedy %v, modest %v", disk.Exists(greedy.Cache), disk.Exists(modest.Tree))
	}
}
