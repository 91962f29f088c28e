//go:build long && unix

package publish

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func corrupt(t *testing.T, path string) {
	t.Helper()
	if err := os.WriteFile(path, []byte("junk"), 0o666); err != nil {
		t.Fatal(err)
	}
}

func TestOverwriteReplacesOnlyReceivedFiles(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	in := t.TempDir()
	r := installer(t, port, in, "dev", "echo ran", "--overwrite")
	publish := func(name, text string, code int, texts ...string) {
		t.Helper()
		clitest.WantPublish(t, port, []string{clitest.WriteFile(t, name, text), "--name", "gw", "--expect", "dev"}, code, texts...)
	}
	publish("fw", "v1", cli.ExitOK)
	corrupt(t, filepath.Join(in, "fw"))
	publish("fw", "v1", cli.ExitOK, "it was not run again")
	clitest.WantFile(t, filepath.Join(in, "fw"), "v1")
	corrupt(t, filepath.Join(in, "fw"))
	publish("fw", "v2", cli.ExitOK, "its command succeeded\n")
	clitest.WantFile(t, filepath.Join(in, "fw"), "v2")
	wantRuns(t, r, 2)

	corrupt(t, filepath.Join(in, "own"))
	clitest.Start(t, nil, clitest.OnLoopback(port, "publish", clitest.WriteFile(t, "own", "v1"), "--name", "gw")...)
	r.Want("did not come from this sender")
	clitest.WantFile(t, filepath.Join(in, "own"), "junk")
}

func TestAnEarlierSuccessIsReportedOnlyForAnUnchangedFile(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	port := clitest.Port(t)
	in := t.TempDir()
	installer(t, port, in, "dev", "true")
	args := []string{clitest.WriteFile(t, "fw", "v1"), "--name", "gw", "--expect", "dev", "--json"}
	clitest.WantPublish(t, port, args, cli.ExitOK, `"command":true}`)
	clitest.WantPublish(t, port, args, cli.ExitOK, `"command":true,"earlier":1}`)
	corrupt(t, filepath.Join(in, "fw"))
	clitest.WantPublish(t, port, args, cli.ExitFailure, "the file was changed here", "zyre receive --overwrite")
}

func TestOverwriteRepairsAnEditThatKeptSizeAndTime(t *testing.T) {
	t.Parallel()
	port, in := clitest.Port(t), t.TempDir()
	args := []string{clitest.WriteFile(t, "fw", "good"), "--name", "gw", "--expect", "dev"}
	r := clitest.StartReceiver(t, port, in, "dev", "--overwrite")
	clitest.WantPublish(t, port, args, cli.ExitOK)
	r.Interrupt()
	path := filepath.Join(in, "fw")
	delivered := check.Must(os.Stat(path)).ModTime()
	corrupt(t, path)
	check.NoError(t, os.Chtimes(path, delivered, delivered))
	clitest.StartReceiver(t, port, in, "dev", "--overwrite") // it has yet to hash the file when the publisher connects
	clitest.WantPublish(t, port, args, cli.ExitOK)
	clitest.WantFile(t, path, "good")
}
