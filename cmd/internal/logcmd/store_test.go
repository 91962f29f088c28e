package logcmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

// TestServiceObeysItsSettings runs the command line of the unit for systemd.
func TestServiceObeysItsSettings(t *testing.T) {
	unit, err := os.ReadFile("../../../packaging/systemd/zyre-log.service")
	if err != nil {
		t.Fatal(err)
	}
	state := t.TempDir()
	t.Setenv("STATE_DIRECTORY", state)
	t.Setenv("OPTIONS", "")
	t.Setenv(envLogDB, "")
	_, line, _ := strings.Cut(string(unit), "ExecStart=/usr/bin/zyre ")
	line, _, _ = strings.Cut(line, "\n")
	args := clitest.OnLoopback(clitest.Port(t), strings.Fields(os.ExpandEnv(line))...)

	t.Setenv(envLogDSN, "port=none")
	if code, _, stderr := clitest.Execute(t, "", args...); code != 1 || !strings.Contains(stderr, "bad DSN") {
		t.Errorf("with a DSN: exit code %d, %s", code, stderr)
	}
	t.Setenv(envLogDSN, "")
	clitest.Start(t, nil, args...).Want("collects at")
	if _, err := os.Stat(filepath.Join(state, "mesh.db")); err != nil {
		t.Error(err)
	}
}
