package tree

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

const (
	// handoverWait is how long a run waits for the preferred checkout of its origin. The previous run
	// may be about to release it, and another checkout would start with cold caches.
	handoverWait = 2 * time.Second
	// maxSimilar limits the other checkouts that are searched for a run's files.
	maxSimilar = 8
	// maxLabel limits the human-readable part of a checkout's name.
	maxLabel = 32
	// spareBytes is the free disk space that should remain after a tree is written.
	spareBytes = 1 << 20
)

// A Checkout is the directory that one run uses.
type Checkout struct {
	Tree  string // the working directory of the jobs
	Cache string // a directory that persists between runs

	LostCache bool // Acquire had to empty Cache

	workspace *Workspace
	name      string
	lock      *disk.Locked
	reserved  int64 // bytes granted when the run started; it may always use that much
}

// baseNamePattern matches the end of an origin. It allows only characters that are safe in a file
// name.
var baseNamePattern = regexp.MustCompile(`[\w-]*$`)

// Acquire returns a checkout with space for treeSize bytes, which must be released. Runs with the same
// origin get the same checkout, unless they overlap. It returns ErrWorkspaceFull if active runs leave too
// little space.
func (w *Workspace) Acquire(ctx context.Context, origin string, treeSize int64) (*Checkout, error) {
	if treeSize > w.limit {
		return nil, fmt.Errorf("the files need %s, but the workspace is limited to %s: raise --workspace-size on the worker",
			usertext.Size(treeSize), usertext.Size(w.limit))
	}
	label := baseNamePattern.FindString(origin)
	sum := sha256.Sum256([]byte(origin))
	preferred := fmt.Sprintf("%s%.*s-%x", prefix, maxLabel, label, sum[:4])
	for began := time.Now(); ; {
		var c *Checkout
		err := w.withLock(ctx, func() (err error) {
			c, err = w.tryAcquire(preferred, copyName(origin), treeSize)
			for number := 2; errors.Is(err, disk.ErrInUse) && time.Since(began) >= handoverWait; number++ {
				c, err = w.tryAcquire(fmt.Sprintf("%s-%d", preferred, number), copyName(origin), treeSize)
			}
			return err
		})
		if !errors.Is(err, disk.ErrInUse) {
			return c, err
		}
		if err := clock.Sleep(ctx, lockRetryInterval); err != nil {
			return nil, err
		}
	}
}

// tryAcquire locks the named checkout and reserves space for it. It returns disk.ErrInUse if a run
// is using it. The caller must hold the workspace lock.
func (w *Workspace) tryAcquire(name, dirName string, treeSize int64) (*Checkout, error) {
	dir := filepath.Join(w.dir, name)
	_ = disk.OS.Chmod(dir, 0o700) // A job may have changed the mode. A real problem surfaces below.
	diskHasSpace, err := w.evictForDisk(name, treeSize-diskUsage(filepath.Join(dir, treeDir, dirName))+spareBytes)
	if err != nil {
		return nil, err
	}
	if err := disk.OS.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	lock, err := disk.LockBeside(filepath.Join(dir, sizeFile))
	if err != nil {
		return nil, err
	}
	c := &Checkout{Tree: filepath.Join(dir, treeDir, dirName), Cache: filepath.Join(dir, cacheDir), workspace: w, name: name, lock: lock}
	if err := c.reserve(treeSize, diskHasSpace); err != nil {
		// With a size file, the directory counts toward the limit and can be evicted later.
		_ = c.writeSize(c.size())
		return nil, errors.Join(err, lock.Close())
	}
	return c, nil
}

// reserve makes space for the tree and the existing cache. It discards the cache if both do not fit.
func (c *Checkout) reserve(treeSize int64, diskHasSpace bool) error {
	c.reserved = treeSize + diskUsage(c.Cache)
	if c.reserved > c.workspace.limit || !diskHasSpace {
		c.LostCache = c.reserved > treeSize
		c.reserved = treeSize
		// A setup's output may be what fills the disk, and a part of it may be in the cache.
		if err := c.Discard(); err != nil {
			return err
		}
		if err := c.removePart(cacheDir); err != nil {
			return err
		}
	}
	fits, _, err := c.workspace.evictForQuota(c.name, c.reserved)
	if err != nil {
		return err
	}
	if !fits {
		return ErrWorkspaceFull
	}
	return errors.Join(c.isolate(), c.writeSize(c.reserved))
}

func (c *Checkout) path(part string) string { return filepath.Join(c.workspace.dir, c.name, part) }

// size measures the checkout, including anything that jobs have put next to the tree. As in a
// manifest, the root of the tree does not count.
func (c *Checkout) size() int64 {
	return max(diskUsage(c.path(treeDir))-DiskUsage(0), 0) + diskUsage(c.Cache)
}

func (c *Checkout) removePart(part string) error {
	root, err := disk.OS.OpenRoot(c.path(""))
	if err != nil {
		return err
	}
	return errors.Join(Remove(root, part), root.Close())
}

// ensureDir makes sure that dir is a real directory. A job may have replaced it with a link.
func ensureDir(dir string) error {
	if info, err := os.Lstat(dir); err == nil && info.IsDir() {
		return disk.OS.Chmod(dir, 0o755)
	}
	_ = disk.OS.Remove(dir) // If this fails, so does Mkdir.
	return disk.OS.Mkdir(dir, 0o755)
}

func (c *Checkout) writeSize(size int64) error {
	return disk.OS.WriteFile(c.path(sizeFile), fmt.Appendln(nil, size), 0o600)
}

// Similar opens the most recently used other trees, which may contain files that this one needs. They
// are not locked and can change at any time. The caller must close them.
func (c *Checkout) Similar() []*os.Root {
	others, _ := c.workspace.others(c.name) // On error, the files are transferred instead.
	var roots []*os.Root
	for _, other := range others[:min(len(others), maxSimilar)] {
		dir := filepath.Join(c.workspace.dir, other.name, treeDir)
		if children, _ := os.ReadDir(dir); len(children) == 1 { // A workspace that 0.2.0 wrote has the files directly in dir.
			dir = filepath.Join(dir, children[0].Name())
		}
		if root, err := disk.OS.OpenRoot(dir); err == nil {
			roots = append(roots, root)
		}
	}
	return roots
}

// Check measures the checkout, and evicts idle ones to make space for what the jobs have written. It
// returns an error if that is not enough and this run uses more than its share.
func (c *Checkout) Check(ctx context.Context) error {
	size := c.size()
	return c.workspace.withLock(ctx, func() error { return c.enforceQuota(size) })
}

// enforceQuota implements Check. The caller must hold the workspace lock.
func (c *Checkout) enforceQuota(size int64) error {
	_ = c.writeSize(size) // If the disk is full, readers measure the checkout themselves.
	w := c.workspace
	fits := false
	others := 0
	if size <= w.limit { // Otherwise eviction cannot help.
		var err error
		if fits, others, err = w.evictForQuota(c.name, size); err != nil {
			return err
		}
	}
	// A run within its share is not to blame for a full workspace, and continues.
	share := max(c.reserved, w.limit/int64(others+1))
	if fits || size <= share {
		return nil
	}
	return fmt.Errorf("the run has grown to %s in a workspace of %s: raise --workspace-size on the worker",
		usertext.Size(size), usertext.Size(w.limit))
}

// Release unlocks the checkout, and removes it if it exceeds its quota.
func (c *Checkout) Release() error {
	_ = disk.OS.Chmod(c.path(""), 0o700) // A job may have made it unreadable, which would hide it from the quota.
	size := c.size()
	defer c.lock.Close() // even if the workspace lock fails
	return c.workspace.withLock(context.Background(), func() error {
		tooLarge := c.enforceQuota(size) != nil
		if err := c.lock.Close(); err != nil || !tooLarge {
			return err
		}
		return c.workspace.remove(c.name)
	})
}

// diskUsage estimates the disk space used by the contents of a directory. It skips what it cannot
// read, such as files that a job is deleting.
func diskUsage(dir string) (size int64) {
	_ = filepath.WalkDir(dir, func(name string, d fs.DirEntry, err error) error {
		if err != nil || name == dir {
			return nil
		}
		if info, err := d.Info(); err == nil && info.Mode().IsRegular() {
			size += DiskUsage(info.Size())
		} else {
			size += DiskUsage(0)
		}
		return nil
	})
	return size
}
