package publish

import (
	"io/fs"
	"os"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
)

// A fileID recognizes a file or a link under another name. The zero value matches nothing.
type fileID struct {
	info   fs.FileInfo
	key    fileKey
	target fs.FileInfo // the file that a link leads to, or nil
}

// A fileKey tells a file from a later one that has got its inode. Without a birth time, only an unedited file keeps
// its key.
type fileKey struct {
	inode         uint64
	birth         int64
	size, modTime int64
}

func identify(path string) fileID {
	info, err := os.Lstat(path)
	if err != nil {
		return fileID{}
	}
	os.SameFile(info, info) // On Windows, this reads the file's ID while it still has this name.
	version := disk.VersionOf(info)
	key := fileKey{inode: version.Inode, birth: filestore.BirthTime(path)}
	if key.birth == 0 {
		key.size = version.Size
		key.modTime = version.ModTime
	}
	id := fileID{info: info, key: key}
	if info.Mode()&fs.ModeSymlink != 0 {
		id.target, _ = os.Stat(path) // A link may lead nowhere.
	}
	return id
}

// hasTargetOf reports whether both are links to the same file, or neither leads to one.
func (id fileID) hasTargetOf(other fileID) bool {
	return (id.target == nil && other.target == nil) || os.SameFile(id.target, other.target)
}

// is reports whether both are the same file, whatever their names.
func (id fileID) is(other fileID) bool {
	return id.key == other.key && os.SameFile(id.info, other.info)
}

// continues reports whether a name still has the file that it had before, which may have been edited in place.
func (id fileID) continues(before fileID) bool {
	return id.key.birth == before.key.birth && os.SameFile(id.info, before.info)
}
