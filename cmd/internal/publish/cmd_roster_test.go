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
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
)

func TestPublishToAMemberSendsWhatTheRulesAllow(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	r := meshtest.NewRoster(t, "s1 publish logs/{name}*", "cafe", "s1", "eve")
	port := clitest.Port(t)
	in := t.TempDir()
	id := clitest.WriteFile(t, "id", "CAFE2D3C4B5A69788796A5B4C3D2E1F0")
	eve := clitest.StartReceiver(t, port, t.TempDir(), "cafe", "--roster", r.Dir("eve"), "--id-file", id)
	cafe := clitest.StartReceiver(t, port, in, "kitchen", "--roster", r.Dir("cafe"), "--from", "s1", "--from", "porch")
	if !cafe.Stderr.Await("no roster member has this name or role") {
		t.Errorf("standard error has:\n%s", cafe.Stderr)
	}
	logs := filepath.Dir(clitest.WriteFile(t, "s1.txt", "mine"))
	if err := os.WriteFile(filepath.Join(logs, "s2.txt"), nil, 0o666); err != nil {
		t.Fatal(err)
	}
	args := clitest.OnLoopback(port, "publish", logs, "--as", "logs", "--to", "cafe", "--roster", r.Dir("s1"), "--name", "porch")
	code, stdout, stderr := clitest.Execute(t, "", args...)
	isNamed := strings.Contains(stderr, "1 left out (not allowed by the roster)") && strings.Contains(stderr, `s1 may not publish "logs/s2.txt"`)
	if code != cli.ExitFailure || !isNamed || !strings.Contains(stdout, "received by cafe ") {
		t.Errorf("exit code %d, stdout %q, stderr %q", code, stdout, stderr)
	}
	clitest.WantFile(t, filepath.Join(in, "logs", "s1.txt"), "mine")
	cafe.Want(`"name":"porch","member":"s1"`)
	if out := eve.Stdout.String(); strings.Contains(out, "s1.txt") {
		t.Errorf("eve has heard of the file:\n%s", out)
	}
}

func TestAWaitingPublisherExitsWhenItLosesPermission(t *testing.T) {
	long.Only(t)
	hosttest.NewHome(t)
	r := meshtest.NewRoster(t, "", "away")
	args := []string{"publish", clitest.WriteFile(t, "fw", "x"), "--roster", r.Dir(meshtest.Owner), "--json"}
	toAll := clitest.Start(t, nil, clitest.OnLoopback(clitest.Port(t), append(args, "--wait", "1h")...)...)
	toOne := clitest.Start(t, nil, clitest.OnLoopback(clitest.Port(t), append(args, "--to", "away")...)...)
	toAll.Want("READY")
	toOne.Want("READY")
	r.SetRules("away publish *")
	for _, p := range []*clitest.Command{toAll, toOne} {
		if code := p.Exit(); code != cli.ExitFailure || !strings.Contains(p.Stderr.String(), `owner may not publish "fw"`) {
			t.Errorf("exit code %d, stderr %q", code, p.Stderr)
		}
	}
}
