//go:build long && unix

package publish

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestReceivePreservesModesOnlyWithTheFlag(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	src, want := clitest.PrivateTree(t)
	port, preserving, plain := clitest.Port(t), t.TempDir(), t.TempDir()
	args := clitest.OnLoopback(port, "receive", preserving, "--json", "--name", "a", "--preserve", "--group", "G")
	r := clitest.Start(t, nil, append(args, "--", "true")...)
	clitest.StartReceiver(t, port, plain, "b", "--group", "G")
	p := clitest.Start(t, nil, clitest.OnLoopback(port, "publish", src, "--group", "G", "--stay", "--expect", "a", "--expect", "b")...)
	p.Want("CONFIRMED a")
	p.Want("CONFIRMED b")
	preserving = filepath.Join(preserving, "@G")
	hosttest.WantModes(t, preserving, want)
	hosttest.WantModes(t, filepath.Join(plain, "@G"), map[string]string{
		"tree": "drwxr-x---", "tree/run": "-rw-r--r--", "tree/keys/large": "-rw-------", "tree/spool": hosttest.Gone,
	})

	hosttest.Chmod(t, filepath.Join(src, "run"), 0o700)
	hosttest.Chmod(t, filepath.Join(src, "keys"), 0o750)
	hosttest.AwaitMode(t, filepath.Join(preserving, "tree", "run"), "-rwx------")
	hosttest.AwaitMode(t, filepath.Join(preserving, "tree", "keys"), "drwxr-x---")
	r.Interrupt()
	for _, kind := range []string{`"DELIVERED"`, `"COMMAND"`} {
		if n := strings.Count(r.Stdout.String(), kind); n != 2 {
			t.Errorf("%d events of the type %s, want 2:\n%s", n, kind, r.Stdout)
		}
	}
}

func TestPublishToSendsModes(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	src, want := clitest.PrivateTree(t)
	port, in := clitest.Port(t), t.TempDir()
	clitest.StartReceiver(t, port, in, "bob", "--preserve")
	for range 2 {
		if code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "publish", src, "--to", "bob", "--name", "ann")...); code != cli.ExitOK {
			t.Fatalf("exit code %d, stderr %q", code, stderr)
		}
		hosttest.WantModes(t, in, want)
		hosttest.Chmod(t, filepath.Join(src, "run"), 0o600)
		want["tree/run"] = "-rw-------"
	}
}

func TestADirectoryFollowsItsSourceAlthoughItsFileIsTheUsers(t *testing.T) {
	t.Parallel()
	src, in := filepath.Join(t.TempDir(), "site"), t.TempDir()
	port := clitest.Port(t)
	clitest.StartReceiver(t, port, in, "dev", "--preserve")
	hosttest.Mkdir(t, filepath.Join(src, "keys"), 0o750)
	hosttest.WriteFile(t, filepath.Join(src, "keys", "old"), "x")
	clitest.WantPublish(t, port, []string{src, "--to", "dev"}, cli.ExitOK)

	check.NoError(t, os.Rename(filepath.Join(src, "keys", "old"), filepath.Join(src, "keys", "new")))
	check.NoError(t, os.Chmod(filepath.Join(src, "keys"), 0o700))
	hosttest.WriteFile(t, filepath.Join(in, "site", "keys", "new"), "x")
	clitest.WantPublish(t, port, []string{src, "--to", "dev"}, cli.ExitOK)
	hosttest.WantModes(t, in, map[string]string{"site/keys": "drwx------"})
}
