package chat

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// script runs a chat to the end of its input, and returns what it has printed.
func script(t *testing.T, port, lines string, args ...string) string {
	t.Helper()
	code, stdout, stderr := clitest.Execute(t, lines, clitest.OnLoopback(port, append([]string{"chat", "--wait", "1ms"}, args...)...)...)
	if code != cli.ExitOK {
		t.Fatalf("exit code %d, stdout %q, stderr %q", code, stdout, stderr)
	}
	return stdout
}

func TestSearchWithoutWordsShowsOlderMatches(t *testing.T) {
	var notes string
	for i := range 2*maxFound + 1 {
		notes += fmt.Sprintf("/note tea %d.\n", i)
	}
	port, state := clitest.Port(t), t.TempDir()
	script(t, port, notes, "--state", state)
	out := script(t, port, "/nick marker\n/search tea\n/search\n/search\n/search\n", "--state", state)
	pages := regexp.MustCompile(`(?s)marker.*tea 51\..*tea 100\..*latest 50 .*tea 1\..*tea 50\..*latest 100 .*tea 0\..*Found 101 .*for what`)
	if !pages.MatchString(out) {
		t.Errorf("the output is %q", out)
	}
}

func TestOnlyAScriptWithStateGetsHistory(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	unused := t.TempDir()
	t.Setenv(clitest.DefaultChatState, unused)
	port := clitest.Port(t)
	state := t.TempDir()
	script(t, port, "one\ntwo\n", "--name", "ann", "--state", state)
	ann := clitest.StartChat(t, port, "ann", "--state", state)
	ann.Want(" ann: two\n")

	ghost := clitest.StartChat(t, port, "ghost", "--no-history")
	ghost.Want("ann is here, in CHAT")
	ghost.Type("boo")
	ann.Want("\nghost: boo\n")

	late := script(t, port, "/leave\n/join CHAT\n", "--json", "--state", t.TempDir(), "--wait", "1m")
	var history []string
	for _, ev := range clitest.Events(t, late) {
		if ev.Type == "HISTORY" {
			history = append(history, ev.Group+" "+ev.Name+" "+(*ev.Frames)[0])
		}
	}
	if got := strings.Join(history, ", "); got != "CHAT ann one, CHAT ann two" {
		t.Errorf("the history is %q", got)
	}
	if live := script(t, port, "", "--json", "--wait", "1m"); strings.Contains(live, `"HISTORY"`) {
		t.Errorf("without --state: %s", live)
	}
	if stored, err := os.ReadDir(unused); err != nil || len(stored) > 0 {
		t.Errorf("scripts have stored %v, %v", stored, err)
	}
}

func TestHistoryStaysInItsMesh(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	state := t.TempDir()
	secret := clitest.WriteFile(t, "secret", "five words make a passphrase")
	script(t, port, "salaries\n", "--state", state, "--secret-file", secret)
	if out := script(t, port, "", "--state", state); strings.Contains(out, "salaries") {
		t.Errorf("an open mesh shows %q", out)
	}
	if out := script(t, port, "", "--state", state, "--secret-file", secret); !strings.Contains(out, "salaries") {
		t.Errorf("the secure mesh shows %q", out)
	}
}

func TestAWhisperWaitsAndIsPrintedOnce(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	state := t.TempDir()
	ann := clitest.StartChat(t, port, "ann", "--state", t.TempDir())
	bob := clitest.StartChat(t, port, "bob", "--state", state)
	ann.Want("bob is here")
	bob.Interrupt()
	ann.Want("bob said goodbye")
	ann.Type("/w bob call me\n/peers")
	ann.Want("to bob: waiting\n")
	ann.Want(", away since ")
	bob = clitest.StartChat(t, port, "bob", "--state", state)
	bob.Want("ann whispers: call me\n")
	ann.Want("to bob: delivered\n")
	bob.Type("/search CALL")
	bob.Want("Found 1 message with")
	bob.Interrupt()
	if out := script(t, port, "", "--state", state); strings.Contains(out, "call me") {
		t.Errorf("printed again: %q", out)
	}
}

func TestAChatWithAPageKeepsRunningAfterEOF(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	host := clitest.Start(t, strings.NewReader(""), clitest.OnLoopback(port, "chat", "--json", "--wait", "0s", "--web", "127.0.0.1:0")...)
	host.Want(`{"type":"PAGE","url":"http://127.0.0.1:`)
	script(t, port, "hello\n", "--name", "bob", "--wait", "1m")
	host.Want(`"name":"bob","group":"CHAT","frames":["hello"],"time":"`)
	if code := host.Interrupt(); code != cli.ExitOK || clitest.Events(t, host.Stdout.String())[1].Type != "PAGE" {
		t.Errorf("exit code %d, stdout %q", code, host.Stdout)
	}
	for _, want := range []string{"use --state DIR to keep history", "█", "Plain HTTP"} {
		if !strings.Contains(host.Stderr.String(), want) {
			t.Errorf("%q is missing: %s", want, host.Stderr)
		}
	}
}

type fullDisk struct{}

func (fullDisk) Write([]byte) (int, error) { return 0, errors.New("no space left") }

func TestJSONThatCannotBeWrittenFailsTheChat(t *testing.T) {
	stderr := clitest.NewOutput()
	args := clitest.OnLoopback(clitest.Port(t), "chat", "--json", "--wait", "1ms")
	code := clitest.Run(clitest.Context(t), args, strings.NewReader(""), fullDisk{}, stderr)
	if code != cli.ExitFailure || !strings.Contains(stderr.String(), "no space left") {
		t.Errorf("exit code %d, stderr %q", code, stderr)
	}
}

func TestWebFlagsRequireWeb(t *testing.T) {
	if code, _, stderr := clitest.Execute(t, "", "chat", "--web-host", "chat.example"); code != cli.ExitUsage || !strings.Contains(stderr, "require --web") {
		t.Errorf("exit code %d, stderr %q", code, stderr)
	}
}
