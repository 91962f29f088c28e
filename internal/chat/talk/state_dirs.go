package talk

import (
	"errors"
	"path/filepath"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/chat/meshdir"
)

// OpenMeshDir is the subdirectory of Options.Dir for an unencrypted mesh without a cluster.
const OpenMeshDir = meshdir.Open

// MeshDirs returns the subdirectories that chats have used in an Options.Dir, most recently saved first.
func MeshDirs(root string) []string { return meshdir.Used(root) }

// IsRunning reports whether dir is the Dir of a running chat.
func IsRunning(dir string) bool { return disk.IsLocked(filepath.Join(dir, identityFile)) }

// claim records which mesh a locked directory belongs to. A full disk does not keep the chat from using it.
func (c *Chat) claim(dir *meshdir.Dir) error {
	if err := dir.Load(); errors.Is(err, disk.ErrDamaged) {
		c.notice("%v. It is written again, and nothing is lost.", err)
	} else if err != nil {
		return err
	}
	if err := dir.Claim(); err != nil {
		c.notice("Cannot record which mesh this chat belongs to: %v.", err)
	}
	return nil
}
