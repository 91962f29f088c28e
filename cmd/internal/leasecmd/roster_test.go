package leasecmd

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
)

func TestCommandsFailWithoutARule(t *testing.T) {
	dir := meshtest.NewRoster(t, "owner hold other").Dir(meshtest.Owner)
	port := clitest.Port(t)
	for verb, args := range map[string][]string{
		"hold": holdArgs(t, port, "job", "--voter", nobody, "--roster", dir),
		"vote": clitest.OnLoopback(port, "lease", "vote", "job", "--file", filepath.Join(t.TempDir(), "votes"), "--roster", dir),
	} {
		code, _, stderr := clitest.Execute(t, "", args...)
		if code != cli.ExitFailure || !strings.Contains(stderr, "owner may not "+verb+` "job"`) {
			t.Errorf("%s: exit code %d, %s", verb, code, stderr)
		}
	}
}
