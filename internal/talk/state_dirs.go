package talk

import (
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/disk"
)

// OpenMeshDir is the subdirectory of Options.Dir for an unencrypted mesh without a cluster.
const OpenMeshDir = "open"

// MeshDirs returns the subdirectories that chats have used in an Options.Dir, most recently saved first.
func MeshDirs(root string) (dirs []string) {
	entries, _ := os.ReadDir(root) // Start reports a directory that it cannot use
	saved := map[string]time.Time{}
	for _, entry := range entries {
		dir := filepath.Join(root, entry.Name())
		if info, err := os.Stat(filepath.Join(dir, profileFile)); err == nil {
			dirs = append(dirs, dir)
			saved[dir] = info.ModTime()
		}
	}
	slices.SortFunc(dirs, func(a, b string) int { return saved[b].Compare(saved[a]) })
	return dirs
}

// IsRunning reports whether dir is the Dir of a running chat.
func IsRunning(dir string) bool { return disk.IsLocked(filepath.Join(dir, identityFile)) }
