//go:build long

package main

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// A chat does not announce nodes of commands that only send a message or observe the mesh.
func TestChatsDoNotAnnounceCommands(t *testing.T) {
	long.Only(t)
	t.Parallel()
	port := clitest.Port(t)
	file := clitest.WriteFile(t, "menu.txt", "soup")
	c := clitest.StartChat(t, port, "alice")
	for _, line := range []string{
		"whisper alice hello", "shout CHAT hello", "peers --wait 300ms", "ping --for 300ms", "doctor --wait 300ms", "services --wait 300ms",
		"call nothing --wait 300ms", "map get nothing key", "log tail --for 300ms", "publish " + file + " --wait 300ms",
	} {
		_, stdout, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, append(strings.Fields(line), "--name", "probe")...)...)
		if strings.Contains(stderr, "--help") {
			t.Errorf("%s: %s%s", line, stdout, stderr)
		}
	}
	clitest.StartListen(t, port, "bob", "--group", "CHAT")
	c.Want("* bob is here, in CHAT\n")
	if s := c.Stdout.String(); strings.Contains(s, "* probe") || strings.Contains(s, "ping") {
		t.Errorf("announced:\n%s", s)
	}
}
