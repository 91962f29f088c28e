package publish

import (
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/zyre"
)

// A node with the header and group of a receiver simulates a receiver that cannot fetch files.
func TestPublishNamesAReceiverThatDoesNotConnect(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	number, _ := strconv.Atoi(port)
	stuck, err := zyre.Start(t.Context(), zyre.Config{
		Name: "stuck", Interface: "lo", BeaconPort: number, Discard: true,
		Groups: []string{rollout.OffersGroup}, Headers: map[string]string{rollout.Header: rollout.Stores},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = lifecycle.Leave(stuck) }()
	path := clitest.WriteFile(t, "plan", "north")
	want := "stuck " + console.ShortID(stuck.ID()) + " (running zyre receive) did not connect to fetch the files; run zyre doctor"

	code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "publish", path, "--wait", "1s")...)
	if code != cli.ExitFailure || !strings.Contains(stderr, want) || strings.Contains(stderr, "nobody is receiving") {
		t.Errorf("alone: exit code %d, stderr %q", code, stderr)
	}

	clitest.StartReceiver(t, port, t.TempDir(), "bob")
	code, _, stderr = clitest.Execute(t, "", clitest.OnLoopback(port, "publish", path)...)
	if code != cli.ExitOK || !strings.Contains(stderr, "zyre: warning: "+want) || strings.Contains(stderr, "bob") {
		t.Errorf("with another receiver: exit code %d, stderr %q", code, stderr)
	}
}
