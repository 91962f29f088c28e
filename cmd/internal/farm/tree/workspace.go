package tree

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/order"
)

const (
	prefix   = "zyre-"
	sizeFile = "size"
	treeDir  = "tree"
	cacheDir = "cache"
	keptFile = "kept"

	// maxCheckouts limits the number of checkouts in a workspace.
	maxCheckouts = 64
	// lockRetryInterval is the time between two attempts to take a lock.
	lockRetryInterval = 20 * time.Millisecond
)

// ErrWorkspaceFull means that active runs occupy the space that a tree needs. A later attempt may succeed.
var ErrWorkspaceFull = errors.New("the workspace is full because other runs are using it")

// A Workspace is a directory of checkouts. It never touches other files in that directory.
type Workspace struct {
	dir   string // absolute
	limit int64  // total bytes of all checkouts

	hasFree func(dir string, bytes int64) bool // diskHasFree, except in tests
}

// OpenWorkspace creates the directory if needed, and evicts idle checkouts until it is within limit bytes.
func OpenWorkspace(ctx context.Context, dir string, limit int64) (*Workspace, error) {
	if err := disk.OS.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	dir, err := filepath.Abs(dir)
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir) // Tools search the parents of the real path.
	}
	if err != nil {
		return nil, err
	}
	w := &Workspace{dir: dir, limit: limit, hasFree: diskHasFree}
	return w, w.withLock(ctx, func() error {
		_, _, err := w.evictForQuota("", 0) // The limit may be lower than last time.
		return err
	})
}

// withLock calls work while holding the workspace lock, which excludes other runs and processes.
func (w *Workspace) withLock(ctx context.Context, work func() error) error {
	if err := disk.OS.MkdirAll(w.dir, 0o700); err != nil {
		return err
	}
	lock, err := disk.AwaitLock(ctx, filepath.Join(w.dir, strings.TrimSuffix(WorkspaceLockFile, ".lock")))
	if err != nil {
		return err
	}
	return errors.Join(work(), lock.Close())
}

// A checkoutInfo describes a checkout, according to its size file.
type checkoutInfo struct {
	name     string
	size     int64
	lastUsed time.Time
}

// others returns all checkouts except own, most recently used first.
func (w *Workspace) others(own string) ([]checkoutInfo, error) {
	children, err := os.ReadDir(w.dir)
	if err != nil {
		return nil, err
	}
	var all []checkoutInfo
	for _, child := range children {
		name := child.Name()
		if name == own || !child.IsDir() || !strings.HasPrefix(name, prefix) {
			continue
		}
		file := filepath.Join(w.dir, name, sizeFile)
		info, err := os.Stat(file)
		if _, lockErr := os.Stat(file + ".lock"); err != nil || lockErr != nil {
			continue // Not a checkout: it must never be evicted.
		}
		text, _ := os.ReadFile(file)
		size, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64)
		if err != nil || size < 0 { // The disk was probably full when the file was written.
			size = diskUsage(filepath.Join(w.dir, name))
		}
		all = append(all, checkoutInfo{name, size, info.ModTime()})
	}
	order.SortStable(all, func(a, b checkoutInfo) int { return b.lastUsed.Compare(a.lastUsed) })
	return all, nil
}

// evictForQuota removes idle checkouts, least recently used first, until the checkout own can use size
// bytes within the limits. It reports whether that succeeded, and how many other checkouts remain. The
// caller must hold the workspace lock.
func (w *Workspace) evictForQuota(own string, size int64) (fits bool, others int, _ error) {
	all, err := w.others(own)
	if err != nil {
		return false, 0, err
	}
	for _, c := range all {
		size += c.size
	}
	others = len(all)
	isWithinLimits := func() bool { return size <= w.limit && others < maxCheckouts }
	for _, c := range slices.Backward(all) {
		if isWithinLimits() {
			break
		}
		removed, err := w.removeIfIdle(c.name)
		if err != nil {
			return false, 0, err
		}
		if removed {
			size -= c.size
			others--
		}
	}
	return isWithinLimits(), others, nil
}

// evictForDisk removes idle checkouts other than own, least recently used first, until the disk has
// the given free space. It reports whether that succeeded. The caller must hold the workspace lock.
func (w *Workspace) evictForDisk(own string, bytes int64) (bool, error) {
	all, err := w.others(own)
	for _, c := range slices.Backward(all) {
		if err != nil || w.hasFree(w.dir, bytes) {
			break
		}
		_, err = w.removeIfIdle(c.name)
	}
	return w.hasFree(w.dir, bytes), err
}

// diskHasFree reports whether the disk of dir has the given free space. If that is unknown, it assumes
// so.
func diskHasFree(dir string, bytes int64) bool {
	root, err := disk.OS.OpenRoot(dir)
	if err != nil {
		return true
	}
	defer root.Close()
	free, isKnown := disk.FreeBytes(root)
	return !isKnown || free >= bytes
}

func (w *Workspace) removeIfIdle(name string) (removed bool, _ error) {
	lock, err := disk.LockBeside(filepath.Join(w.dir, name, sizeFile))
	if errors.Is(err, disk.ErrInUse) {
		return false, nil
	}
	if err == nil {
		err = errors.Join(lock.Close(), w.remove(name))
	}
	if err != nil {
		return false, fmt.Errorf("freeing space in the workspace: %w", err)
	}
	return true, nil
}

// remove deletes a checkout. The size file is deleted last, so that after a crash the remains are
// still recognized and can be evicted.
func (w *Workspace) remove(name string) error {
	root, err := disk.OS.OpenRoot(w.dir)
	if err != nil {
		return err
	}
	defer root.Close()
	if err := discardKept(root, name); err != nil {
		return err
	}
	for _, part := range []string{treeDir, cacheDir, ""} {
		if err := Remove(root, filepath.Join(name, part)); err != nil {
			return err
		}
	}
	return nil
}
