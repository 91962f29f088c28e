package disk

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// A name that exists only for a moment still remains if a signal ends the process in that moment.
func TestAScratchFileNeverHasAName(t *testing.T) {
	dir := t.TempDir()
	unnamed, err := createUnnamed(dir)
	if errors.Is(err, errors.ErrUnsupported) {
		t.Skip("this file system has no unnamed files")
	}
	check.NoError(t, err)
	check.NoError(t, unnamed.Close())
	past := time.Unix(1_000_000_000, 0)
	check.NoError(t, os.Chtimes(dir, past, past))

	scratch := check.Must(NewScratch(dir, "scratch-"))
	check.Must(scratch.WriteString("text"))
	content := make([]byte, 4)
	check.Must(scratch.ReadAt(content, 0))
	check.NoError(t, scratch.Close())
	check.Equal(t, "content", string(content), "text")
	check.Equal(t, "the directory's last change", check.Must(os.Stat(dir)).ModTime().Unix(), past.Unix())

	if _, err := NewScratch(filepath.Join(dir, "none"), "scratch-"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("in a missing directory: %v", err)
	}
}
