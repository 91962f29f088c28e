//go:build long && unix

package farm

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestCommandsObeyTheRules(t *testing.T) {
	t.Parallel()
	r := meshtest.NewRoster(t, "gw serve who\nsensor call who", "gw", "s1 sensor cellar")
	port := clitest.Port(t)
	start := func(member, line string, command ...string) *clitest.Command {
		args := clitest.OnLoopback(port, append(strings.Fields(line), "--roster", r.Dir(member))...)
		return clitest.Start(t, nil, slices.Concat(args, command)...)
	}
	start("gw", "serve who --name kitchen", "--", "sh", "-c", "echo $ZYRE_CALLER_NAME $ZYRE_PEER_MEMBER $ZYRE_PEER_ROLES ${#ZYRE_PEER_KEY}").Want("offers who")
	denied := start("s1", "serve who", "--", "true")
	cases := []struct {
		c    *clitest.Command
		code int
		text string
	}{
		{start("s1", "call who --to gw --name probe --wait 30s"), cli.ExitOK, "probe s1 sensor,cellar 40"},
		{start("owner", "call who --json"), cli.ExitFailure, `"code":403`},
		{start("s1", "call other --all"), cli.ExitFailure, `s1 may not call "other"`},
		{start("s1", "serve files", "--", "true"), cli.ExitUsage, "choose another name"},
	}
	for _, tc := range cases {
		code := tc.c.Exit()
		if got := tc.c.Stdout.String() + tc.c.Stderr.String(); code != tc.code || !strings.Contains(got, tc.text) {
			t.Errorf("exit code %d and %q, want %d and %q", code, got, tc.code, tc.text)
		}
	}
	// If it had no peer yet when it checked the rules, it waits for newer ones instead of exiting.
	wasRefused := denied.Stderr.Await(`s1 may not serve "who"`)
	end := denied.Exit
	if strings.Contains(denied.Stderr.String(), "waiting for rules") {
		end = denied.Interrupt
	}
	if code := end(); !wasRefused || code != cli.ExitFailure {
		t.Errorf("serving without a rule: exit code %d and %q, want %d and a refusal", code, denied.Stderr, cli.ExitFailure)
	}
}

func TestAFarmNeedsOnlyTheRulesOfItsService(t *testing.T) {
	t.Parallel()
	r := meshtest.NewRoster(t, "gw serve test\ns1 call test", "gw", "s1")
	port := clitest.Port(t)
	as := func(member string, args ...string) []string {
		return clitest.OnLoopback(port, append(args, "--roster", r.Dir(member))...)
	}
	clitest.Start(t, nil, append(as("gw", "serve", "test", "--workspace", t.TempDir(), "--allow-setup"), "--", "xargs", "cat")...).Want("offers test")
	file := clitest.WriteFile(t, "f", "from the tree")
	call := []string{"call", "test", "--each", "--with", filepath.Dir(file), "--wait", "1m", "--teardown=true"}
	if code, out, errs := clitest.Execute(t, "f", as("s1", call...)...); code != cli.ExitOK || !strings.Contains(out, "from the tree") {
		t.Errorf("with a rule: %d, %s, %s", code, out, errs)
	}
	if code, _, errs := clitest.Execute(t, "f", as("owner", call...)...); code != cli.ExitFailure || !strings.Contains(errs, `may not call "test"`) {
		t.Errorf("without one: %d, %s", code, errs)
	}
}

func TestPoserIsNeitherListedNorCalled(t *testing.T) {
	r := meshtest.NewRoster(t, "* call *\n* serve *-{name}", "s1")
	own := meshtest.Attach(t, zyretest.Start(t, r.Config("owner")))
	poser := meshtest.Attach(t, zyretest.Start(t, r.Unchecked("s1"), own.Node()))
	for _, name := range []string{"time", "time-s1"} {
		check.Must(poser.Serve(name, func(context.Context, *service.Request) ([]byte, error) { return nil, nil }))
	}
	zyretest.Wait(t, func() bool { return len(own.Node().PeersByGroup("@time-s1")) == 1 }, "the offers")
	if all := CollectServices(t.Context(), own); len(all) != 1 || all[0].Service != "time-s1" {
		t.Errorf("the list has %v", all)
	}
	err := new(callFlags).request(own, "time", nil).AwaitInstances(t.Context(), nil)
	if err == nil || !strings.Contains(err.Error(), `s1 may not serve "time"`) {
		t.Errorf("got %v, want the refusal", err)
	}
}
