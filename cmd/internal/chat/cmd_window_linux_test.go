//go:build long

package chat

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestChatInAWindow(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	t.Setenv("NO_COLOR", "1")
	port := clitest.Port(t)
	alice := onTerminal(t, 100, clitest.OnLoopback(port, "chat", "--name", "alice", "--group", "CHAT", "--group", "TEA")...)
	want, user := alice.want, alice.user
	want("You are alice")
	bob := clitest.StartChat(t, port, "bob")
	want("bob is here, in CHAT")
	want("● bob")
	bob.Want("alice is here")
	bob.Type("/join TEA\nanybody for tea?")
	want("anybody for tea?")
	want("•1")
	keys(t, user, "/w b\tpsst\r")
	bob.Want("alice whispers: psst\n")
	want("alice to bob: psst")
	keys(t, user, pasted("/etc/motd\r\tsecond\r")+"\x1b\rthird\r")
	bob.Want("alice in CHAT: /etc/motd\n            second\n        third\n")

	alice.interrupt()
	bob.Want("alice said goodbye")
	want("\x1b[?1049l") // leaves the alternate screen
}
