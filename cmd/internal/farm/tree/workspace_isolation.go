package tree

import (
	"errors"
	"os"
	"path/filepath"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// maxName is the longest file name that common file systems allow.
const maxName = 255

// copyName returns the last element of the directory in origin, or a substitute if that cannot be a
// directory name on this host.
func copyName(origin string) string {
	_, dir, _ := strings.Cut(origin, ":")
	if isFromWindows := !strings.HasPrefix(dir, "/"); isFromWindows {
		dir = strings.ReplaceAll(dir, `\`, "/")
	}
	name := dir[strings.LastIndexByte(dir, '/')+1:]
	_, err := filepath.Localize(name)
	if err != nil || name == "." || len(name) > maxName || strings.EqualFold(name, GitDir) {
		return treeDir
	}
	return name
}

// isolate creates the directories of a checkout, and removes whatever is next to the caller's files.
func (c *Checkout) isolate() error {
	if err := errors.Join(ensureDir(c.path(treeDir)), ensureDir(c.Tree), ensureDir(c.Cache)); err != nil {
		return err
	}
	neighbors, err := os.ReadDir(c.path(treeDir))
	for _, neighbor := range neighbors {
		if neighbor.Name() != filepath.Base(c.Tree) {
			err = errors.Join(err, c.removePart(filepath.Join(treeDir, neighbor.Name())))
		}
	}
	if err != nil || FindUpward(c.workspace.dir, GitDir) == "" {
		return err
	}
	// Tools such as tox clear the environment, so GIT_CEILING_DIRECTORIES is not enough. A pointer to
	// a missing repository also ends git's search.
	return disk.OS.WriteFile(c.path(GitDir), []byte("gitdir: not-sent-by-the-caller\n"), 0o600)
}

// Env returns the environment variables for commands that run in the checkout.
func (c *Checkout) Env() []string {
	return []string{"ZYRE_BUILD_CACHE=" + c.Cache, "GIT_CEILING_DIRECTORIES=" + c.path("")}
}

// Inherited returns the files above the workspace that build tools find by searching parent
// directories, and that can therefore change the result of a job.
func (w *Workspace) Inherited() (paths []string) {
	for _, name := range []string{"go.work", "node_modules", "Cargo.toml", "pytest.ini", "pyproject.toml"} {
		if path := FindUpward(w.dir, name); path != "" {
			paths = append(paths, path)
		}
	}
	return paths
}
