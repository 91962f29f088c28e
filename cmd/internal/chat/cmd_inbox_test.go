//go:build long

package chat

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func wantMissing(t *testing.T, path string) {
	t.Helper()
	if _, err := os.Lstat(path); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("%s exists: %v", path, err)
	}
}

func TestDirectoriesReachInboxesProgramsAndGet(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	trip := filepath.Join(t.TempDir(), "trip")
	check.NoError(t, os.MkdirAll(filepath.Join(trip, "day 1"), 0o700))
	check.NoError(t, os.WriteFile(filepath.Join(trip, "day 1", "a.txt"), []byte("first"), 0o600))
	check.NoError(t, os.WriteFile(filepath.Join(trip, "z.txt"), []byte("second"), 0o600))
	inbox := t.TempDir()
	received := t.TempDir()
	ann := clitest.StartChat(t, port, "ann")
	in, keys := io.Pipe()
	defer keys.Close()
	args := clitest.OnLoopback(port, "chat", "--name=bob", "--wait=50ms", "--json", "--inbox", inbox)
	bob := &clitest.Chat{Command: clitest.Start(t, in, args...), Keys: keys}
	ann.Want("bob is here")
	ann.Type("/file " + trip)
	ann.Want("* sent trip/z.txt 6 bytes to bob")
	bob.Want(`"index":1,"count":2}`)
	bob.Want(`"group":"CHAT","file":"trip/z.txt"`)
	clitest.WantFile(t, filepath.Join(inbox, "@CHAT", "trip", "day 1", "a.txt"), "first")

	node := startNode(t, port, zyre.Config{Name: "program"})
	_, err := content.Attach(node, content.Options{Inbox: received})
	check.NoError(t, err)
	ann.Want("* sent trip/z.txt 6 bytes to program")
	awaitFile(t, filepath.Join(received, "@CHAT", "trip", "z.txt"))

	bob.Type("/get 1-2\n/quit")
	if code := bob.Exit(); code != cli.ExitOK || strings.Count(bob.Stdout.String(), `"type":"SAVED"`) != 2 {
		t.Errorf("exit code %d, stdout %q", code, bob.Stdout)
	}
	clitest.WantFile(t, filepath.Join(inbox, "trip", "z.txt"), "second")
	if out := bob.Stdout.String() + ann.Stdout.String(); strings.Contains(out, "FAILED") || strings.Contains(out, "not sent") {
		t.Errorf("output: %s", out)
	}
}

func TestAMovedInboxIsCreatedAgain(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("a directory with open files cannot be moved")
	}
	t.Parallel()
	port := clitest.Port(t)
	dir := t.TempDir()
	inbox := filepath.Join(dir, "inbox")
	ann := clitest.StartChat(t, port, "ann")
	bob := clitest.StartChat(t, port, "bob", "--inbox", inbox)
	ann.Want("bob is here")
	for i, name := range []string{"first.txt", "second.txt"} {
		if i > 0 {
			check.NoError(t, os.Rename(inbox, inbox+".old"))
		}
		check.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(name), 0o600))
		ann.Type("/file " + filepath.Join(dir, name))
		bob.Want(filepath.Join("@CHAT", name))
		clitest.WantFile(t, filepath.Join(inbox, "@CHAT", name), name)
	}
	check.Equal(t, "receipts in the new inbox", len(check.Must(openReceipts(inbox)).ids), 2)
}

func awaitFile(t *testing.T, path string) {
	t.Helper()
	zyretest.Wait(t, func() bool {
		_, err := os.Stat(path)
		return err == nil
	}, "the file does not arrive")
}

func loopback(port string, cfg zyre.Config) zyre.Config {
	cfg.Interface = "lo"
	cfg.BeaconPort, _ = strconv.Atoi(port) // clitest.Port returns a number
	cfg.Groups = []string{talk.FirstRoom}
	return cfg
}

func startNode(t *testing.T, port string, cfg zyre.Config) *zyre.Node {
	t.Helper()
	cfg.Discard = true
	node, err := zyre.Start(t.Context(), loopback(port, cfg))
	check.NoError(t, err)
	t.Cleanup(func() { check.NoError(t, node.Shutdown(context.Background())) })
	return node
}

func TestAMovedFileIsNotDownloadedAgain(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	inbox := t.TempDir()
	ann := clitest.StartChat(t, port, "ann")
	bob := clitest.StartChat(t, port, "bob", "--inbox", inbox)
	plan := clitest.WriteFile(t, "plan", "draft")
	ann.Type("/file " + plan)
	// A chat that does not share the protocol or the cluster publishes its files with package content.
	other, err := content.Attach(startNode(t, port, zyre.Config{Name: "other", Headers: map[string]string{talk.Header: "2"}}), content.Options{Quiet: -1})
	check.NoError(t, err)
	check.NoError(t, other.PublishTo(talk.FirstRoom, plan, "old"))
	for _, line := range []string{"ann sends plan", "other sends old"} {
		bob.Want(line)
		check.NoError(t, os.Remove(filepath.Join(inbox, "@CHAT", strings.Fields(line)[2])))
	}
	bob.Interrupt()

	ann.Type("/file " + clitest.WriteFile(t, "notes", "new"))
	check.NoError(t, other.PublishTo(talk.FirstRoom, plan, "second"))
	bob = clitest.StartChat(t, port, "bob", "--inbox", inbox)
	bob.Want("ann sends notes")
	bob.Want("other sends second")
	wantMissing(t, filepath.Join(inbox, "@CHAT", "plan"))
	wantMissing(t, filepath.Join(inbox, "@CHAT", "old"))

	// Sending it again is deliberate, but does not duplicate an existing file.
	ann.Type("/file " + clitest.WriteFile(t, "notes", "new") + "\n/file " + plan)
	bob.Want("ann sends plan")
	wantMissing(t, filepath.Join(inbox, "@CHAT", "notes (2)"))
}

func TestInboxRulesApplyToAttachments(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	ann, err := talk.Start(t.Context(), loopback(port, zyre.Config{Name: "ann"}), talk.Options{})
	check.NoError(t, err)
	t.Cleanup(func() { check.NoError(t, ann.Close(context.Background())) })
	mia, err := ann.Admit(strings.Repeat("a", 32), "Mia")
	check.NoError(t, err)
	check.NoError(t, mia.Attach(t.Context(), talk.FirstRoom, "guest", strings.NewReader("1")))
	check.NoError(t, ann.DeviceSeat().Attach(t.Context(), talk.FirstRoom, "device", strings.NewReader("12")))
	check.NoError(t, ann.Host().Attach(t.Context(), talk.FirstRoom, "host", strings.NewReader("123")))
	for _, c := range []struct{ flag, last, files string }{
		{"--max-inbox=6", "ann sends host", "device guest host"},
		{"--max-inbox=5", "not received: host from ann (not enough space", "device guest"},
		{"--max-file=2", "not received: host from ann (the file is too large", "device guest"},
		{"--from=ann", "ann sends host", "host"},
	} {
		inbox := t.TempDir()
		bob := clitest.StartChat(t, port, "bob", "--inbox", inbox, c.flag)
		bob.Want(c.last)
		bob.Interrupt()
		entries, err := os.ReadDir(filepath.Join(inbox, "@CHAT"))
		check.NoError(t, err)
		var names []string
		for _, entry := range entries {
			names = append(names, entry.Name())
		}
		check.Equal(t, "the inbox with "+c.flag, strings.Join(names, " "), c.files)
	}
}

func TestMaxUploadMustBeASize(t *testing.T) {
	for _, size := range []string{"0", "much"} {
		code, _, stderr := clitest.Execute(t, "", "chat", "--interface=lo", "--max-upload", size)
		if code != cli.ExitUsage || !strings.Contains(stderr, "--max-upload") {
			t.Errorf("%s: exit code %d, stderr %q", size, code, stderr)
		}
	}
}
