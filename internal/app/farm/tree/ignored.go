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

// gitFolder is the name of a repository in its work tree. In a submodule, it is a file.
const gitFolder = ".git"

// isInRepository reports whether dir, or a folder above it, has a repository.
func isInRepository(dir string) bool {
	if exists(filepath.Join(dir, gitFolder)) {
		return true
	}
	return filepath.Dir(dir) != dir && isInRepository(filepath.Dir(dir))
}

func exists(name string) bool {
	_, err := os.Lstat(name)
	return err == nil
}

// ignoredBelow asks git for the files and folders below dir that it ignores. Only git knows all
// its rules, and which files it tracks in spite of them.
func ignoredBelow(ctx context.Context, dir string) ([]string, error) {
	if isInRepository(dir) {
		ignored, err := listIgnored(ctx, dir)
		if !slices.Contains(ignored, ".") && !isIgnoredItself(ctx, dir, err) {
			return ignored, err
		}
		// The user has asked for a folder that the repository ignores. Its own rules still count.
	}
	empty, err := os.MkdirTemp("", "zyre-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(empty) }() // It is small, and in the folder for temporary files.
	if _, err := git(ctx, dir, "init", "--bare", "--template=", empty); err != nil {
		return nil, err
	}
	return listIgnored(ctx, dir, "--git-dir", empty, "--work-tree", ".")
}

// isIgnoredItself reports whether git has failed to list dir because it ignores a folder above it.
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
	// In a hook of git, these name the outer repository, also for its submodules.
	cmd.Env = slices.DeleteFunc(cmd.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return name == "GIT_DIR" || name == "GIT_WORK_TREE" || name == "GIT_INDEX_FILE"
	})
	out, err := cmd.Output()
	if errors.Is(err, exec.ErrNotFound) {
		return nil, errors.New("only git can tell which files it ignores: install git")
	}
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return nil, fmt.Errorf("asking git which files it ignores: %s", bytes.TrimSpace(exit.Stderr))
	}
	return out, err
}
