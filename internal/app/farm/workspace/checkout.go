package workspace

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

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/farm/tree"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/internal/disk/filelock"
)

const (
	// handoverTime is how long a run waits for the usual checkout of its tree. The run before it
	// may be about to end, and another checkout would begin with cold caches.
	handoverTime = 2 * time.Second
	// maxSimilar bounds the other checkouts in which a run looks for its files.
	maxSimilar = 8
	// maxLabel bounds the part of a checkout's name that people read.
	maxLabel = 32
	// spareBytes is the room on the disk that a run should find besides that of its tree.
	spareBytes = 1 << 20
)

// A Checkout is the folder of one run.
type Checkout struct {
	Tree  string // the folder in which jobs run
	Cache string // the folder that stays as jobs leave it

	space    *Workspace
	name     string
	lock     *os.File
	reserved int64 // bytes at the beginning of the run
}

// lastWord finds the name of the folder at the end of an origin.
var lastWord = regexp.MustCompile(`[\w-]*$`)

// Acquire returns a checkout with room for a tree, which must be released. Runs with the same
// origin get the same checkout, unless they overlap.
func (w *Workspace) Acquire(ctx context.Context, origin string, room int64) (*Checkout, error) {
	if room > w.limit {
		return nil, fmt.Errorf("the tree needs %s, and its workspace has %s: raise --workspace-size there",
			console.SizeText(room), console.SizeText(w.limit))
	}
	label := lastWord.FindString(origin)
	sum := sha256.Sum256([]byte(origin))
	usual := fmt.Sprintf("%s%.*s-%x", prefix, maxLabel, label, sum[:4])
	for began := time.Now(); ; {
		var c *Checkout
		err := w.withLock(ctx, func() (err error) {
			c, err = w.take(usual, room)
			for number := 2; errors.Is(err, filelock.ErrInUse) && time.Since(began) >= handoverTime; number++ {
				c, err = w.take(fmt.Sprintf("%s-%d", usual, number), room)
			}
			return err
		})
		if !errors.Is(err, filelock.ErrInUse) {
			return c, err
		}
		if err := lifecycle.Pause(ctx, lockPause); err != nil {
			return nil, err
		}
	}
}

// take locks one checkout, and reserves its room. The caller must hold the lock of the workspace.
func (w *Workspace) take(name string, room int64) (*Checkout, error) {
	dir := filepath.Join(w.dir, name)
	_ = os.Chmod(dir, 0o700) // A job may have changed it. What follows reports a lasting fault.
	diskHasRoom, err := w.freeDisk(name, room-measure(filepath.Join(dir, treeFolder))+spareBytes)
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	lock, err := filelock.Beside(filepath.Join(dir, sizeFile))
	if err != nil {
		return nil, err
	}
	c := &Checkout{Tree: filepath.Join(dir, treeFolder), Cache: filepath.Join(dir, cacheFolder), space: w, name: name, lock: lock}
	if err := c.reserve(room, diskHasRoom); err != nil {
		// The record makes the folder count, and lets a later run remove it.
		_ = c.record(measure(c.Tree) + measure(c.Cache))
		return nil, errors.Join(err, lock.Close())
	}
	return c, nil
}

func (c *Checkout) reserve(room int64, diskHasRoom bool) error {
	c.reserved = room + measure(c.Cache)
	if c.reserved > c.space.limit || !diskHasRoom {
		c.reserved = room
		if err := c.removePart(cacheFolder); err != nil {
			return err
		}
	}
	fits, _, err := c.space.makeRoom(c.name, c.reserved)
	if err != nil {
		return err
	}
	if !fits {
		return ErrCrowded
	}
	return errors.Join(makeFolder(c.Tree), makeFolder(c.Cache), c.record(c.reserved))
}

func (c *Checkout) removePart(part string) error {
	root, err := os.OpenRoot(filepath.Dir(c.Tree))
	if err != nil {
		return err
	}
	return errors.Join(tree.Remove(root, part), root.Close())
}

// makeFolder makes sure that dir is a folder. A job may have put a link in its place.
func makeFolder(dir string) error {
	if info, err := os.Lstat(dir); err == nil && info.IsDir() {
		return os.Chmod(dir, 0o755)
	}
	_ = os.Remove(dir) // If something stays, Mkdir fails.
	return os.Mkdir(dir, 0o755)
}

func (c *Checkout) record(size int64) error {
	return os.WriteFile(filepath.Join(c.space.dir, c.name, sizeFile), fmt.Appendln(nil, size), 0o600)
}

// Similar opens the trees that were used last. They may have files that this one lacks, and they
// may change at any time. The caller must close them.
func (c *Checkout) Similar() []*os.Root {
	others, _ := c.space.others(c.name) // Without them, the files travel.
	var roots []*os.Root
	for _, other := range others[:min(len(others), maxSimilar)] {
		if root, err := os.OpenRoot(filepath.Join(c.space.dir, other.name, treeFolder)); err == nil {
			roots = append(roots, root)
		}
	}
	return roots
}

// Check measures the checkout, and makes room for what jobs have written. It returns an error if
// there is none, and this run has more than its share.
func (c *Checkout) Check(ctx context.Context) error {
	size := measure(c.Tree) + measure(c.Cache)
	return c.space.withLock(ctx, func() error { return c.account(size) })
}

func (c *Checkout) account(size int64) error {
	_ = c.record(size) // On a full disk, the others measure for themselves.
	w := c.space
	fits := false
	others := 0
	if size <= w.limit { // Otherwise, no removal helps.
		var err error
		if fits, others, err = w.makeRoom(c.name, size); err != nil {
			return err
		}
	}
	if fits || size <= max(c.reserved, w.limit/int64(others+1)) {
		return nil
	}
	return fmt.Errorf("the run has grown to %s in a workspace of %s: raise --workspace-size there",
		console.SizeText(size), console.SizeText(w.limit))
}

// Release ends the run. A checkout that has grown too large is removed.
func (c *Checkout) Release() error {
	_ = os.Chmod(filepath.Dir(c.Tree), 0o700) // as in take; otherwise, it would no longer count
	size := measure(c.Tree) + measure(c.Cache)
	defer c.lock.Close() // also if the workspace cannot be locked
	return c.space.withLock(context.Background(), func() error {
		tooLarge := c.account(size) != nil
		if err := c.lock.Close(); err != nil || !tooLarge {
			return err
		}
		return c.space.remove(c.name)
	})
}

// measure returns the bytes that the content of a folder takes. It skips what it cannot read, such
// as files that a job removes meanwhile.
func measure(dir string) (size int64) {
	_ = filepath.WalkDir(dir, func(name string, d fs.DirEntry, err error) error {
		if err != nil || name == dir {
			return nil
		}
		if info, err := d.Info(); err == nil && info.Mode().IsRegular() {
			size += tree.Room(info.Size())
		} else {
			size += tree.Room(0)
		}
		return nil
	})
	return size
}
