//go:build unix

package filemqcmd

import (
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestAFilemqClientKeepsPrivateFilesPrivate(t *testing.T) {
	t.Parallel()
	source, inbox := t.TempDir(), t.TempDir()
	hosttest.WriteFiles(t, source, "private", "closed/a", "later/a")
	hosttest.Chmod(t, filepath.Join(source, "private"), 0o700)
	hosttest.Chmod(t, filepath.Join(source, "closed"), 0o700)
	_, at := clitest.ServeFileMQ(t, source)
	clitest.Start(t, nil, "filemq", "client", "--connect", at, "--subscribe", "/photos", "--inbox", inbox)
	for _, name := range []string{"private", "closed/a", "later/a"} {
		hosttest.AwaitFile(t, filepath.Join(inbox, name), name)
	}
	hosttest.WantModes(t, inbox, map[string]string{"private": "-rw-------", "closed": "drwx------"})

	hosttest.Chmod(t, filepath.Join(source, "later"), 0o700)
	hosttest.WriteFiles(t, source, "later/b")
	hosttest.AwaitFile(t, filepath.Join(inbox, "later/b"), "later/b")
	hosttest.WantModes(t, inbox, map[string]string{"later": "drwx------"})
}
