package chat

import (
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

func TestAScriptWaitsForItsFiles(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	inbox := t.TempDir()
	clitest.StartChat(t, port, "bob", "--inbox", inbox)
	path := clitest.WriteFile(t, "plan.txt", "draft")
	script := func(want int, line string, args ...string) {
		t.Helper()
		args = append([]string{"chat"}, args...)
		if code, _, stderr := clitest.Execute(t, line+"\n", clitest.OnLoopback(port, args...)...); code != want {
			t.Errorf("%s %q: exit code %d, want %d: %s", line, args, code, want, stderr)
		}
	}
	script(cli.ExitOK, "/file "+path, "--wait", "1m")
	clitest.WantFile(t, filepath.Join(inbox, "@CHAT", "plan.txt"), "draft")
	script(cli.ExitFailure, "/file "+path+"s", "--wait", "1m")
	script(cli.ExitFailure, "/file "+path, "--group", "TEA", "--wait", "10ms")
}
