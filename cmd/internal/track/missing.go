package track

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"syscall"

	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/framing"
)

// noteOutdated records the versions that the journal of src lists, but that Source has already replaced.
// Call it when the run starts.
func (t *Mirror) noteOutdated(ctx context.Context, src filemq.Source, dst *trackedCopy) error {
	known, err := transfer.EntriesOf(ctx, src)
	for name, e := range known {
		if now, err := os.Lstat(filepath.Join(t.Source, filepath.FromSlash(name))); err != nil || !describes(&e, now) {
			dst.outdated[name] = e.SHA256
		}
	}
	return err
}

// describes reports whether an entry has the size and the time of a file.
func describes(e *filemq.Entry, info fs.FileInfo) bool {
	return e.Size == info.Size() && framing.FileTime(e.ModTime) == framing.FileTime(info.ModTime())
}

// listSource returns the unsettled files of Source. It lists unreadable directories and unsupported names
// separately, because waiting does not help them.
func (t *Mirror) listSource(src unsettled, dst *trackedCopy) (files map[string]fs.FileInfo, impossible []string, err error) {
	root, err := disk.RealPath(t.Source)
	if err != nil {
		return nil, nil, err
	}
	files = map[string]fs.FileInfo{}
	err = filepath.WalkDir(root, func(path string, entry fs.DirEntry, readErr error) error {
		rel, err := filepath.Rel(root, path)
		if err != nil {
			return err
		}
		name := filepath.ToSlash(rel)
		switch {
		case errors.Is(readErr, fs.ErrNotExist):
		case readErr != nil:
			impossible = append(impossible, name+"/")
		case entry.IsDir() && (entry.Name() == filepath.Dir(transfer.ReceiptsName) || t.Exclude.Match(name, true)):
			return fs.SkipDir
		case src.omits(name) || !dst.isFile(entry.Type()) || t.Exclude.Match(name, false):
		case engine.CheckName(name) != nil:
			impossible = append(impossible, name)
		default:
			if info, err := entry.Info(); err == nil {
				files[name] = info
			} else if !errors.Is(err, fs.ErrNotExist) {
				impossible = append(impossible, name)
			}
		}
		return nil
	})
	return files, impossible, err
}

// dropCopied removes the files from pending that have been copied or deleted. It returns the copies that
// have yet to be deleted.
func (t *Mirror) dropCopied(ctx context.Context, pending map[string]fs.FileInfo, src filemq.Source, dst *trackedCopy) (undeleted []string, err error) {
	originals, err := src.Snapshot(ctx)
	if err != nil {
		return nil, err
	}
	copies, err := transfer.EntriesOf(ctx, unsettled{dst.Store, dst.differing})
	if err != nil {
		return nil, err
	}
	published := make(map[string]filemq.Entry, len(pending))
	for _, e := range originals.Entries {
		have, isCopied := copies[e.Path]
		_, isPending := pending[e.Path]
		switch {
		case isPending:
			published[e.Path] = e
		case t.Prune: // The pruner has its own result.
		case e.Deleted && isCopied && dst.receipts.Get(e.Path).Covers(have.SHA256) && dst.isOrphan(e.Path):
			undeleted = append(undeleted, e.Path)
		}
	}
	maps.DeleteFunc(pending, func(name string, listed fs.FileInfo) bool {
		original := published[name]
		if !original.SHA256.IsZero() && copies[name].SHA256 == original.SHA256 {
			dst.copied.Store(name, original.SHA256)
		}
		now, err := os.Lstat(filepath.Join(t.Source, filepath.FromSlash(name)))
		if err != nil || !dst.isFile(now.Mode()) {
			return err == nil || errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
		}
		return dst.isRecent(ctx, name, original, listed, now)
	})
	return undeleted, nil
}

// isRecent reports whether a file has been copied as it was when it was listed. If it has changed since, as
// a log does, any version is enough that the source has had during this run.
func (c *trackedCopy) isRecent(ctx context.Context, name string, original filemq.Entry, listed, now fs.FileInfo) bool {
	copied := c.lastCopied(name)
	if copied.IsZero() {
		return false
	}
	info, err := c.receipts.Lstat(name)
	if err != nil || !c.isFile(info.Mode()) {
		return false
	}
	if now.Size() != listed.Size() || !now.ModTime().Equal(listed.ModTime()) {
		isCurrent := copied == original.SHA256 && describes(&original, now)
		return copied != c.outdated[name] || isCurrent
	}
	if copied != original.SHA256 || !describes(&original, now) {
		return false
	}
	if disk.AccessOf(info) == disk.AccessOf(now) && describes(&original, info) {
		return true
	}
	original.Modes = disk.FileModes(disk.AccessOf(now)) // a change of mode or time may still be on its way
	c.warnOnce("cannot set the permissions of a copy", name, c.SetModes(ctx, original))
	return true
}

// unmounted returns the files whose disk was unmounted during this run, before they were copied.
func (c *trackedCopy) unmounted(ctx context.Context, src filemq.Source) (names []string) {
	c.mounts.Update()
	originals, _ := src.Snapshot(ctx) // It fails only after Close.
	for _, e := range originals.Entries {
		isOfThisRun := !e.Deleted && c.outdated[e.Path] != e.SHA256
		if isOfThisRun && c.mounts.Lost(e.Path) != "" && c.lastCopied(e.Path).IsZero() {
			names = append(names, e.Path+" (unmounted)")
		}
	}
	return names
}
