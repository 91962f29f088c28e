//go:build long

package chat

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

// stateWithMessage returns a state directory whose only message is two days old.
func stateWithMessage(t *testing.T) string {
	state := t.TempDir()
	earlier := func() time.Time { return time.Now().AddDate(0, 0, -2) }
	old, err := talk.Start(t.Context(), zyre.Config{Name: "ann", Interface: "lo", BeaconPort: -1}, talk.Options{Dir: state, Now: earlier})
	check.NoError(t, err)
	check.NoError(t, old.Host().Say(t.Context(), talk.FirstRoom, "precious"))
	check.NoError(t, old.Close(context.Background()))
	return state
}

func TestAShorterKeepAsksOnATerminal(t *testing.T) {
	port := clitest.Port(t)
	state := stateWithMessage(t)
	start := func(keep string, more ...string) *seen {
		return onTerminal(t, 200, clitest.OnLoopback(port, append([]string{"chat", "--state", state, "--keep", keep}, more...)...)...)
	}
	isStored := func() bool { return strings.Contains(script(t, port, "", "--state", state, "--json"), "precious") }
	const question = "keeping messages for 1 day instead of 7 days deletes 1 older message here. Notes never expire. Continue? [y/N]"

	harmless := start("7d", "--lines")
	harmless.want("You are")
	harmless.interrupt()
	for _, answer := range []string{"\n", "no\n", "\x04"} {
		declined := start("1d")
		declined.want(question)
		keys(t, declined.user, answer)
		check.Equal(t, "the exit code after declining", <-declined.code, cli.ExitFailure)
	}
	check.Equal(t, "stored after declining", isStored(), true)

	agreed := start("1d", "--lines")
	agreed.want(question)
	keys(t, agreed.user, "y\n")
	agreed.want("You are")
	agreed.interrupt()
	check.Equal(t, "stored after agreeing", isStored(), false)
}

func TestAShorterKeepDoesNotAskInTheBackground(t *testing.T) {
	args := clitest.OnLoopback(clitest.Port(t), "chat", "--background", "--state", stateWithMessage(t), "--keep", "1d")
	_, tty := clitest.OpenPTY(t)
	ctx, cancel := context.WithCancel(clitest.Context(t))
	out := clitest.NewOutput()
	code := make(chan int, 1)
	go func() { code <- clitest.Run(ctx, args, tty, out, tty) }()
	check.Equal(t, "reports the count", out.Await("deletes 1 older message"), true)
	cancel()
	check.Equal(t, "the exit code", <-code, cli.ExitOK)
}
