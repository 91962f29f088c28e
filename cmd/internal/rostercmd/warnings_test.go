package rostercmd

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
)

func TestSlipsAreReportedWhereverRulesAreSetOrShown(t *testing.T) {
	t.Parallel()
	n := network{t, clitest.Port(t)}
	const rules = "owner call port:80,443\n"
	office := meshtest.NewRoster(t, "").Dir("owner")
	for _, args := range [][]string{{"rules", "-"}, {"rules"}, {"rules", "--json"}, {"list"}, {"list", "--json"}, {"roles", "owner", "admin"}} {
		code, stdout, stderr := clitest.Execute(t, rules, n.args(office, args...)...)
		if code != cli.ExitOK || strings.Count(stderr, "use port:443") != 1 || strings.Contains(stdout, "port:443") {
			t.Errorf("%q exits with %d:\n%s%s", args, code, stdout, stderr)
		}
	}
}
