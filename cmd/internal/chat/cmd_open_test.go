//go:build long

package chat

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

var windowLine = regexp.MustCompile(`(?m)^{"type":"WINDOW","url":"(http://127\.0\.0\.1:\d+)/\?open=(\w+)"}$`)

func TestOpenKeepsRunningAfterEOFAndReattaches(t *testing.T) {
	port := clitest.Port(t)
	args := clitest.OnLoopback(port, "chat", "--open", "--json", "--name", "ann", "--wait", "0s", "--state", t.TempDir())
	ann := clitest.Start(t, strings.NewReader(""), args...)
	ann.Want(`"WINDOW"`)
	bob := clitest.StartChat(t, port, "bob")
	bob.Want("ann is here")
	bob.Type("still there?")
	ann.Want("still there?")

	code, stdout, stderr := clitest.Execute(t, "", args...)
	first := windowLine.FindStringSubmatch(ann.Stdout.String())
	second := windowLine.FindStringSubmatch(stdout)
	if code != cli.ExitOK || first == nil || second == nil {
		t.Fatalf("exit code %d, stdout %q, stderr %q, after %q", code, stdout, stderr, ann.Stdout)
	}
	if first[1] != second[1] || first[2] == second[2] {
		t.Errorf("the second URL must have the same origin and a new code: %s, %s", first[0], second[0])
	}
	check.Equal(t, "exit code after an interrupt", ann.Interrupt(), cli.ExitOK)
}

func TestOpenPrintsTheURLIfThereIsNoBrowser(t *testing.T) {
	t.Setenv("BROWSER", filepath.Join(t.TempDir(), "missing"))
	const hint = "single-use link on this machine: http://127.0.0.1:"
	port := clitest.Port(t)
	state := t.TempDir()
	bob := clitest.StartChat(t, port, "bob", "--state", state) // without --open
	code, stdout, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "chat", "--open", "--state", state)...)
	if code != cli.ExitOK || !strings.Contains(stdout, hint) || !strings.Contains(stderr, "already running") {
		t.Errorf("exit code %d, stdout %q, stderr %q", code, stdout, stderr)
	}

	null, err := os.Open(os.DevNull)
	check.NoError(t, err)
	defer null.Close()
	ann := clitest.Start(t, null, clitest.OnLoopback(port, "chat", "--open", "--name", "ann", "--state=")...)
	ann.Want(hint)
	bob.Want("ann is here")
	bob.Type("/w ann a secret\n/quit")
	ann.Want("bob said goodbye")
	if strings.Contains(ann.Stdout.String(), "a secret") {
		t.Errorf("a chat without input has printed a whisper:\n%s", ann.Stdout)
	}
}
