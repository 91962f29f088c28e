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

// tooLargeAdvice ends the errors about a tree that exceeds a limit.
const tooLargeAdvice = "choose a smaller directory, or add what the jobs do not need to .gitignore"

// WorkspaceLockFile identifies a directory as a worker's workspace. Snapshots exclude such
// directories, because a tree that contained its own copies would grow with every run.
const WorkspaceLockFile = "zyre-workspace.lock"

// A lister walks a directory and collects the entries of a tree, without reading file contents.
type lister struct {
	top      string        // absolute
	skip     []fs.FileInfo // files to exclude
	ignored  map[string]bool
	entries  []entry
	bytes    int64
	warnings []string
}

// list adds the contents of a directory. hasIgnoreRules is true if git was already asked about an
// ancestor, whose answer also covers this directory.
func (l *lister) list(ctx context.Context, name string, hasIgnoreRules bool) error {
	dir := filepath.Join(l.top, name)
	children, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	has := func(child string) bool {
		return slices.ContainsFunc(children, func(c fs.DirEntry) bool { return c.Name() == child })
	}
	// A nested repository has its own rules, which the answer for an ancestor does not include.
	mustAskGit := has(gitDir)
	if !mustAskGit && !hasIgnoreRules {
		isTopInRepository := name == "." && isInRepository(dir)
		mustAskGit = isTopInRepository || has(".gitignore")
	}
	if mustAskGit {
		ignored, err := ignoredBelow(ctx, dir)
		if err != nil {
			return err
		}
		for _, below := range ignored {
			l.ignored[path.Join(name, below)] = true
		}
		hasIgnoreRules = true
	}
	for _, child := range children {
		err := l.add(ctx, path.Join(name, child.Name()), hasIgnoreRules)
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // It may have been deleted a moment ago.
			return err
		}
	}
	return ctx.Err()
}

func (l *lister) add(ctx context.Context, name string, hasIgnoreRules bool) error {
	if path.Base(name) == gitDir || l.ignored[name] {
		return nil
	}
	info, err := os.Lstat(filepath.Join(l.top, name))
	switch {
	case err != nil:
		return err
	case len(l.entries) == MaxEntries:
		return fmt.Errorf("it has more than %d files and directories: %s", MaxEntries, tooLargeAdvice)
	case slices.ContainsFunc(l.skip, func(s fs.FileInfo) bool { return os.SameFile(s, info) }):
		return nil
	case info.IsDir() && exists(filepath.Join(l.top, name, WorkspaceLockFile)):
		l.warnings = append(l.warnings, name+" is skipped: it is a worker's workspace")
		return nil
	case info.IsDir():
		l.entries = append(l.entries, entry{kind: kindDir, path: name})
		return l.list(ctx, name, hasIgnoreRules)
	case info.Mode()&fs.ModeSymlink != 0:
		return l.addLink(name)
	case !info.Mode().IsRegular():
		l.warnings = append(l.warnings, fmt.Sprintf("%s is skipped: it is not a regular file, directory or link", name))
		return nil
	}
	if l.bytes += info.Size(); l.bytes > MaxBytes {
		return fmt.Errorf("it has more than %d GiB: %s", MaxBytes>>30, tooLargeAdvice)
	}
	l.entries = append(l.entries, entry{kind: kindFile, path: name})
	return nil
}

func (l *lister) addLink(name string) error {
	target, err := os.Readlink(filepath.Join(l.top, name))
	if err != nil {
		return err
	}
	inside := target
	if below, err := filepath.Rel(l.top, target); err == nil && filepath.IsLocal(below) {
		// Make an absolute link into the tree relative, so that it points into the copy.
		if inside, err = filepath.Rel(filepath.Dir(filepath.FromSlash(name)), below); err != nil {
			return err
		}
	}
	inside = filepath.ToSlash(inside)
	if !staysInside(name, inside) {
		l.warnings = append(l.warnings, fmt.Sprintf("%s is skipped: its target %s may be outside the tree", name, target))
		return nil
	}
	l.entries = append(l.entries, entry{kind: kindLink, path: name, target: inside})
	return nil
}
