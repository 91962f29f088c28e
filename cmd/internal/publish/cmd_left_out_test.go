//go:build long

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

func TestPublishListsSkippedFiles(t *testing.T) {
	t.Parallel()
	port, in := clitest.Port(t), t.TempDir()
	clitest.StartReceiver(t, port, in, "bob")
	dir := pictures(t)
	hosttest.WriteFile(t, filepath.Join(dir, "short.ln"), "no receiver takes this name")
	code, stdout, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "publish", dir, "--json", "--wait", "1m")...)
	if code != cli.ExitFailure || !strings.Contains(stdout, `"left_out":4}`) {
		t.Errorf("exit code %d, stdout %q", code, stdout)
	}
	for _, want := range []string{
		"1 left out (hidden):", ".hidden", "2 left out (backup or temporary file):", "a.jpg~", "Thumbs.db",
		"1 left out (unsupported file name):", "short.ln: ", "not everything was sent",
	} {
		if !strings.Contains(stderr, want) {
			t.Errorf("no %q in %q", want, stderr)
		}
	}
	hosttest.AwaitFile(t, filepath.Join(in, "pictures", "2026", "c.jpg"), "2026/c.jpg")
}

func TestPublishSkipsSecrets(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	in := t.TempDir()
	dir := filepath.Join(t.TempDir(), "site")
	for _, name := range []string{"page", "pass", ".gitignore", "mesh/roster", "mesh/signing.key"} {
		hosttest.WriteFile(t, filepath.Join(dir, name), "the content of "+name)
	}
	os.Symlink("mesh/signing.key", filepath.Join(dir, "link"))
	pass := filepath.Join(dir, "pass")
	clitest.StartReceiver(t, port, in, "bob", "--secret-file", pass)
	publish := func(wantCode int, want string, paths ...string) {
		t.Helper()
		code, _, stderr := clitest.Execute(t, "", append(clitest.OnLoopback(port, "publish", "--secret-file", pass, "--wait", "1m"), paths...)...)
		if code != wantCode || !strings.Contains(stderr, want) || !strings.Contains(stderr, "left out (roster directories") {
			t.Errorf("%q: exit code %d, %s", paths, code, stderr)
		}
	}
	publish(cli.ExitOK, ".gitignore are not applied", dir)
	publish(cli.ExitFailure, "put it in an archive", pass)
	publish(cli.ExitFailure, "put it in an archive", filepath.Join(dir, "mesh"), filepath.Join(dir, "page"))
	hosttest.AwaitFile(t, filepath.Join(in, "page"), "the content of page")
	if got, _ := filepath.Glob(filepath.Join(in, "[a-z]*", "*")); len(got) != 1 || filepath.Base(got[0]) != "page" {
		t.Errorf("received %q", got)
	}
}
