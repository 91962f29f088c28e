package appendfile

import (
	"os"
	"testing"
)

// The previous process may have crashed before it flushed its records.
func TestAReusedFileIsFlushed(t *testing.T) {
	dir := t.TempDir()
	root, err := os.OpenRoot(dir)
	check(t, err)
	check(t, root.WriteFile("log", []byte(`{"k":"a","v":1}`+"\n"), 0o600))
	flushes := 0
	l := newLog[row](root, "log")
	l.flush = func(*os.File) error { flushes++; return nil }
	check(t, l.load(nil))
	defer l.Close()
	if flushes != 1 {
		t.Errorf("%d flushes, want 1", flushes)
	}
}
