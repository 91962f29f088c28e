package bridgecmd

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

func TestHangupWithoutAHub(t *testing.T) {
	if hasTerminal() {
		t.Skip("in a terminal, SIGHUP would end this process")
	}
	address, _ := startProxy(t)
	b := clitest.Start(t, nil, bridgeArgs(t, "--nats", address)...)
	if !b.Stderr.Await("waiting for the NATS server") {
		t.Fatalf("got %s", b.Stderr)
	}
	hangUp(t, b, "nothing to reload")
}
