//go:build long

package chat

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestExportFailsIfItCannotReadTheHistory(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	state := t.TempDir()
	file := filepath.Join(t.TempDir(), "file")
	check.NoError(t, os.WriteFile(file, nil, 0o600))
	script(t, port, "stored\n", "--state", state, "--cluster", "lab")
	clitest.StartChat(t, port, "ann", "--state", state, "--cluster", "lab").Want("stored")
	for want, args := range map[string][]string{
		"another chat is using":  {"--state", state, "--cluster", "lab"},
		"other security options": {"--state", state},
		"cannot be used":         {"--state", file},
	} {
		args = append([]string{"chat", "--json", "--wait", "1ms"}, args...)
		code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(clitest.Port(t), args...)...)
		if code == cli.ExitOK || !strings.Contains(stderr, want) {
			t.Errorf("%q: exit code %d, stderr %q", args, code, stderr)
		}
	}
	script(t, port, "a script that only sends still works\n", "--state", state, "--cluster", "lab", "--wait", "1m")
}
