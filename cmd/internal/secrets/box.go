package secrets

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
)

// The header of a letter box is read directly, so that programs that send files need not link SQLite.
const (
	// boxID is the application_id that package boxfile sets. It is at idOffset in the header.
	boxID    = "ZLTR"
	idOffset = 68
	// firstLogPage is the offset of the first page in a write-ahead log.
	firstLogPage = 56
)

// isBoxFile reports whether path, which info describes, is a letter box, or the -wal or -shm file of one.
func isBoxFile(path string, info fs.FileInfo) bool {
	if !info.Mode().IsRegular() {
		return false
	}
	for _, suffix := range []string{"-wal", "-shm"} {
		if database, ok := strings.CutSuffix(path, suffix); ok && isBox(database, isRegular(database)) {
			return true
		}
	}
	return isBox(path, true)
}

// isBox reports whether path is a letter box. It opens only a regular file.
func isBox(path string, isFile bool) bool {
	// Closing any descriptor of a file releases the POSIX locks of the whole process, on which SQLite
	// relies. So the boxes that a sending command may have open are recognized without opening them.
	if matchesAny(boxNames, filepath.Base(path)) && disk.Exists(path+".lock") {
		return true
	}
	if !isFile {
		return false
	}
	id, isDatabase := applicationID(path, 0)
	if isDatabase && id != boxID && isRegular(path+"-wal") { // until the first checkpoint, only the log has the ID
		id, _ = applicationID(path+"-wal", firstLogPage)
	}
	return id == boxID
}

// isRegular reports whether path is a regular file. Opening a FIFO or a device has side effects.
func isRegular(path string) bool {
	info, err := os.Lstat(path)
	return err == nil && info.Mode().IsRegular()
}

// applicationID returns the ID in the SQLite header at an offset of a regular file, if there is such a header.
func applicationID(path string, offset int64) (id string, ok bool) {
	f, err := disk.OpenShared(path)
	if err != nil {
		return "", false // what cannot be read is not sent either
	}
	defer f.Close()
	var header [idOffset + len(boxID)]byte
	if _, err := f.ReadAt(header[:], offset); err != nil {
		return "", false
	}
	return string(header[idOffset:]), string(header[:len(formats.SQLiteMagic)]) == formats.SQLiteMagic
}
