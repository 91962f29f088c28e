//go:build long

package logcmd

import (
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

func TestStoppingACollectorThatOpensItsLogSucceeds(t *testing.T) {
	t.Parallel()
	db := filepath.Join(t.TempDir(), "log.db")
	collect := clitest.Start(t, nil, clitest.OnLoopback(clitest.Port(t), "log", "collect", "--db", db)...)
	if code := collect.Interrupt(); code != cli.ExitOK {
		t.Errorf("exit code %d: %s", code, collect.Stderr)
	}
}
