package tree

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/tempdir"
)

const (
	ignoreFile = ".gitignore"
	notText    = " are not applied, because git cannot read rules with zero bytes: save the file as UTF-8"
)

// loadRules asks git what it ignores in the directory name, unless the answer for an ancestor covers
// it, as hasRules says. It reports whether the directory is covered afterwards.
func (l *lister) loadRules(ctx context.Context, name string, children []fs.DirEntry, hasRules bool) (bool, error) {
	dir := filepath.Join(l.top, name)
	has := func(child string) bool {
		return slices.ContainsFunc(children, func(c fs.DirEntry) bool { return c.Name() == child })
	}
	if err := l.checkRules(name, has); err != nil {
		return false, err
	}
	isRepository := has(GitDir) // A nested repository has its own rules.
	hasFile := has(ignoreFile)
	if name == "." {
		dir = disk.ResolveExisting(dir) // as git sees it
		isRepository = FindUpward(dir, GitDir) != ""
		for _, parent := range parentsWithRules(dir) {
			hasFile = true
			if file := filepath.Join(parent, ignoreFile); hasZeroByte(file) {
				return false, errors.New("the ignore rules in " + file + notText)
			}
		}
	}
	var ignored []string
	var err error
	switch {
	case isRepository:
		ignored, err = l.ignoredInRepository(ctx, dir)
	case hasFile && !hasRules:
		ignored, err = l.ignoredWithoutRepository(ctx, dir)
	default:
		return hasRules, nil
	}
	for _, below := range ignored {
		// On macOS, git prints composed names for files that are stored decomposed.
		l.ignored[norm.NFC.String(path.Join(name, below))] = true
	}
	return true, err
}

// checkRules returns an error if the top directory has ignore rules that cannot be applied, because those usually
// keep secrets out. Further down, such a file tends to be part of another project, and only causes a warning.
func (l *lister) checkRules(name string, has func(child string) bool) error {
	var problem string
	switch {
	case has(ignoreFile) && hasZeroByte(filepath.Join(l.top, name, ignoreFile)):
		problem = path.Join(name, ignoreFile) + notText
	case has(".hgignore") && !has(ignoreFile):
		problem = path.Join(name, ".hgignore") + " are not applied: add a .gitignore file"
	default:
		return nil
	}
	if name == "." {
		return errors.New("the ignore rules in " + problem)
	}
	l.warn("the ignore rules in %s", problem)
	return nil
}

func (l *lister) isIgnored(name string) bool {
	return path.Base(name) == GitDir || l.ignored[norm.NFC.String(name)]
}

// hasZeroByte reports whether a regular file is not text. Any other byte may be part of a file name.
func hasZeroByte(file string) bool {
	if info, err := os.Lstat(file); err != nil || !info.Mode().IsRegular() {
		return false
	}
	rules, _ := os.ReadFile(file) // The snapshot reports an unreadable file.
	return slices.Contains(rules, 0)
}

// ignoredInRepository returns the paths below dir that git ignores. It runs git instead of parsing
// .gitignore, because only git knows all its rules and which files are tracked despite them.
func (l *lister) ignoredInRepository(ctx context.Context, dir string) ([]string, error) {
	repo := repository{dir: dir}
	ignored, err := repo.ignored(ctx)
	if err == nil && !slices.Contains(ignored, ".") {
		return ignored, nil
	}
	// The listing fails if an ancestor of dir is ignored.
	if itself, _ := repo.git(ctx, []string{"."}, "check-ignore", "-z", "--stdin"); len(itself) == 0 && err != nil {
		return nil, err
	}
	return l.ignoredWithoutRepository(ctx, dir)
}

// ignoredWithoutRepository evaluates the .gitignore files in dir, below it and above it, except for those that exclude
// all of it. git needs a repository for that, so it is given an empty one.
func (l *lister) ignoredWithoutRepository(ctx context.Context, dir string) ([]string, error) {
	empty, err := tempdir.Make("", "zyre-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = tempdir.Remove(empty) }() // At worst, a small temporary directory remains.
	repo := repository{dir: dir}
	if _, err := repo.git(ctx, nil, "init", "--bare", "--template=", empty); err != nil {
		return nil, err
	}
	for _, top := range parentsWithRules(dir) {
		repo.options = []string{"--git-dir", empty, "--work-tree", top}
		itself, err := repo.git(ctx, []string{dir}, "check-ignore", "-z", "--stdin")
		if err != nil {
			return nil, err
		}
		if len(itself) == 0 {
			return repo.ignored(ctx)
		}
		l.warn("the ignore rules in %s are not applied, because they exclude all of %s", filepath.Join(top, ignoreFile), dir)
	}
	repo.options = []string{"--git-dir", empty, "--work-tree", "."}
	return repo.ignored(ctx)
}

// parentsWithRules returns the directories above dir that have a .gitignore file, outermost first. It stops at the
// root of a repository, and at one such as /tmp, where another user could hide files from the jobs.
func parentsWithRules(dir string) (parents []string) {
	for ; filepath.Dir(dir) != dir && !disk.Exists(filepath.Join(dir, GitDir)); dir = filepath.Dir(dir) {
		parent := filepath.Dir(dir)
		if info, err := os.Stat(parent); err != nil || info.Mode()&fs.ModeSticky != 0 {
			break
		}
		if disk.Exists(filepath.Join(parent, ignoreFile)) {
			parents = slices.Insert(parents, 0, parent)
		}
	}
	return parents
}

// ignored returns the untracked files and directories that match an ignore rule.
func (r repository) ignored(ctx context.Context) ([]string, error) {
	names, err := r.git(ctx, nil, "ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory")
	if err != nil {
		return nil, err
	}
	// git also lists a directory that merely contains nothing but ignored files. Unlike an ignored
	// directory, it is listed together with its contents.
	isParent := map[string]bool{}
	for i, name := range names {
		names[i] = path.Clean(name)
		if names[i] != "." {
			isParent[path.Dir(names[i])] = true
		}
	}
	names = slices.DeleteFunc(names, func(name string) bool { return isParent[name] })
	respelled, err := r.ignoredIfRespelled(ctx)
	return append(names, respelled...), err
}

// ignoredIfRespelled returns the untracked files that a rule misses only because it uses another
// Unicode normalization than their names.
func (r repository) ignoredIfRespelled(ctx context.Context) ([]string, error) {
	untracked, err := r.git(ctx, nil, "ls-files", "-z", "--others", "--exclude-standard")
	var spellings []string
	for _, name := range untracked {
		if hasSpellings(name) {
			spellings = append(spellings, "./"+norm.NFC.String(name), "./"+norm.NFD.String(name))
		}
	}
	if len(spellings) == 0 {
		return nil, err
	}
	fields, err := r.git(ctx, spellings, "check-ignore", "-z", "--stdin", "--verbose", "--no-index")
	var ignored []string
	for ; len(fields) >= 4; fields = fields[4:] { // file, line, rule and path
		// Any other rule would have matched the real name too, unless there is an exception for that.
		if rule := fields[2]; hasSpellings(rule) && !strings.HasPrefix(rule, "!") {
			ignored = append(ignored, fields[3])
		}
	}
	return ignored, err
}

func hasSpellings(text string) bool {
	return !norm.NFC.IsNormalString(text) || !norm.NFD.IsNormalString(text)
}
