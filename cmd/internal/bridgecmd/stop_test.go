//go:build long

package bridgecmd

import (
	"context"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// startNode starts a node in the private mesh of port.
func startNode(t *testing.T, port string, cfg zyre.Config) *zyre.Node {
	cfg.Interface = "lo"
	cfg.BeaconPort = check.Must(strconv.Atoi(port))
	node := check.Must(zyre.Start(t.Context(), cfg))
	t.Cleanup(func() { _ = node.Close(t.Context()) }) // That context has ended.
	return node
}

// startWithStuckMember starts a bridge, and a member of its group CHAT that has stopped reading from it.
func startWithStuckMember(t *testing.T, options ...string) (br *clitest.Command, stuck *zyre.Node) {
	t.Helper()
	berlin, hamburg := clitest.Port(t), clitest.Port(t)
	hub := clitest.Start(t, nil, clitest.OnLoopback(berlin, "bridge", "--site", "berlin", "--group", "CHAT", "--hub", "127.0.0.1:0")...)
	args := clitest.OnLoopback(hamburg, "bridge", "--name", "bridge", "--site", "hamburg", "--group", "CHAT", "--nats", hubOf(t, hub))
	br = clitest.Start(t, nil, append(args, options...)...)
	stuck = startNode(t, hamburg, zyre.Config{Name: "stuck", Groups: []string{"CHAT"}, Limits: zyre.Limits{EventMsgs: 1}})
	healthy, _ := clitest.StartListen(t, hamburg, "bob", "--group", "CHAT")
	hub.Want("is active for site berlin")
	br.Want("is active for site hamburg")
	zyretest.Wait(t, func() bool { return len(stuck.Peers()) == 2 }, "the member does not connect")
	for _, text := range []string{"first", "second", "third", "last"} {
		if code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(berlin, "shout", "CHAT", text)...); code != cli.ExitOK {
			t.Fatalf("shout: exit code %d: %s", code, stderr)
		}
		healthy.Want(text)
	}
	return br, stuck
}

func TestBridgeFailsIfAMemberIsStuck(t *testing.T) {
	long.Only(t)
	t.Parallel()
	br, _ := startWithStuckMember(t)
	if code := br.Interrupt(); code != cli.ExitFailure {
		t.Errorf("exit code %d, want %d", code, cli.ExitFailure)
	}
	if report := br.Stderr.String(); !strings.Contains(report, ` to "stuck"`) {
		t.Errorf("the report has no count for the member:\n%s", report)
	}
}

func TestAPeerThatDoesNotAnswerCannotFailTheStopOfABridgeWithServices(t *testing.T) {
	long.Only(t)
	t.Parallel()
	br, stuck := startWithStuckMember(t, "--export", "print")
	check.Must(0, stuck.Leave("CHAT"))
	go func() { // It stays audible for longer than a bridge waits for calls.
		const pause = 200 * time.Millisecond
		for range (lifecycle.CloseTimeout + 2*time.Second) / pause {
			_ = stuck.Join("noise") // The bridge's exit code is what matters.
			_ = clock.Sleep(t.Context(), pause)
			_ = stuck.Leave("noise")
		}
		_ = stuck.Close(t.Context())
	}()
	if code := br.Interrupt(); code != cli.ExitOK {
		t.Errorf("exit code %d: %s", code, br.Stderr)
	}
}

func TestBridgeReportsThatItHasCanceledACall(t *testing.T) {
	long.Only(t)
	t.Parallel()
	berlin, hamburg := clitest.Port(t), clitest.Port(t)
	hub := clitest.Start(t, nil, clitest.OnLoopback(berlin, "bridge", "--site", "berlin", "--import", "print", "--hub", "127.0.0.1:0")...)
	br := clitest.Start(t, nil, clitest.OnLoopback(hamburg, "bridge", "--site", "hamburg", "--export", "print", "--nats", hubOf(t, hub))...)
	begun := make(chan struct{}, 1)
	printer := meshtest.Attach(t, startNode(t, hamburg, zyre.Config{Discard: true}))
	check.Must(printer.Serve("print", func(ctx context.Context, _ *service.Request) ([]byte, error) {
		clock.Wake(begun)
		<-ctx.Done()
		return nil, ctx.Err()
	}))
	caller := meshtest.Attach(t, startNode(t, berlin, zyre.Config{Discard: true}))
	go func() { _, _ = caller.Call(t.Context(), "print", nil) }() // It is never answered.
	select {
	case <-begun:
	case <-clitest.Context(t).Done():
		t.Fatal("the call does not arrive")
	}
	if code := br.Interrupt(); code != cli.ExitFailure {
		t.Errorf("exit code %d, want %d", code, cli.ExitFailure)
	}
	if report := br.Stderr.String(); !strings.Contains(report, "gave up on the calls") {
		t.Errorf("the report does not say what has failed:\n%s", report)
	}
}
