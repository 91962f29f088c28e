package tree

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// gitDir marks the root of a work tree. In a submodule, it is a file.
const gitDir = ".git"

// isInRepository reports whether dir or one of its ancestors is a git work tree.
func isInRepository(dir string) bool {
	if exists(filepath.Join(dir, gitDir)) {
		return true
	}
	return filepath.Dir(dir) != dir && isInRepository(filepath.Dir(dir))
}

func exists(name string) bool {
	_, err := os.Lstat(name)
	return err == nil
}

// ignoredBelow returns the paths below dir that git ignores. It runs git instead of parsing
// .gitignore, because only git knows all its rules and which files are tracked despite them.
func ignoredBelow(ctx context.Context, dir string) ([]string, error) {
	if isInRepository(dir) {
		ignored, err := listIgnored(ctx, dir)
		if !slices.Contains(ignored, ".") && !isIgnoredItself(ctx, dir, err) {
			return ignored, err
		}
		// The user chose a directory that the repository ignores. Apply only its own .gitignore files.
	}
	// git needs a repository to evaluate .gitignore files, so give it an empty one.
	empty, err := os.MkdirTemp("", "zyre-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(empty) }() // At worst, a small temporary directory remains.
	if _, err := git(ctx, dir, "init", "--bare", "--template=", empty); err != nil {
		return nil, err
	}
	return listIgnored(ctx, dir, "--git-dir", empty, "--work-tree", ".")
}

// isIgnoredItself reports whether listing dir failed because git ignores one of its ancestors.
func isIgnoredItself(ctx context.Context, dir string, listErr error) bool {
	if listErr == nil {
		return false
	}
	_, err := git(ctx, dir, "check-ignore", "--quiet", ".")
	return err == nil
}

func listIgnored(ctx context.Context, dir string, options ...string) ([]string, error) {
	out, err := git(ctx, dir, append(options, "ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory")...)
	var names []string
	for name := range strings.SplitSeq(string(out), "\x00") {
		if name != "" {
			names = append(names, strings.TrimSuffix(name, "/"))
		}
	}
	return names, err
}

func git(ctx context.Context, dir string, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "git", args...)
	cmd.Dir = dir
	// Inside a git hook, these variables would point git at the outer repository, even in a submodule.
	cmd.Env = slices.DeleteFunc(cmd.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return name == "GIT_DIR" || name == "GIT_WORK_TREE" || name == "GIT_INDEX_FILE"
	})
	out, err := cmd.Output()
	if errors.Is(err, exec.ErrNotFound) {
		return nil, errors.New("git is needed to determine which files are ignored: install git")
	}
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return nil, fmt.Errorf("asking git which files it ignores: %s", bytes.TrimSpace(exit.Stderr))
	}
	return out, err
}
