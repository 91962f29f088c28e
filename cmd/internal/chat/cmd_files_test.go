//go:build long

package chat

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestChatSendsFiles(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	port := clitest.Port(t)
	inbox := filepath.Join(t.TempDir(), "made")
	alice := clitest.StartChat(t, port, "alice")
	bob := clitest.StartChat(t, port, "bob", "--inbox", inbox)
	dave := clitest.StartChat(t, port, "dave")
	alice.Want("* dave is here, in CHAT\n")
	carol := clitest.StartChat(t, port, "carol", "--inbox", t.TempDir(), "--group", "TEA")
	alice.Want("* bob is here, in CHAT\n")
	path := clitest.WriteFile(t, "my notes.txt", "first")
	alice.Type("/file " + path)
	alice.Want("* While you are online, my notes.txt will be sent to everybody in CHAT who uses --inbox.")
	at := filepath.Join(inbox, "@CHAT", "my notes.txt")
	bob.Want("* alice sends my notes.txt (5 bytes), stored as " + at + "\n")
	alice.Want("* sent my notes.txt 5 bytes to bob ")
	dave.Want("alice offers my notes.txt (5 bytes): /get 1\n")
	clitest.WantFile(t, at, "first")

	// A file for bob alone.
	code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "publish", path, "--as", "secret.txt", "--to", "bob")...)
	if code != cli.ExitOK {
		t.Errorf("publish --to bob: exit code %d, stderr %q", code, stderr)
	}
	bob.Want("(5 bytes), stored as " + filepath.Join(inbox, "secret.txt") + "\n")
	if out := alice.Stdout.String(); strings.Contains(out, "@files") {
		t.Errorf("shown: %q", out)
	}

	// A chat does not show the groups of package content.
	alice.Type("/join CHAT")
	bob.Type("/peers")
	bob.Want("* alice " + idOf(t, alice) + ", in CHAT\n")
	alice.Type("/leave CHAT")
	alice.Want("* You left CHAT. Join a room with /join to send messages.\n")
	carol.Type("/file " + path + "s")
	carol.Want("* Not sent: " + path + "s: there is no such file\n")
	carol.Type("/file " + path)
	carol.Want("* While you are online, my notes.txt will be sent to everybody in TEA who uses --inbox")
	if code := alice.Interrupt(); code != cli.ExitOK {
		t.Errorf("interrupted: exit code %d, stderr %q", code, alice.Stderr)
	}
	for _, c := range []*clitest.Chat{bob, carol, dave} {
		if out := c.Stdout.String(); strings.Contains(out, "X-FILEMQ") {
			t.Errorf("shown: %q", out)
		}
	}
	if strings.Contains(carol.Stdout.String(), "sends") {
		t.Error("who is not in the group received")
	}
}

// idOf returns the short ID that a chat has printed as its own.
func idOf(t *testing.T, c *clitest.Chat) string {
	t.Helper()
	_, rest, _ := strings.Cut(c.Stdout.String(), "* You are alice ")
	id, _, ok := strings.Cut(rest, ",")
	if !ok {
		t.Fatalf("no ID in %q", c.Stdout)
	}
	return id
}

func TestChatNeedsItsInbox(t *testing.T) {
	code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(clitest.Port(t), "chat", "--inbox", clitest.WriteFile(t, "file", "x"))...)
	if code != cli.ExitFailure || !strings.Contains(stderr, "inbox: ") {
		t.Errorf("exit code %d, stderr %q", code, stderr)
	}
}

// A file is sent as a snapshot, even to a member that joins later.
func TestASentFileIsASnapshot(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	inbox := t.TempDir()
	late := t.TempDir()
	alice := clitest.StartChat(t, port, "alice")
	bob := clitest.StartChat(t, port, "bob", "--inbox", inbox)
	plan := clitest.WriteFile(t, "plan", "draft")
	notes := clitest.WriteFile(t, "notes", "first")
	alice.Want("* bob is here")
	alice.Type("/file " + plan)
	alice.Type("/file " + notes)
	bob.Want("* alice sends plan")
	bob.Want("* alice sends notes")
	edited := filepath.Join(inbox, "@CHAT", "plan")
	err := errors.Join(os.WriteFile(edited, []byte("an hour of work"), 0o600), os.Rename(plan, plan+".old"),
		os.WriteFile(notes, []byte("private"), 0o600))
	check.NoError(t, err)
	carol := clitest.StartChat(t, port, "carol", "--inbox", late)
	carol.Want("* alice sends plan")
	carol.Want("* alice sends notes")
	clitest.WantFile(t, filepath.Join(late, "@CHAT", "notes"), "first")

	alice.Type("/file " + clitest.WriteFile(t, "plan", "second draft"))
	bob.Want("* alice sends plan (2)")
	dave := clitest.StartChat(t, port, "dave") // it has no history, and does not know that the name is taken
	dave.Want("* bob is here")
	dave.Type("/file " + clitest.WriteFile(t, "plan", "another plan"))
	bob.Want("* dave sends plan (3)")
	dave.Want("* sent plan 12 bytes to bob")
	alice.Interrupt()
	clitest.WantFile(t, edited, "an hour of work")
	clitest.WantFile(t, edited+" (2)", "second draft")
	clitest.WantFile(t, edited+" (3)", "another plan")
	clitest.WantFile(t, filepath.Join(inbox, "@CHAT", "notes"), "first")
}
