package track

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/transfer"
)

// failedCopies is the set of files whose last transfer has failed.
type failedCopies struct{ names sync.Map }

func (f *failedCopies) note(ev *filemq.Event) {
	hasFailed := ev.Kind == filemq.Failed || ev.Kind == filemq.Refused
	switch {
	case hasFailed && !ev.Entry.Deleted:
		f.names.Store(ev.Entry.Path, true)
	case ev.Kind == filemq.Delivered:
		f.names.Delete(ev.Entry.Path)
	}
}

// missing returns an error that lists the files that Dest lacks because they have failed, are
// unreadable, or have an unsupported name. Files that are still being copied do not count.
func (t *Mirror) missing(ctx context.Context, failed *failedCopies, src, dst filemq.Source) error {
	root, err := realPath(t.Source)
	if err != nil {
		return err
	}
	var names []string
	err = filepath.WalkDir(root, func(path string, entry fs.DirEntry, readErr error) error {
		rel, err := filepath.Rel(root, path)
		if err != nil {
			return err
		}
		name := filepath.ToSlash(rel)
		_, hasFailed := failed.names.Load(name)
		switch {
		case errors.Is(readErr, fs.ErrNotExist):
		case readErr != nil:
			names = append(names, console.Escape(name)+"/")
		case entry.IsDir() && entry.Name() == filepath.Dir(receiptsName):
			return fs.SkipDir
		case !entry.Type().IsRegular():
		case engine.CheckName(name) != nil, hasFailed && !isSame(ctx, name, src, dst), isUnread(path, filepath.Join(t.Dest, rel)):
			names = append(names, console.Escape(name))
		}
		return ctx.Err()
	})
	if len(names) > 0 {
		return fmt.Errorf("could not copy %s to %s: %s; see the FAILED lines and warnings for the reasons",
			console.Count(len(names), "file"), t.Dest, transfer.ShortList(names))
	}
	if ctx.Err() != nil {
		return nil // An interruption is not a failure.
	}
	return err
}

// isSame reports whether two stores have the same content under a name.
func isSame(ctx context.Context, name string, a, b filemq.Source) bool {
	var digests [2]filemq.SHA256
	for i, store := range []filemq.Source{a, b} {
		f, err := store.Open(ctx, name)
		if err != nil {
			return false
		}
		digests[i] = f.Entry().SHA256
		_ = f.Close() // it was only read
	}
	return digests[0] == digests[1]
}

// isUnread reports whether a file cannot be read, and its copy is missing or older.
func isUnread(path, copyPath string) bool {
	original, err := os.Lstat(path)
	if err != nil {
		return !errors.Is(err, fs.ErrNotExist)
	}
	copied, err := os.Lstat(copyPath)
	if err == nil && copied.Size() == original.Size() && !original.ModTime().After(copied.ModTime()) {
		return false
	}
	f, err := os.Open(path)
	if err != nil {
		return !errors.Is(err, fs.ErrNotExist)
	}
	_ = f.Close() // nothing was read
	return false
}
