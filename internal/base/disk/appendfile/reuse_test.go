package appendfile

import (
	"os"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// The previous process may have crashed before it flushed its records.
func TestAReusedFileIsFlushed(t *testing.T) {
	dir := t.TempDir()
	root, err := os.OpenRoot(dir)
	check.NoError(t, err)
	check.NoError(t, root.WriteFile("log", []byte(`{"k":"a","v":1}`+"\n"), 0o600))
	flushes := 0
	l := newLog[row](root, "log")
	l.flush = func(*os.File) error { flushes++; return nil }
	check.NoError(t, l.load(nil))
	defer l.Close()
	if flushes != 1 {
		t.Errorf("%d flushes, want 1", flushes)
	}
}
