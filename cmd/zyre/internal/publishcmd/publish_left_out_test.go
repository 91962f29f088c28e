package publishcmd

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/testfiles"
)

func TestPublishNamesWhatItLeavesOut(t *testing.T) {
	t.Parallel()
	port, in := clitest.Port(t), t.TempDir()
	receiver(t, port, in, "bob")
	dir := pictures(t)
	testfiles.Write(t, filepath.Join(dir, "short.ln"), "no receiver takes this name")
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
	testfiles.Await(t, filepath.Join(in, "pictures", "2026", "c.jpg"), "2026/c.jpg")
}
