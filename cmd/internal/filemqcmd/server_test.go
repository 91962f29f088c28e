package filemqcmd

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestAServerLeavesOutSecrets(t *testing.T) {
	t.Parallel()
	source, linked, inbox := t.TempDir(), t.TempDir(), t.TempDir()
	hosttest.WriteFiles(t, source, "a", "chat/identity", "chat/identity.lock", "chat/files/deep/f", "mesh.db-page.token")
	for _, dir := range []string{source, linked} {
		check.NoError(t, check.Must(curve.Generate()).Save(filepath.Join(dir, "me")))
	}
	hosttest.WriteFile(t, filepath.Join(source, "key.ln"), filepath.Join(linked, "me_secret"))
	earlier := check.Must(filestore.Open(filestore.Config{Dir: source, Links: []string{linked}, Quiet: -time.Nanosecond})) // It lists them in the journal.
	check.NoError(t, earlier.Settle(t.Context()))
	check.NoError(t, earlier.Close())

	server, at := clitest.ServeFileMQ(t, source, "--links", linked)
	client := clitest.Start(t, nil, "filemq", "client", "--connect", at, "--subscribe", "/photos", "--inbox", inbox)
	client.Want("/photos/a ")
	hosttest.WriteFiles(t, source, "window.secret")
	check.Eventually(t, "each secret is reported", func() bool { return strings.Count(server.Stderr.String(), "file is not published") == 7 })
	hosttest.WriteFiles(t, source, "z")
	client.Want("/photos/z ")
	check.Equal(t, "the exit code", client.Interrupt(), cli.ExitOK)
	names := check.Must(filepath.Glob(filepath.Join(inbox, "[^.]*")))
	check.Equal(t, "the received names", strings.ReplaceAll(strings.Join(names, " "), inbox+string(filepath.Separator), ""), "a me z")
	check.Equal(t, "a file has failed", strings.Contains(client.Stdout.String(), "FAILED"), false)

	code, _, stderr := clitest.Execute(t, "", "filemq", "server", "--bind", "tcp://127.0.0.1:*", "--publish", filepath.Join(source, "chat")+":/c", "--for", "1ms")
	check.Equal(t, stderr, code == cli.ExitFailure && strings.Contains(stderr, "are not sent"), true)
}
