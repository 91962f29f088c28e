package tree

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// GitDir marks the root of a work tree. In a submodule or a linked work tree, it is a file.
const GitDir = ".git"

// GitVariables lists the environment variables that point git at a repository, whatever its working
// directory is. git sets some of them when it runs a hook.
var GitVariables = []string{"GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_COMMON_DIR", "GIT_OBJECT_DIRECTORY"}

// FindUpward returns the path of name in dir or in the nearest ancestor that contains it, or "".
func FindUpward(dir, name string) string {
	if found := filepath.Join(dir, name); disk.Exists(found) {
		return found
	}
	if filepath.Dir(dir) == dir {
		return ""
	}
	return FindUpward(filepath.Dir(dir), name)
}

// pointsOutside reports whether the .git file at name refers to a repository outside the tree at top.
func pointsOutside(top, name string) bool {
	text, _ := os.ReadFile(filepath.Join(top, name)) // The snapshot reports an unreadable file.
	target, isPointer := strings.CutPrefix(strings.TrimSpace(string(text)), "gitdir: ")
	return isPointer && !staysInside(name, path.Clean(target))
}

// A repository is a place in which git commands run.
type repository struct {
	dir     string
	options []string // precede the git command
}

// git runs a command. Its input and output are lists of NUL-terminated fields.
func (r repository) git(ctx context.Context, input []string, args ...string) ([]string, error) {
	cmd := exec.CommandContext(ctx, "git", slices.Concat(r.options, args)...)
	cmd.Dir = r.dir
	cmd.Stdin = strings.NewReader(strings.Join(input, "\x00"))
	cmd.Env = slices.DeleteFunc(cmd.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return slices.Contains(GitVariables, name)
	})
	out, err := cmd.Output()
	if errors.Is(err, exec.ErrNotFound) {
		return nil, errors.New("git is needed to determine which files are ignored: install git")
	}
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		if foundNothing := args[0] == "check-ignore" && exit.ExitCode() == 1; foundNothing {
			return nil, nil
		}
		return nil, fmt.Errorf("cannot get the list of ignored files from git: %s", bytes.TrimSpace(exit.Stderr))
	}
	fields := strings.Split(string(out), "\x00")
	return fields[:len(fields)-1], err
}
