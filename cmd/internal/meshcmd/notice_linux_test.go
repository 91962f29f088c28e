package meshcmd

import (
	"bufio"
	"context"
	"io"
	"net"
	"strings"
	"sync"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestOnlyATerminalIsToldWhomACommandWaitsFor(t *testing.T) {
	long.Only(t)
	t.Parallel()
	port := clitest.Port(t)
	clitest.StartListen(t, port, "ann", "--group", "G")
	silent := check.Must(net.Listen("tcp", "127.0.0.1:0"))
	defer silent.Close()
	shout := func(wait string) []string {
		return clitest.OnLoopback(port, "shout", "G", "hello", "--peer", "tcp://"+silent.Addr().String(), "--wait", wait)
	}
	if _, _, stderr := clitest.Execute(t, "", shout("600ms")...); strings.Contains(stderr, "waiting for") {
		t.Errorf("a script was told: %s", stderr)
	}

	user, tty := clitest.OpenPTY(t)
	ctx, cancel := context.WithCancel(clitest.Context(t))
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	running.Go(func() { clitest.Run(ctx, shout("30s"), nil, io.Discard, tty) })
	line, err := bufio.NewReader(user).ReadString('\n')
	if !strings.Contains(line, "waiting for") || !strings.Contains(line, silent.Addr().String()) {
		t.Errorf("the terminal shows %q: %v", line, err)
	}
}
