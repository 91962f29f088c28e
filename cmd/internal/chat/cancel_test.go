//go:build long

package chat

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

func TestCancelWithoutAQueue(t *testing.T) {
	c, out := newTestSession(t)
	defer close(c.ended)
	wantOutputs(t, c, out, [][2]string{
		{"/cancel", "No whispers are queued."},
		{"/w mia hi", "held"},
		{"/cancel mia", "/delete removes a whisper that is held for a guest"},
	})
}

func TestCancelAQueue(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	state := t.TempDir()
	ann := clitest.StartChat(t, port, "ann", "--state", t.TempDir())
	dan := clitest.StartChat(t, port, "dan", "--state", state)
	ann.Want("dan is here")
	dan.Interrupt()
	ann.Want("dan said goodbye")
	ann.Type("/w dan secret one\n/w dan secret two\n/cancel\n/cancel DAN\n/w dan hello")
	ann.Want("2 whispers waiting for dan: /cancel ")
	ann.Want("Canceled 2 whispers to dan.")
	dan = clitest.StartChat(t, port, "dan", "--state", state)
	dan.Want("ann whispers: hello\n")
	if out := dan.Stdout.String() + ann.Stdout.String(); strings.Contains(out, "secret ") || strings.Contains(out, "failed") {
		t.Errorf("the chats have printed %q", out)
	}
}
