package attachments

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/chat/model"
)

// Import adds a file of another store, and flushes it. It does nothing if that store lacks the file. It enforces no
// limits, because it is for files that move.
func (s *Store) Import(from *Store, f model.File) error {
	file, err := os.Open(from.Path(f.SHA256))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	defer file.Close()
	if _, err := s.ensureDir(); err != nil {
		return err
	}
	path := s.Path(f.SHA256)
	_ = disk.OS.Chtimes(file.Name(), time.Time{}, time.Now()) // starts the orphanGrace of a link
	if disk.OS.Link(file.Name(), path) == nil {
		return disk.FlushName(path)
	}
	return disk.Save(path, 0o600, func(w io.Writer) error {
		_, err := io.Copy(w, file)
		return err
	})
}
