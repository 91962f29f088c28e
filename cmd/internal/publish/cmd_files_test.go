package publish

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// pictures returns a directory with pictures, and with other files that programs have left there.
func pictures(t *testing.T) (dir string) {
	t.Helper()
	dir = filepath.Join(t.TempDir(), "pictures")
	for _, name := range []string{"a.jpg", "b.jpg", "2026/c.jpg", ".hidden/d.jpg", "a.jpg~", "Thumbs.db"} {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(name), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestPublishSeveralFiles(t *testing.T) {
	t.Parallel()
	port, in := clitest.Port(t), t.TempDir()
	clitest.StartReceiver(t, port, in, "bob")
	dir := pictures(t)
	code, stdout, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "publish", filepath.Join(dir, "a.jpg"), filepath.Join(dir, "b.jpg"), filepath.Join(dir, "2026"))...)
	if code != cli.ExitOK || !strings.HasSuffix(stdout, "3 files: sent 3 times, nobody had it already\n") {
		t.Fatalf("exit code %d, stdout %q, stderr %q", code, stdout, stderr)
	}
	for _, name := range []string{"a.jpg", "b.jpg", "2026/c.jpg"} {
		hosttest.AwaitFile(t, filepath.Join(in, name), name)
	}
}
