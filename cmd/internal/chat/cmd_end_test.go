//go:build long

package chat

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestAScriptWaitsForItsFiles(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	inbox := t.TempDir()
	clitest.StartChat(t, port, "bob", "--inbox", inbox)
	path := clitest.WriteFile(t, "plan.txt", "draft")
	script := func(want int, line string, args ...string) {
		t.Helper()
		args = append([]string{"chat"}, args...)
		if code, _, stderr := clitest.Execute(t, line+"\n", clitest.OnLoopback(port, args...)...); code != want {
			t.Errorf("%s %q: exit code %d, want %d: %s", line, args, code, want, stderr)
		}
	}
	script(cli.ExitOK, "/file "+path, "--wait", "1m")
	clitest.WantFile(t, filepath.Join(inbox, "@CHAT", "plan.txt"), "draft")
	script(cli.ExitFailure, "/file "+path+"s", "--wait", "1m")
	script(cli.ExitFailure, "/file "+path, "--group", "TEA", "--wait", "10ms")
}

func TestAnInterruptedScriptFailsIfInputIsLeft(t *testing.T) {
	t.Parallel()
	for input, want := range map[string]int{"never sent\n": cli.ExitFailure, "": cli.ExitOK} {
		script := clitest.Start(t, strings.NewReader(input), clitest.OnLoopback(clitest.Port(t), "chat", "--json", "--wait", "1m")...)
		script.Want("READY")
		if code := script.Interrupt(); code != want {
			t.Errorf("input %q: exit code %d, want %d: %s", input, code, want, script.Stderr)
		}
	}
}

func TestAScriptWarnsOfMessagesThatNobodyHasReceived(t *testing.T) {
	t.Parallel()
	args := clitest.OnLoopback(clitest.Port(t), "chat", "--state", t.TempDir(), "--wait", "50ms")
	for _, input := range []string{"one\n", ""} { // the second run has written nothing
		code, _, stderr := clitest.Execute(t, input, args...)
		if code != cli.ExitOK || strings.Contains(stderr, "not received by anybody yet: 1") != (input != "") {
			t.Errorf("input %q: exit code %d, stderr %q", input, code, stderr)
		}
	}
}

// A script without history sends nothing to an empty room, but the last member can exit without its message.
func TestAScriptFailsIfItsUnreceivedMessagesAreNotStored(t *testing.T) {
	for _, opt := range []talk.Options{{History: talk.Live}, {History: talk.Private, Dir: t.TempDir()}} {
		c, _ := newTestSessionWith(t, opt)
		check.NoError(t, c.seat.Say(t.Context(), c.room, "one"))
		result, _, _ := strings.Cut(fmt.Sprint(c.finish(t.Context())), ";")
		check.Equal(t, fmt.Sprintf("the result with Dir %q", opt.Dir), result, "messages that nobody has received were lost: 1")
	}
}

func TestAScriptSendsItsMessagesToALateMemberBeforeItExits(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	ann := clitest.StartChat(t, port, "ann", "--state", t.TempDir())
	ann.Type("one\n/who")
	ann.Want("Nobody else is here.")
	bob := clitest.StartChat(t, port, "bob") // without --state, he fetches no history
	ann.Want("bob is here, in CHAT")
	check.NoError(t, ann.Keys.Close())
	if code := ann.Exit(); code != cli.ExitOK {
		t.Fatalf("exit code %d, stderr %q", code, ann.Stderr)
	}
	bob.Want("ann: one")
}

func TestAMessageThatIsLostAtExitIsStoredAsUnreceived(t *testing.T) {
	t.Parallel()
	port, state := clitest.Port(t), t.TempDir()
	member := startNode(t, port, zyre.Config{})
	check.Must(member.Handle("lost", func(*zyre.Event) { <-t.Context().Done() })) // A frozen node acknowledges nothing.
	code, _, _ := clitest.Execute(t, "lost\n", clitest.OnLoopback(port, "chat", "--state", state, "--wait", "1m")...)
	check.Equal(t, "exit code", code, cli.ExitFailure)

	next := check.Must(talk.Start(t.Context(), loopback("-1", zyre.Config{}), talk.Options{Dir: state}))
	defer next.Close(t.Context())
	check.Equal(t, "unreceived", next.Host().Messages(talk.FirstRoom, 1)[0].Unreceived, true)
}
