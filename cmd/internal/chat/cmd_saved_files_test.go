//go:build long

package chat

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

// startReceiver starts a program that receives published files, and returns its directory for the room.
func startReceiver(t *testing.T, port, name string) string {
	t.Helper()
	dir := t.TempDir()
	_, err := content.Attach(startNode(t, port, zyre.Config{Name: name}), content.Options{Inbox: dir})
	check.NoError(t, err)
	return filepath.Join(dir, "@CHAT")
}

func TestSavedFilesKeepTheirDateAndArePassedOn(t *testing.T) {
	t.Parallel()
	const name = "9.41\u202fAM.txt"
	date := time.Date(2019, 5, 1, 12, 0, 0, 0, time.UTC)
	port := clitest.Port(t)
	original := clitest.WriteFile(t, name, "draft")
	check.NoError(t, os.Chtimes(original, date, date))
	inbox := t.TempDir()
	downloads := t.TempDir()
	received := startReceiver(t, port, "program")
	office := clitest.StartChat(t, port, "office", "--inbox", inbox, "--state", t.TempDir())
	ann := clitest.StartChat(t, port, "ann")
	ann.Want("office is here, in CHAT")
	ann.Type("/file " + original)
	office.Want("ann sends")
	awaitFile(t, filepath.Join(received, name))
	ann.Interrupt()
	bob := clitest.StartChat(t, port, "bob", "--inbox", downloads, "--state", t.TempDir())
	bob.Want("offers")
	bob.Type("/get")
	bob.Want("Saved")
	for _, dir := range []string{received, filepath.Join(inbox, "@CHAT"), downloads} {
		info, err := os.Stat(filepath.Join(dir, name))
		check.NoError(t, err)
		if !info.ModTime().Equal(date) {
			t.Errorf("the file in %s is from %v", dir, info.ModTime())
		}
	}
}

func TestProgramsKeepADeletedFileButNoLongerReceiveIt(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	early := startReceiver(t, port, "early")
	ann := clitest.StartChat(t, port, "ann", "--state", t.TempDir())
	ann.Type("/file " + clitest.WriteFile(t, "plan", "wrong"))
	awaitFile(t, filepath.Join(early, "plan"))
	ann.Type("/delete\n/file " + clitest.WriteFile(t, "plan", "corrected"))
	awaitFile(t, filepath.Join(early, "plan (2)"))
	late := startReceiver(t, port, "late")
	awaitFile(t, filepath.Join(late, "plan (2)"))
	wantMissing(t, filepath.Join(late, "plan"))
	clitest.WantFile(t, filepath.Join(early, "plan"), "wrong")
}

func TestOnlyARequestedDownloadIsAnnounced(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	clitest.StartChat(t, port, "cache", "--state", t.TempDir())
	code, stdout, _ := clitest.Execute(t, "/file "+clitest.WriteFile(t, "a", "x")+"\n", clitest.OnLoopback(port, "chat", "--wait", "30s")...)
	check.Equal(t, "exit code", code, 0)
	check.Equal(t, "it is announced", strings.Contains(stdout, "has downloaded"), false)
}

func TestAnInboxServesAFileThatIsSentAgain(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	inbox := t.TempDir()
	check.NoError(t, os.Rename(filepath.Dir(clitest.WriteFile(t, "plan", "earlier")), filepath.Join(inbox, "@CHAT")))
	office := clitest.StartChat(t, port, "office", "--inbox", inbox)
	clitest.StartChat(t, port, "ann").Type("/file " + clitest.WriteFile(t, "plan", "earlier"))
	office.Want("ann sends")
	check.Equal(t, "files to serve", len(check.Must(openReceipts(inbox)).find("")), 1)
	wantMissing(t, filepath.Join(inbox, "@CHAT", "plan (2)"))
}

func TestAnInboxDoesNotServeAFileToWhoeverNamesIt(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	inbox := t.TempDir()
	state := t.TempDir()
	check.NoError(t, os.Rename(filepath.Dir(clitest.WriteFile(t, "plan", "earlier")), filepath.Join(inbox, "@CHAT")))
	ann := clitest.StartChat(t, port, "ann", "--state", state, "--wait", "0")
	ann.Type("/file " + clitest.WriteFile(t, "plan", "earlier"))
	ann.Want("will be sent")
	stored := check.Must(filepath.Glob(filepath.Join(state, "*", "files", "*")))
	check.NoError(t, os.WriteFile(stored[0], []byte("a guess"), 0o600))
	clitest.StartChat(t, port, "office", "--inbox", inbox).Want("ann sends")
	check.Equal(t, "files to serve", len(check.Must(openReceipts(inbox)).find("")), 0)
}
