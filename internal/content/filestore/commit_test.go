package filestore

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// Small files are flushed by their group, and large ones before they join it.
func TestAFileOfAnySizeIsFlushedBeforeItGetsItsName(t *testing.T) {
	for _, size := range []int{maxGroupedSize, maxGroupedSize + 1} {
		s := open(t, scanOnceConfig(t.TempDir()))
		entry := announced("file", make([]byte, size))
		created, err := s.Create(t.Context(), entry)
		if err != nil {
			t.Fatal(err)
		}
		p := created.(*partial)
		if err := p.file.Close(); err != nil { // so that flushing it fails
			t.Fatal(err)
		}
		if _, err := s.commitFile(t.Context(), p, &entry, &fileguard.Terms{}); !errors.Is(err, fs.ErrClosed) {
			t.Errorf("%d bytes: got %v, want the error of the flush", size, err)
		}
		if _, err := os.Lstat(filepath.Join(s.cfg.Dir, "file")); err == nil {
			t.Errorf("%d bytes: the file has its name, although it was not flushed", size)
		}
		_ = p.Close() // its file is already closed
	}
}

// The check of the free space is skipped for a short time only if there is ample space above the reserve.
func TestEverySmallFileIsRefusedBelowTheReserve(t *testing.T) {
	cfg := scanOnceConfig(t.TempDir())
	cfg.Room.Reserve = 1 << 60
	s := open(t, cfg)
	if _, ok := disk.FreeBytes(s.files.root); !ok {
		t.Skip("the system does not report the free space")
	}
	for attempt := range 10 {
		if err := deliver(t, s, "small", []byte("x")); !errors.Is(err, filemq.ErrFull) {
			t.Fatalf("attempt %d: got %v, want ErrFull", attempt, err)
		}
	}
}
