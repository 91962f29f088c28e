// Package workspace manages the folder in which a worker keeps the trees of its callers.
//
// Each tree has a checkout, which one run uses at a time. A checkout stays for the next run, until
// another one needs its room. Several workers may share a workspace, because all its state is in
// files and their locks:
//
//	zyre-workspace.lock    held while checkouts are chosen, measured or removed
//	zyre-NAME/size         the bytes that the checkout takes; its time is that of the last use
//	zyre-NAME/size.lock    held by the run
//	zyre-NAME/tree/        the caller's files
//	zyre-NAME/cache/       what jobs keep from run to run
package workspace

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

	"github.com/zyremesh/go-zyre/internal/app/farm/tree"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/internal/disk/diskfree"
	"github.com/zyremesh/go-zyre/internal/disk/filelock"
)

const (
	prefix      = "zyre-"
	sizeFile    = "size"
	treeFolder  = "tree"
	cacheFolder = "cache"

	// maxCheckouts bounds the checkouts that a workspace keeps.
	maxCheckouts = 64
	// lockPause is the time between two attempts to take a lock.
	lockPause = 20 * time.Millisecond
)

// ErrCrowded means that other runs use the room that a tree needs.
var ErrCrowded = errors.New("other runs fill the workspace")

// A Workspace is a folder with checkouts. It leaves all other files in it alone.
type Workspace struct {
	dir   string // absolute
	limit int64  // bytes of all checkouts

	hasFree func(dir string, bytes int64) bool
}

// Open creates the folder if it is missing, and checks that it can be used.
func Open(ctx context.Context, dir string, limit int64) (*Workspace, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	w := &Workspace{dir: dir, limit: limit, hasFree: diskHasFree}
	return w, w.withLock(ctx, func() error {
		_, _, err := w.makeRoom("", 0) // The limit may be lower than last time.
		return err
	})
}

// withLock calls work while no other worker or run changes the list of checkouts.
func (w *Workspace) withLock(ctx context.Context, work func() error) error {
	if err := os.MkdirAll(w.dir, 0o700); err != nil {
		return err
	}
	for {
		lock, err := filelock.Beside(filepath.Join(w.dir, strings.TrimSuffix(tree.WorkspaceMark, ".lock")))
		if err == nil {
			return errors.Join(work(), lock.Close())
		}
		if !errors.Is(err, filelock.ErrInUse) {
			return err
		}
		if err := lifecycle.Pause(ctx, lockPause); err != nil {
			return err
		}
	}
}

// A listing is a checkout as its size file describes it.
type listing struct {
	name string
	size int64
	used time.Time
}

// others returns the checkouts besides one, the most recently used first.
func (w *Workspace) others(own string) ([]listing, error) {
	folders, err := os.ReadDir(w.dir)
	if err != nil {
		return nil, err
	}
	var all []listing
	for _, folder := range folders {
		name := folder.Name()
		if name == own || !folder.IsDir() || !strings.HasPrefix(name, prefix) {
			continue
		}
		file := filepath.Join(w.dir, name, sizeFile)
		info, err := os.Stat(file)
		if _, lockErr := os.Stat(file + ".lock"); err != nil || lockErr != nil {
			continue // The folder is not ours.
		}
		text, _ := os.ReadFile(file)
		size, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64)
		if err != nil || size < 0 { // A full disk has kept the number from being written.
			size = measure(filepath.Join(w.dir, name))
		}
		all = append(all, listing{name, size, info.ModTime()})
	}
	slices.SortStableFunc(all, func(a, b listing) int { return b.used.Compare(a.used) })
	return all, nil
}

// makeRoom removes idle checkouts, the oldest first, until the checkout own can have size bytes.
// It returns whether it can, and the number of other checkouts. The caller must hold the lock.
func (w *Workspace) makeRoom(own string, size int64) (fits bool, others int, _ error) {
	all, err := w.others(own)
	if err != nil {
		return false, 0, err
	}
	for _, c := range all {
		size += c.size
	}
	others = len(all)
	for _, c := range slices.Backward(all) {
		if size <= w.limit && others < maxCheckouts {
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
	return size <= w.limit && others < maxCheckouts, others, nil
}

// freeDisk removes idle checkouts besides own, the oldest first, until the disk has some bytes
// free. It reports whether it has. The caller must hold the lock.
func (w *Workspace) freeDisk(own string, bytes int64) (bool, error) {
	all, err := w.others(own)
	for _, c := range slices.Backward(all) {
		if err != nil || w.hasFree(w.dir, bytes) {
			break
		}
		_, err = w.removeIfIdle(c.name)
	}
	return w.hasFree(w.dir, bytes), err
}

// diskHasFree reports whether the disk of dir has some bytes free, or does not tell.
func diskHasFree(dir string, bytes int64) bool {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return true
	}
	defer root.Close()
	free, isKnown := diskfree.Bytes(root)
	return !isKnown || free >= bytes
}

func (w *Workspace) removeIfIdle(name string) (removed bool, _ error) {
	lock, err := filelock.Beside(filepath.Join(w.dir, name, sizeFile))
	if errors.Is(err, filelock.ErrInUse) {
		return false, nil
	}
	if err == nil {
		err = errors.Join(lock.Close(), w.remove(name))
	}
	if err != nil {
		return false, fmt.Errorf("making room in the workspace: %w", err)
	}
	return true, nil
}

// remove removes a checkout. Its size file goes last, so that the rest counts after a crash.
func (w *Workspace) remove(name string) error {
	root, err := os.OpenRoot(w.dir)
	if err != nil {
		return err
	}
	defer root.Close()
	for _, part := range []string{treeFolder, cacheFolder, ""} {
		if err := tree.Remove(root, filepath.Join(name, part)); err != nil {
			return err
		}
	}
	return nil
}
