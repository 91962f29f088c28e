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

	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// tooLargeAdvice is appended to errors about a tree that exceeds a limit.
const tooLargeAdvice = "choose a smaller directory, or add what the jobs do not need to .gitignore"

// These files identify directories that snapshots exclude, because a tree that contained its own
// copies or results would grow with every run.
const (
	WorkspaceLockFile = "zyre-workspace.lock" // in a worker's workspace
	ResultsIndexFile  = ".zyre-results"       // in a caller's results directory
)

// A lister walks a directory and collects the entries of a tree, without reading file contents.
type lister struct {
	Filter
	top     string          // absolute
	skip    []fs.FileInfo   // the files that Filter.Skip names
	results fs.FileInfo     // the directory that Filter.Results names, or nil
	ignored map[string]bool // by path in NFC

	entries  []entry
	bytes    int64
	leftOut  []string // ignored paths that were not included
	withheld []string // secrets
	warnings []string
}

// A scope is what the contents of a directory inherit from it.
type scope struct {
	hasRules    bool // git was asked about the directory or an ancestor
	isIgnored   bool // the directory is only searched for included paths
	isRequested bool // it is a secret that Filter.Include names
}

func (l *lister) warn(format string, args ...any) {
	l.warnings = append(l.warnings, fmt.Sprintf(format, args...))
}

// list adds the contents of a directory.
func (l *lister) list(ctx context.Context, name string, s scope) error {
	children, err := os.ReadDir(filepath.Join(l.top, name))
	if err == nil && !s.isIgnored {
		s.hasRules, err = l.loadRules(ctx, name, children, s.hasRules)
	}
	if err != nil {
		return err
	}
	for _, child := range children {
		err := l.visit(ctx, path.Join(name, child.Name()), s)
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // It may have been deleted a moment ago.
			return err
		}
	}
	return ctx.Err()
}

// visit adds a path, unless the filter or an ignore rule excludes it.
func (l *lister) visit(ctx context.Context, name string, s scope) error {
	file := filepath.Join(l.top, name)
	info, err := os.Lstat(file)
	if err != nil || slices.ContainsFunc(l.skip, func(other fs.FileInfo) bool { return os.SameFile(other, info) }) {
		return err
	}
	isSecret := secrets.IsStored(file, info) || l.Secrets.IsBackup(file)
	if isSecret && l.Include.Names(name) {
		s.isRequested = true
	}
	isUnwantedSecret := isSecret && !s.isRequested
	s.isIgnored = s.isIgnored || l.isIgnored(name)
	switch {
	case os.SameFile(l.results, info):
		return l.checkResults(ctx, name, s)
	case isUnwantedSecret || l.Secrets.Contains(info):
		l.withheld = append(l.withheld, displayName(name, info))
		return nil
	case s.isIgnored && !l.Include.Matches(name):
		return l.searchIgnored(ctx, name, info, s)
	}
	return l.add(ctx, name, info, s)
}

// checkResults returns an error if leaving out the results directory would hide source files from the
// jobs. Once the directory has an index, every later run would leave it out too.
func (l *lister) checkResults(ctx context.Context, name string, s scope) error {
	if disk.Exists(filepath.Join(l.top, name, ResultsIndexFile)) {
		return nil
	}
	trial := lister{Filter: l.Filter, top: l.top, skip: l.skip, ignored: l.ignored}
	if err := trial.list(ctx, name, s); err != nil {
		return err
	}
	for _, e := range trial.entries {
		if e.kind != kindDir {
			return fmt.Errorf("workers would not get %s, because it is in the results directory: pass a new directory to --results", e.path)
		}
	}
	return nil
}

// searchIgnored adds the included paths below an ignored one. If there are none, it leaves that out.
func (l *lister) searchIgnored(ctx context.Context, name string, info fs.FileInfo, s scope) error {
	entries := len(l.entries)
	leftOut := len(l.leftOut)
	if info.IsDir() && l.Include.MayMatchBelow(name) {
		err := l.add(ctx, name, info, s)
		if hasContents := len(l.entries) > entries+1; hasContents {
			return err
		}
		if err != nil && !errors.Is(err, fs.ErrPermission) { // A container's volume may be unreadable.
			return err
		}
	}
	l.entries = l.entries[:entries]
	l.leftOut = append(l.leftOut[:leftOut], displayName(name, info))
	return nil
}

func displayName(name string, info fs.FileInfo) string {
	if info.IsDir() {
		return name + "/"
	}
	return name
}

func (l *lister) add(ctx context.Context, name string, info fs.FileInfo, s scope) error {
	switch {
	case len(l.entries) == MaxEntries:
		return fmt.Errorf("the directory has more than %d files and directories: %s", MaxEntries, tooLargeAdvice)
	case info.IsDir() && disk.Exists(filepath.Join(l.top, name, WorkspaceLockFile)):
		l.warn("%s is skipped: it is a worker's workspace", name)
	case info.IsDir() && disk.Exists(filepath.Join(l.top, name, ResultsIndexFile)):
		l.warn("%s is skipped: it is the results directory of another run; to send it, delete its file %s", name, ResultsIndexFile)
	case info.IsDir():
		l.entries = append(l.entries, entry{kind: kindDir, path: name})
		return l.list(ctx, name, s)
	case info.Mode()&fs.ModeSymlink != 0:
		return l.addLink(name)
	case !info.Mode().IsRegular():
		l.warn("%s is skipped: it is not a regular file, directory or link", name)
	case info.Name() == GitDir && pointsOutside(l.top, name):
		l.warn("%s is skipped: it refers to a repository outside the directory; use a full clone", name)
	case l.bytes+info.Size() > MaxBytes:
		return fmt.Errorf("the directory contains more than %d GiB: %s", MaxBytes>>30, tooLargeAdvice)
	default:
		l.bytes += info.Size()
		l.entries = append(l.entries, entry{kind: kindFile, path: name})
	}
	return nil
}

// warnUnmatched reports the patterns of Filter.Include that selected nothing.
func (l *lister) warnUnmatched() {
	for _, pattern := range l.Include {
		if !slices.ContainsFunc(l.entries, func(e entry) bool { return Patterns{pattern}.Matches(e.path) }) {
			l.warn("--include %q matches nothing that can be sent; %s", pattern, PatternAdvice)
		}
	}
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
		l.warn("%s is skipped: its target %s may be outside the --with directory", name, target)
		return nil
	}
	l.entries = append(l.entries, entry{kind: kindLink, path: name, target: inside})
	return nil
}
