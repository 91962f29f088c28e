package sqlitefile

import (
	"errors"
	"io/fs"
	"path/filepath"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
)

// indexSize is the initial size of a write-ahead log's index, in bytes.
const indexSize = 32 << 10

// Explain makes an error from opening the database at path include that path. SQLite does not say why it
// cannot open or write a file, so Explain finds out, as [disk.Explain] words it. The result matches err.
func Explain(path string, err error) error {
	switch Code(err) {
	case CannotOpen, ReadOnly, IOFailure, Full:
		if cause := findObstacle(path); cause != nil {
			return errtext.New(cause.Error(), cause, err)
		}
	}
	return disk.InFile(path, err)
}

// findObstacle checks everything that SQLite needs: access to its files, and descriptors and space for
// them. It does not open those files, because closing one would release this process's locks on it.
func findObstacle(path string) error {
	path, err := disk.PrepareStore(path)
	if err != nil {
		return err
	}
	for _, name := range []string{path, path + "-wal", path + "-shm"} {
		if err := checkAccess(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return disk.Explain(name, err)
		}
		probe, err := disk.NewScratch(filepath.Dir(path), ".zyre-probe-")
		if err == nil {
			defer probe.Close()
			_, err = probe.Write(make([]byte, indexSize))
		}
		if failed, ok := errors.AsType[*fs.PathError](err); ok {
			return disk.Explain(path, &fs.PathError{Op: "create a file next to", Path: path, Err: failed.Err})
		}
	}
	return nil
}
