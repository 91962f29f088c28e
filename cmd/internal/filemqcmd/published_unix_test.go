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

func TestAFilemqClientKeepsAPrivateDirectoryPrivate(t *testing.T) {
	t.Parallel()
	source, public, inbox, parent := t.TempDir(), t.TempDir(), t.TempDir(), t.TempDir()
	hosttest.WriteFiles(t, source, "a", "sub/b")
	hosttest.WriteFile(t, filepath.Join(public, "l.ln"), filepath.Join(source, "a"))
	hosttest.WriteFiles(t, public, "later")
	hosttest.Chmod(t, source, 0o700)
	hosttest.Chmod(t, inbox, 0o755)
	_, at := clitest.ServeFileMQ(t, source, "--publish", public+":/public", "--links", source)
	clitest.Start(t, nil, "filemq", "client", "--connect", at, "--subscribe", "/photos", "--inbox", inbox)
	clitest.Start(t, nil, "filemq", "client", "--connect", at, "--subscribe", "/", "--inbox", parent)
	hosttest.AwaitMode(t, filepath.Join(inbox, "a"), "-rw-------")
	hosttest.AwaitMode(t, filepath.Join(inbox, "sub"), "drwx------")
	hosttest.AwaitMode(t, filepath.Join(parent, "photos"), "drwx------")
	hosttest.AwaitMode(t, filepath.Join(parent, "public/l"), "-rw-------")
	hosttest.WantModes(t, inbox, map[string]string{".": "drwxr-xr-x"})

	hosttest.AwaitFile(t, filepath.Join(parent, "public/later"), "later")
	hosttest.Chmod(t, filepath.Join(public, "later"), 0o600)
	hosttest.AwaitMode(t, filepath.Join(parent, "public/later"), "-rw-------")
}
