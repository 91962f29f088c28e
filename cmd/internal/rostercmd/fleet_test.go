package rostercmd

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
)

func TestAFleetCodeCanBeRevoked(t *testing.T) {
	long.Only(t)
	t.Parallel()
	n := network{t, clitest.Port(t)}
	office := meshtest.NewRoster(t, "").Dir("owner")
	inviter := clitest.Start(t, nil, n.args(office, "invite", "s", "--count", "3", "--role", "sensor", "--json")...)
	inviter.Want("}\n")
	var in jsonInvite
	if err := json.Unmarshal([]byte(inviter.Stdout.String()), &in); err != nil || in.Count != 3 {
		t.Fatalf("%v: %s", err, inviter.Stdout)
	}
	n.want(cli.ExitOK, `joined as s-A1 \(sensor\)`, t.TempDir(), "join", in.Code, "--serial", "A1\n")
	inviter.Want(`"name":"s-A1"`)
	if long.Wanted() {
		n.want(cli.ExitFailure, `"s-a1" belongs to another member.*readmit`, t.TempDir(), "join", in.Code, "--serial", "a1")
	}
	n.want(cli.ExitFailure, "other terms", office, "invite", "s", "--count", "4")
	n.want(cli.ExitOK, `(?s)revoked.*s-A1`, office, "invite", "s", "--revoke")
	if code := inviter.Exit(); code != cli.ExitFailure {
		t.Errorf("invite exits with %d", code)
	}
	for _, text := range []string{"has no rules", "was revoked"} {
		if !strings.Contains(inviter.Stderr.String(), text) {
			t.Errorf("%q is missing in:\n%s", text, inviter.Stderr)
		}
	}
	n.want(cli.ExitFailure, "no open invitation", office, "invite", "s", "--revoke")
}

func TestBadFleetFlags(t *testing.T) {
	t.Parallel()
	n := network{t, clitest.Port(t)}
	dir := meshtest.NewRoster(t, "").Dir("owner")
	n.want(cli.ExitUsage, "must be between 1 and 9999", dir, "invite", "s", "--count", "0")
	n.want(cli.ExitUsage, "requires --count", dir, "invite", "s", "--for", "1h")
	n.want(cli.ExitUsage, "must be positive", dir, "invite", "s", "--count", "1", "--for", "0s")
	n.want(cli.ExitUsage, "--serial is empty", dir, "join", "CODE", "--serial", "")
	n.want(cli.ExitUsage, "only ASCII letters", dir, "join", "CODE", "--serial", "a:b")
}
