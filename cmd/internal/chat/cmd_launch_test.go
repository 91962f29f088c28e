package chat

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

const passphrase = "seven green ladders beside the river"

// wantResult runs a command, and checks its exit code and a part of its standard error.
func wantResult(t *testing.T, code int, text string, args ...string) {
	t.Helper()
	if got, _, stderr := clitest.Execute(t, "", args...); got != code || !strings.Contains(stderr, text) {
		t.Fatalf("%q: exit code %d and %q, want %d and %q", args, got, stderr, code, text)
	}
}

func TestTheMenuEntryReturnsToAnEncryptedChat(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	root := t.TempDir()
	t.Setenv(clitest.DefaultChatState, root)
	port := clitest.Port(t)
	menu := func(flags ...string) []string {
		return clitest.OnLoopback(port, append([]string{"chat", "--open", "--json"}, flags...)...)
	}
	start := func(flags ...string) *clitest.Command {
		chat := clitest.Start(t, strings.NewReader(""), menu(flags...)...)
		chat.Want(`"WINDOW"`)
		return chat
	}
	secret := filepath.Join(t.TempDir(), "secret")
	check.NoError(t, os.WriteFile(secret, []byte(passphrase), 0o600))
	ann := start("--name", "ann", "--secret-file", secret)
	wantResult(t, cli.ExitOK, "already running", menu()...)
	ann.Interrupt()

	ann = start()
	clitest.StartChat(t, port, "bob", "--secret-file", secret).Want("ann is here")
	ann.Interrupt()

	check.NoError(t, os.Remove(secret))
	wantResult(t, cli.ExitUsage, "cannot start your last chat", menu()...)
	record := filepath.Join(root, "last-run.json")
	check.NoError(t, os.WriteFile(record, []byte("{"), 0o600))
	wantResult(t, 1, "is damaged", menu()...)
	check.NoError(t, os.Remove(record))
	wantResult(t, 1, "were not recorded", menu()...)

	start("--secret-file=").Interrupt()
	start().Interrupt()
}
