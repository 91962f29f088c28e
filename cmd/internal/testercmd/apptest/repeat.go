package apptest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// FromEmpty is the value of Config.From for a test that starts without any files.
const FromEmpty = "empty"

// The limits on the copies of initial files in the user's cache.
const (
	maxSnapshots     = 20
	maxSnapshotSize  = 256 << 20 // bytes
	maxSnapshotFiles = 20_000
)

// snapshotPrefix begins the name of each copy, so that nothing else is ever pruned.
const snapshotPrefix = "zyre-files-"

// PrepareDir makes a test with a Dir repeatable, and must precede any change to that directory. Without
// From, it saves the initial files for CommandLine. With From, it copies them into a new directory next
// to Dir, which takes the place of Dir during the test, and adds the user's later edits.
func (c *Config) PrepareDir(ctx context.Context) (err error) {
	switch {
	case c.Dir == "":
		return nil
	case c.From != "":
		c.standIn, err = newSibling(c.Dir)
		if err == nil {
			c.lock, err = LockDir(c.standIn)
		}
		if err != nil || c.From == FromEmpty {
			return err
		}
		if err := copyFiles(ctx, c.standIn, c.From+"/."); err != nil {
			return err
		}
		return c.applyEdits(ctx)
	}
	c.snapshot, err = saveSnapshot(ctx, c.Dir)
	// An older snapshot may still be repeated, so this run is logged even without one.
	logErr := beginRun(c.Dir, c.snapshot)
	if logErr != nil {
		c.warning = fmt.Sprintf("a repeat will ignore your later edits in %s: %v", c.Dir, logErr)
	}
	if err != nil {
		c.snapshot = c.Dir + "/." // The suffix keeps it from being FromEmpty.
		c.warning = fmt.Sprintf("cannot save the initial files, so a repeat starts with those that this run leaves: %v", err)
	}
	return ctx.Err()
}

// FilesDir returns the directory that contains the files after the test, or "" if they are not kept.
func (c *Config) FilesDir() string {
	return cmp.Or(c.standIn, c.Dir)
}

// initialDir returns the directory that contains the files with which the test starts, or "".
func (c *Config) initialDir() string {
	switch c.From {
	case "":
		return c.Dir
	case FromEmpty:
		return ""
	}
	return c.From
}

// newSibling creates the first of DIR.2, DIR.3 and so on that does not exist, with the permissions of DIR.
func newSibling(dir string) (string, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	info, err := os.Stat(dir)
	if err != nil {
		return "", err
	}
	for number := 2; ; number++ {
		sibling := fmt.Sprintf("%s.%d", dir, number)
		if err := disk.OS.Mkdir(sibling, info.Mode().Perm()); !errors.Is(err, fs.ErrExist) {
			return sibling, err
		}
	}
}

// saveSnapshot copies the files of dir into the user's cache, and returns the value for Config.From.
func saveSnapshot(ctx context.Context, dir string) (string, error) {
	entries, err := os.ReadDir(dir)
	if err != nil || len(entries) == 0 {
		return FromEmpty, err
	}
	snapshots, err := cacheDir("snapshots")
	if err != nil {
		return "", err
	}
	if err := checkSnapshotLimits(dir, snapshots); err != nil {
		return "", err
	}
	// The outer directory is private, whatever the mode of dir, and has the time of the snapshot.
	outer, err := os.MkdirTemp(snapshots, snapshotPrefix+time.Now().Format("20060102-"))
	if err != nil {
		return "", err
	}
	snapshot := filepath.Join(outer, "files")
	if err := copyFiles(ctx, snapshot, dir+"/."); err != nil {
		return "", errors.Join(err, disk.OS.RemoveAll(outer))
	}
	prune(snapshots, snapshotPrefix+"*", maxSnapshots)
	return snapshot, nil
}

// checkSnapshotLimits returns an error if dir is too large to be copied, contains the destination, or
// keeps the files of a host elsewhere.
func checkSnapshotLimits(dir, destination string) error {
	var size, files int64
	return filepath.WalkDir(dir+"/.", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		size += info.Size()
		files++
		switch {
		case size > maxSnapshotSize || files > maxSnapshotFiles:
			return fmt.Errorf("%s contains more than %d MiB or %d files", dir, maxSnapshotSize>>20, maxSnapshotFiles)
		case entry.IsDir() && isSameFile(path, destination):
			return fmt.Errorf("%s contains the cache directory", dir)
		case entry.Type() == fs.ModeSymlink && inHostDirectory.MatchString(entry.Name()+"/"):
			return fmt.Errorf("%s is a link", path)
		}
		return nil
	})
}
