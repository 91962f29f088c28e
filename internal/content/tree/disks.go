package tree

import (
	"crypto/sha256"
	"encoding/hex"
)

// TagSize is the length of a Tag.
const TagSize = 12

// Tag returns a short name for a sender or a mount point. It prevents mistakes, and does not authenticate.
func Tag(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:TagSize/2])
}

// Disks contains the Tag of each mount point by its name in a tree. The name "" has that of the tree's own disk.
type Disks map[string]string

// Of returns the Tag of the disk that a name is on.
func (d Disks) Of(name string) string {
	for ; len(d) > 1 && name != ""; name = Parent(name) {
		if tag, isMountPoint := d[name]; isMountPoint {
			return tag
		}
	}
	return d[""]
}
