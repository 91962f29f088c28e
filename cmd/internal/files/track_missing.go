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
)

const (
	// finishTime is how long copying continues after Limit while files are missing. A file that has just
	// changed must be stable for a second before it is copied.
	finishTime = 5 * time.Second
	// finishPoll is how often the missing files are checked during that time.
	finishPoll = 100 * time.Millisecond
)

// finish prints events until Dest has all files that Source has now, for at most timeout. The error
// lists the files that Dest then lacks. An interruption is not an error.
func (t *Mirror) finish(ctx context.Context, timeout time.Duration, src filemq.Source, dst *trackedCopy, events <-chan content.Event, out *transfer.Printer) error {
	pending, impossible, err := t.listSource(ctx)
	for end := time.Now().Add(timeout); err == nil; {
		err = t.dropCopied(ctx, pending, src, dst)
		isLastRound := len(pending) == 0 || time.Now().After(end)
		round, cancel := context.WithTimeout(ctx, finishPoll)
		err = errors.Join(err, out.Follow(round, events), ctx.Err())
		cancel()
		if isLastRound {
			break
		}
	}
	if ctx.Err() != nil {
		return nil
	}
	impossible = append(impossible, dst.mirrorTree(".")...)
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

// dropCopied removes the files from pending that have been copied or deleted. For a file that has changed
// since it was listed, such as a log, any copy is enough.
func (t *Mirror) dropCopied(ctx context.Context, pending map[string]fs.FileInfo, src filemq.Source, dst *trackedCopy) error {
	originals, err := entriesOf(ctx, src)
	if err != nil {
		return err
	}
	copies, err := entriesOf(ctx, dst)
	if err != nil {
		return err
	}
	maps.DeleteFunc(pending, func(name string, listed fs.FileInfo) bool {
		now, err := os.Lstat(filepath.Join(t.Source, filepath.FromSlash(name)))
		if err != nil {
			return errors.Is(err, fs.ErrNotExist)
		}
		if _, err := os.Lstat(filepath.Join(t.Dest, filepath.FromSlash(name))); err != nil {
			return false
		}
		if now.Size() != listed.Size() || !now.ModTime().Equal(listed.ModTime()) {
			return true
		}
		original, isKnown := originals[name]
		isHashed := isKnown && original.Size == now.Size() && original.ModTime.Equal(now.ModTime())
		if isHashed { // a change of mode may still be on its way
			original.Modes = disk.FileModes(disk.AccessOf(now))
			dst.warnOnce("cannot set the permissions of a copy", name, dst.SetModes(ctx, original))
		}
		// The receipt stands for a copy that the user has modified since.
		wasCopied := copies[name].SHA256 == original.SHA256 || dst.receipts.Get(name).Digest() == original.SHA256
		return isHashed && wasCopied
	})
	return nil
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
