//go:build long

package chat

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestReadHistoryDoesNotNotifyAtLogin(t *testing.T) {
	_, calls := startDesktop(t)
	port := clitest.Port(t)
	state := t.TempDir()
	ann := clitest.StartChat(t, port, "ann", "--state", state)
	bob := clitest.StartChat(t, port, "bob", "--state", t.TempDir())
	bob.Want("ann is here")
	bob.Type("@ann already read")
	ann.Want("already read")
	ann.Type("/quit")
	ann.Exit()

	clitest.Start(t, nil, clitest.OnLoopback(port, "chat", "--background", "--name", "ann", "--state", state)...)
	bob.Type("/w ann still unread")
	// Notifications are shown in order, so one for the stored history would come first.
	if !calls.Await("still unread") || strings.Contains(calls.String(), "already read") {
		t.Errorf("want a notification only for the unread message, got:\n%s", calls)
	}
}

func TestUnreadWhispersOfEachSenderNotifyAtLogin(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	port := clitest.Port(t)
	state := t.TempDir()
	t.Setenv("BROWSER", "true")
	startDesktop(t)
	ann := clitest.StartChat(t, port, "ann", "--state", state, "--open")
	for _, name := range []string{"bob", "cy"} {
		sender := clitest.StartChat(t, port, name)
		sender.Want("ann is here")
		sender.Type("/w ann hello from " + name)
		ann.Want("hello from " + name)
	}
	ann.Type("/note piped input marks nothing as read")
	ann.Want("to self")
	ann.Interrupt()

	_, calls := startDesktop(t)
	clitest.Start(t, nil, clitest.OnLoopback(port, "chat", "--background", "--state", state)...)
	if !calls.Await("hello from bob") || !calls.Await("hello from cy") {
		t.Errorf("want a notification for each sender, got:\n%s", calls)
	}
}

func TestEachSenderKeepsTheirNotificationUntilItIsRead(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	_, calls := startDesktop(t)
	t.Setenv("NO_COLOR", "1")
	port := clitest.Port(t)
	ann := onTerminal(t, 200, clitest.OnLoopback(port, "chat", "--lines", "--name", "ann", "--state", t.TempDir())...)
	ann.want("CHAT> ")
	keys(t, ann.user, "hello\r")
	ann.want("Nobody else is in CHAT") // messages from before the start cause no notification
	for _, name := range []string{"bob", "cy"} {
		sender := clitest.StartChat(t, port, name)
		sender.Want("ann is here")
		sender.Type("@ann look")
		if replacesNothing := "0 " + name + " in CHAT: @ann look"; !calls.Await(replacesNothing) {
			t.Fatalf("%q is missing from:\n%s", replacesNothing, calls)
		}
	}
	keys(t, ann.user, "I have read that\r")
	if !calls.Await("close 7") {
		t.Errorf("no notification was withdrawn:\n%s", calls)
	}
	ann.interrupt()
}
