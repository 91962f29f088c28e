//go:build long

package chat

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// offHost makes a chat count as reachable from other hosts, but its interface does not exist.
const offHost = "--interface=none0"

func TestAnEmptySecurityFlagNeedsAPersonWhoSeesTheWarning(t *testing.T) {
	d := newDesk(t)
	for _, flags := range []string{"", "--json", "--background", "--open --background", "--open --json", "--autostart=on", "--autostart=on --open", "--web=127.0.0.1:0"} {
		wantResult(t, cli.ExitUsage, "--secret-file is empty", append([]string{"chat", offHost, "--secret-file="}, strings.Fields(flags)...)...)
	}

	terminal := onTerminal(t, 200, "chat", "--lines", "--log-level=off", offHost, "--secret-file=")
	terminal.want("not encrypted")
	terminal.interrupt()

	for _, flag := range []string{"--open", "--insecure"} {
		chat := clitest.Start(t, strings.NewReader(""), "chat", offHost, "--secret-file=", "--wait=0s", flag)
		chat.Want("not encrypted")
		chat.Interrupt()
	}

	login := onTerminal(t, 200, "chat", offHost, "--secret-file=", "--autostart=on")
	check.Equal(t, "the exit code of --autostart", <-login.code, cli.ExitOK)
	check.Equal(t, "the login item may start", d.login().Has("--secret-file=", "--insecure=true"), true)
}

func TestALostVariableStopsOnlyAChatThatCannotRestoreIt(t *testing.T) {
	d := newDesk(t)
	t.Setenv("ZYRE_SECRET_FILE", clitest.WriteFile(t, "secret", passphrase))
	start := func(flags ...string) (key string) {
		chat := clitest.Start(t, strings.NewReader(""), append([]string{"chat", "--json", "--wait=0s", offHost, "--port", d.port}, flags...)...)
		chat.Want(`"READY"`)
		chat.Interrupt()
		return clitest.Events(t, chat.Stdout.String())[0].Key
	}
	key := start("--open")
	t.Setenv("ZYRE_SECRET_FILE", "")
	check.Equal(t, "the key from the menu", start("--open"), key)
	wantResult(t, cli.ExitUsage, "although ZYRE_SECRET_FILE secured", "chat", offHost, "--state", t.TempDir())
}
