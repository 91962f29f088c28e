package tree

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func fill(t *testing.T, dir string, size int64) {
	t.Helper()
	check.NoError(t, os.WriteFile(filepath.Join(dir, "f"), make([]byte, size), 0o644))
}

// idle leaves a released checkout that was last used at the given second.
func idle(t *testing.T, w *Workspace, origin string, size, second int64) *Checkout {
	t.Helper()
	c := use(t, w, origin, size)
	check.NoError(t, c.Release())
	check.NoError(t, os.Chtimes(filepath.Join(w.dir, c.name, sizeFile), time.Time{}, time.Unix(1e9+second, 0)))
	return c
}

func TestCheckoutNames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := mustOpenWorkspace(t, t.TempDir(), 100*kib)
		long := "h:/" + strings.Repeat("x", 40)
		first := use(t, w, long, 0)
		began := time.Now()
		second, third := use(t, w, long, 0), use(t, w, long, 0)
		if !regexp.MustCompile(`^zyre-x{32}-[0-9a-f]{8}$`).MatchString(first.name) || second.name != first.name+"-2" || third.name != first.name+"-3" {
			t.Errorf("%s, %s, %s", first.name, second.name, third.name)
		}
		if other := use(t, w, "other "+long, 0); strings.HasPrefix(other.name, first.name) || time.Since(began) != 4*time.Second {
			t.Errorf("another host got %s, after %v", other.name, time.Since(began))
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := w.Acquire(ctx, long, 0); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("a canceled wait: %v", err)
		}
	})
}

func TestTheWorkspaceLockIsExclusive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := mustOpenWorkspace(t, t.TempDir(), kib)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		err := w.withLock(ctx, func() error { return w.withLock(ctx, func() error { return nil }) })
		if !errors.Is(err, context.DeadlineExceeded) || !disk.Exists(filepath.Join(w.dir, "zyre-workspace.lock")) {
			t.Errorf("got %v", err)
		}
	})
}

func TestAnExactFitEvictsNothing(t *testing.T) {
	w := mustOpenWorkspace(t, t.TempDir(), 64*kib)
	old := idle(t, w, "old", 32*kib, 0)
	recent := idle(t, w, "recent", 32*kib, 1)
	if mustOpenWorkspace(t, w.dir, 64*kib); !disk.Exists(old.Tree) {
		t.Error("evicted at the limit")
	}
	if mustOpenWorkspace(t, w.dir, 64*kib-1); disk.Exists(old.path("")) || !disk.Exists(recent.Tree) {
		t.Error("a lower limit did not evict exactly the older checkout")
	}
	whole := use(t, w, "whole", 64*kib)
	check.NoError(t, whole.Check(t.Context()))
	if _, err := w.Acquire(t.Context(), "more", 1); !errors.Is(err, ErrWorkspaceFull) {
		t.Errorf("next to a reservation of everything: %v", err)
	}
	if others, _ := w.others(whole.name); len(others) != 1 || others[0].size != 0 {
		t.Errorf("the rejected checkout cannot be evicted: %v", others)
	}
}

func TestTheNumberOfCheckoutsIsLimited(t *testing.T) {
	w := mustOpenWorkspace(t, t.TempDir(), 1<<30)
	for i := range 63 {
		dir := filepath.Join(w.dir, fmt.Sprint("zyre-", i))
		size := filepath.Join(dir, sizeFile)
		check.NoError(t, errors.Join(os.MkdirAll(filepath.Join(dir, treeDir), 0o700), os.WriteFile(size, []byte("0\n"), 0o600), os.WriteFile(size+".lock", nil, 0o600)))
		check.NoError(t, os.Chtimes(size, time.Time{}, time.Unix(1e9+int64(i), 0)))
	}
	c := use(t, w, "last that fits", 0)
	similar := c.Similar()
	for _, root := range similar {
		root.Close()
	}
	if len(similar) != 8 || similar[0].Name() != filepath.Join(w.dir, "zyre-62", treeDir) || !disk.Exists(filepath.Join(w.dir, "zyre-0")) {
		t.Errorf("%d similar trees, starting with %s", len(similar), similar[0].Name())
	}
	if use(t, w, "one more", 0); disk.Exists(filepath.Join(w.dir, "zyre-0")) || !disk.Exists(filepath.Join(w.dir, "zyre-1")) {
		t.Error("did not evict exactly the oldest checkout")
	}
}

func TestWhenTheCacheIsKept(t *testing.T) {
	for _, c := range []struct {
		treeSize           int64
		diskHasSpace, want bool
	}{{32 * kib, true, true}, {32*kib + 1, true, false}, {4 * kib, false, false}} {
		w := mustOpenWorkspace(t, t.TempDir(), 64*kib)
		first := use(t, w, "a", 4*kib)
		fill(t, first.Cache, 32*kib)
		check.NoError(t, first.keep([]string{"f"}))
		check.NoError(t, first.Release())
		var needed int64
		w.hasFree = func(_ string, bytes int64) bool {
			needed = bytes
			return c.diskHasSpace
		}
		second := use(t, w, "a", c.treeSize)
		if disk.Exists(filepath.Join(second.Cache, "f")) != c.want || !disk.Exists(second.Cache) || needed != c.treeSize-4*kib+1<<20 {
			t.Errorf("%+v: the cache is wrong, or %d bytes were needed on disk", c, needed)
		}
		if kept, err := second.kept(new(Manifest)); err != nil || (kept != nil) != c.want {
			t.Errorf("%+v: the files of the setup must share the fate of the cache, got %q, %v", c, kept, err)
		}
	}
}

func TestKeptFilesMakeWayForTheSourcesOnAFullDisk(t *testing.T) {
	for _, diskHasSpace := range []bool{true, false} {
		w := mustOpenWorkspace(t, t.TempDir(), 64*kib)
		c := use(t, w, "a", 4*kib)
		check.NoError(t, c.keep([]string{"f"}))
		w.hasFree = func(string, int64) bool { return diskHasSpace }
		_, err := c.Restore(t.Context(), new(Manifest), open(t, c.Tree))
		check.NoError(t, err)
		if disk.Exists(filepath.Join(c.Tree, "f")) != diskHasSpace || disk.Exists(c.path(keptFile)) != diskHasSpace {
			t.Errorf("want the file and its record to exist: %t", diskHasSpace)
		}
	}
}

func TestARunMayUseItsShareOfAFullWorkspace(t *testing.T) {
	w := mustOpenWorkspace(t, t.TempDir(), 96*kib)
	large, small := use(t, w, "large", 80*kib), use(t, w, "small", 4*kib)
	fill(t, small.Cache, 44*kib) // half of the workspace, with its tree
	check.NoError(t, errors.Join(small.Check(t.Context()), large.Check(t.Context())))
	fill(t, small.Cache, 44*kib+1)
	fill(t, large.Cache, 1)
	if small.Check(t.Context()) == nil || large.Check(t.Context()) == nil {
		t.Error("a run exceeds both its share and its reservation")
	}
}

func TestGrowthEvictsOnlyIfThatHelps(t *testing.T) {
	w := mustOpenWorkspace(t, t.TempDir(), 64*kib)
	old := idle(t, w, "old", 4*kib, 0)
	c := use(t, w, "growing", 4*kib)
	fill(t, c.Tree, 64*kib+1)
	if c.Check(t.Context()) == nil || !disk.Exists(old.Tree) {
		t.Error("a run over the limit continued, or caused an eviction")
	}
	fill(t, c.Tree, 64*kib)
	if err := c.Check(t.Context()); err != nil || disk.Exists(old.Tree) {
		t.Errorf("a run at the limit: %v", err)
	}
}

func TestADamagedSizeIsMeasured(t *testing.T) {
	w := mustOpenWorkspace(t, t.TempDir(), 100*kib)
	c := idle(t, w, "a", 8*kib, 0)
	const measured = (8 + 5*4) * kib // the file, three directories, the size file and its lock
	for text, want := range map[string]int64{"": measured, "-1\n": measured, "7\n": 7} {
		check.NoError(t, os.WriteFile(filepath.Join(w.dir, c.name, sizeFile), []byte(text), 0o600))
		if others, err := w.others(""); err != nil || others[0].size != want {
			t.Errorf("%q: %v, %v", text, others, err)
		}
	}
	check.NoError(t, os.Rename(filepath.Join(w.dir, c.name), filepath.Join(w.dir, "backup")))
	if others, _ := w.others(""); len(others) != 0 {
		t.Errorf("a directory without the prefix counts: %v", others)
	}
}

func TestALinkInPlaceOfTheTreeIsReplaced(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("needs symbolic links")
	}
	w, outside := mustOpenWorkspace(t, t.TempDir(), 100*kib), t.TempDir()
	c := idle(t, w, "a", 4*kib, 0)
	check.NoError(t, errors.Join(os.RemoveAll(c.Tree), os.Symlink(outside, c.Tree), os.Chmod(c.Cache, 0o500)))
	use(t, w, "a", 4*kib)
	if info, _ := os.Stat(c.Cache); disk.Exists(filepath.Join(outside, "f")) || info.Mode().Perm() != 0o755 {
		t.Errorf("the run wrote outside the workspace, or its cache has mode %v", info.Mode())
	}
}

func TestALinkCountsAsOneBlock(t *testing.T) {
	dir := t.TempDir()
	if err := os.Symlink(strings.Repeat("x", 200), filepath.Join(dir, "link")); err != nil {
		t.Skip("needs symbolic links")
	}
	fill(t, dir, 5*kib)
	if got := diskUsage(dir); got != 12*kib {
		t.Errorf("got %d bytes", got)
	}
}

func TestAFailedReleaseStillUnlocksTheCheckout(t *testing.T) {
	w := mustOpenWorkspace(t, t.TempDir(), 100*kib)
	c := use(t, w, "a", 0)
	w.dir = filepath.Join(c.Tree, "f") // a file, so the workspace cannot be locked
	if err := c.Release(); err == nil || !errors.Is(c.lock.Close(), os.ErrClosed) {
		t.Errorf("Release returned %v, or kept the lock", err)
	}
}

func TestDiskHasFree(t *testing.T) {
	dir := t.TempDir()
	if !diskHasFree(dir, 1) || !diskHasFree(filepath.Join(dir, "missing"), 1<<62) {
		t.Error("a small or unanswerable request was denied")
	}
	if runtime.GOOS == "linux" && diskHasFree(dir, 1<<62) {
		t.Error("the disk has 4 EiB free")
	}
}

func TestDiscardHandlesWhatAJobPutsInItsWay(t *testing.T) {
	c := use(t, mustOpenWorkspace(t, t.TempDir(), 100*kib), "a", 0)
	defer c.lock.Close()
	check.NoError(t, os.Mkdir(c.path(keptFile), 0o700))
	fill(t, c.path(keptFile), 1)
	check.NoError(t, os.Chmod(c.path(keptFile), 0o500))
	check.NoError(t, c.Discard())

	outside := t.TempDir()
	check.NoError(t, os.WriteFile(filepath.Join(outside, keptFile), nil, 0o600))
	if os.Rename(c.path(""), c.path("")+"-moved") != nil || os.Symlink(outside, c.path("")) != nil {
		t.Skip("cannot replace the checkout with a link")
	}
	discardErr := c.Discard()
	if _, err := os.Stat(filepath.Join(outside, keptFile)); err != nil || discardErr == nil {
		t.Errorf("Discard returned %v, and the file outside the workspace has: %v", discardErr, err)
	}
}
