package tree

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
)

// sendLess is the remedy for a tree that is too large.
const sendLess = "choose a smaller folder, or list what the jobs don't need in .gitignore"

// WorkspaceMark is a file that every workspace has. A tree with one in it would grow with each run.
const WorkspaceMark = "zyre-workspace.lock"

// A lister finds the entries of a tree. It reads no files.
type lister struct {
	top     string        // absolute
	skip    []fs.FileInfo // files that are no part of the tree
	ignored map[string]bool
	entries []entry
	bytes   int64
	remarks []string
}

// list adds the content of a folder. If isRuled is true, git was asked about a folder above it.
func (l *lister) list(ctx context.Context, name string, isRuled bool) error {
	dir := filepath.Join(l.top, name)
	children, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	has := func(child string) bool {
		return slices.ContainsFunc(children, func(c fs.DirEntry) bool { return c.Name() == child })
	}
	if has(gitFolder) || !isRuled && (has(".gitignore") || name == "." && isInRepository(dir)) {
		ignored, err := ignoredBelow(ctx, dir)
		if err != nil {
			return err
		}
		for _, below := range ignored {
			l.ignored[path.Join(name, below)] = true
		}
		isRuled = true
	}
	for _, child := range children {
		err := l.add(ctx, path.Join(name, child.Name()), isRuled)
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // It may have been deleted a moment ago.
			return err
		}
	}
	return ctx.Err()
}

func (l *lister) add(ctx context.Context, name string, isRuled bool) error {
	if path.Base(name) == gitFolder || l.ignored[name] {
		return nil
	}
	info, err := os.Lstat(filepath.Join(l.top, name))
	switch {
	case err != nil:
		return err
	case len(l.entries) == MaxEntries:
		return fmt.Errorf("it has more than %d files and folders: %s", MaxEntries, sendLess)
	case slices.ContainsFunc(l.skip, func(s fs.FileInfo) bool { return os.SameFile(s, info) }):
		return nil
	case info.IsDir() && exists(filepath.Join(l.top, name, WorkspaceMark)):
		l.remarks = append(l.remarks, name+" is left out: it is the workspace of a worker")
		return nil
	case info.IsDir():
		l.entries = append(l.entries, entry{kind: folder, path: name})
		return l.list(ctx, name, isRuled)
	case info.Mode()&fs.ModeSymlink != 0:
		return l.addLink(name)
	case !info.Mode().IsRegular():
		l.remarks = append(l.remarks, fmt.Sprintf("%s is left out: it is no file, folder or link", name))
		return nil
	}
	if l.bytes += info.Size(); l.bytes > MaxBytes {
		return fmt.Errorf("it has more than %d GiB: %s", MaxBytes>>30, sendLess)
	}
	l.entries = append(l.entries, entry{kind: file, path: name})
	return nil
}

func (l *lister) addLink(name string) error {
	target, err := os.Readlink(filepath.Join(l.top, name))
	if err != nil {
		return err
	}
	inside := target
	if below, err := filepath.Rel(l.top, target); err == nil && filepath.IsLocal(below) {
		// An absolute link into the tree must lead into the copy.
		if inside, err = filepath.Rel(filepath.Dir(filepath.FromSlash(name)), below); err != nil {
			return err
		}
	}
	inside = filepath.ToSlash(inside)
	if !staysInside(name, inside) {
		l.remarks = append(l.remarks, fmt.Sprintf("%s is left out: its link to %s may lead out of the tree", name, target))
		return nil
	}
	l.entries = append(l.entries, entry{kind: link, path: name, target: inside})
	return nil
}
