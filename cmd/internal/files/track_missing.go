package files

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

const (
	// finishTime is how long copying continues after Limit while files are missing. A file that has just
	// changed must be stable for a second before it is copied.
	finishTime = 5 * time.Second
	// finishPoll is how often the missing files are checked during that time.
	finishPoll = 100 * time.Millisecond
)

// noteOutdated records the versions that the journal of src lists, but that Source has already replaced.
// Call it when the run starts.
func (t *Mirror) noteOutdated(ctx context.Context, src filemq.Source, dst *trackedCopy) error {
	known, err := entriesOf(ctx, src)
	for name, e := range known {
		if now, err := os.Lstat(filepath.Join(t.Source, filepath.FromSlash(name))); err != nil || !describes(&e, now) {
			dst.outdated[name] = e.SHA256
		}
	}
	return err
}

// describes reports whether an entry has the size and the time of a file.
func describes(e *filemq.Entry, info fs.FileInfo) bool {
	return e.Size == info.Size() && e.ModTime.Equal(info.ModTime())
}

// finish prints events until Dest has all files that Source has now, and none that it has deleted, for at
// most timeout. The error lists the files that then differ.
func (t *Mirror) finish(ctx context.Context, timeout time.Duration, src filemq.Source, dst *trackedCopy, events <-chan content.Event, out *transfer.Printer) error {
	pending, impossible, err := t.listSource(ctx)
	listed := slices.Collect(maps.Keys(pending))
	var undeleted []string
	for end := time.Now().Add(timeout); err == nil; {
		undeleted, err = t.dropCopied(ctx, pending, src, dst)
		isLastRound := len(pending)+len(undeleted) == 0 || time.Now().After(end)
		round, cancel := context.WithTimeout(ctx, finishPoll)
		err = errors.Join(err, out.Follow(round, events), ctx.Err())
		cancel()
		if isLastRound {
			break
		}
	}
	dirs, missing := dst.mirrorTree(".")
	impossible = append(impossible, missing...)
	if err == nil {
		err = hooks.Of(dst.Store).AwaitFlushed(slices.Concat(listed, dirs)...)
	}
	for _, name := range undeleted {
		impossible = append(impossible, name+" (deleted)")
	}
	names := slices.AppendSeq(impossible, maps.Keys(pending))
	if err != nil || len(names) == 0 {
		return err
	}
	slices.Sort(names)
	return fmt.Errorf("could not copy %s to %s: %s; see the FAILED lines and warnings for the reasons, "+
		"or run the command again with a longer --for to resume",
		console.Count(len(names), "file"), t.Dest, console.Escape(transfer.ShortList(names)))
}

// listSource returns the regular files of Source. It lists unreadable directories and unsupported names
// separately, because waiting does not help them.
func (t *Mirror) listSource(ctx context.Context) (files map[string]fs.FileInfo, impossible []string, err error) {
	root, err := realPath(t.Source)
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
		case entry.IsDir() && entry.Name() == filepath.Dir(receiptsName):
			return fs.SkipDir
		case !entry.Type().IsRegular():
		case engine.CheckName(name) != nil:
			impossible = append(impossible, name)
		default:
			if info, err := entry.Info(); err == nil {
				files[name] = info
			} else if !errors.Is(err, fs.ErrNotExist) {
				impossible = append(impossible, name)
			}
		}
		return ctx.Err()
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
	copies, err := entriesOf(ctx, dst.Store)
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
		case e.Deleted && isCopied && dst.receipts.Get(e.Path).Covers(have.SHA256) && dst.isOrphan(e.Path):
			undeleted = append(undeleted, e.Path)
		}
	}
	maps.DeleteFunc(pending, func(name string, listed fs.FileInfo) bool {
		now, err := os.Lstat(filepath.Join(t.Source, filepath.FromSlash(name)))
		if err != nil {
			return errors.Is(err, fs.ErrNotExist)
		}
		original := published[name]
		if !original.SHA256.IsZero() && copies[name].SHA256 == original.SHA256 {
			dst.copied.Store(name, original.SHA256)
		}
		return dst.isRecent(ctx, name, original, listed, now)
	})
	return undeleted, nil
}

// isRecent reports whether a file has been copied as it was when it was listed. If it has changed since, as
// a log does, any version is enough that the source has had during this run.
func (c *trackedCopy) isRecent(ctx context.Context, name string, original filemq.Entry, listed, now fs.FileInfo) bool {
	copied := c.lastCopied(name)
	if info, err := c.receipts.Lstat(name); err != nil || !info.Mode().IsRegular() || copied.IsZero() {
		return false
	}
	if now.Size() != listed.Size() || !now.ModTime().Equal(listed.ModTime()) {
		isCurrent := copied == original.SHA256 && describes(&original, now)
		return copied != c.outdated[name] || isCurrent
	}
	if copied != original.SHA256 || !describes(&original, now) {
		return false
	}
	original.Modes = disk.FileModes(disk.AccessOf(now)) // a change of mode may still be on its way
	c.warnOnce("cannot set the permissions of a copy", name, c.SetModes(ctx, original))
	return true
}

// entriesOf returns the files of a store by name.
func entriesOf(ctx context.Context, store filemq.Source) (map[string]filemq.Entry, error) {
	state, err := store.Snapshot(ctx)
	entries := make(map[string]filemq.Entry, len(state.Entries))
	for _, e := range state.Entries {
		if !e.Deleted {
			entries[e.Path] = e
		}
	}
	return entries, err
}
