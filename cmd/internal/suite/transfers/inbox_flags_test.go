//go:build long

package transfers

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestReceiveEnforcesSizeLimits(t *testing.T) {
	t.Parallel()
	port, in := clitest.Port(t), t.TempDir()
	r := clitest.StartReceiver(t, port, in, "bob", "--max-file", "1k", "--from", "alice")
	large, small := clitest.WriteFile(t, "large", strings.Repeat("x", 1025)), clitest.WriteFile(t, "small", "x")
	// A small file is sent before the receiver can refuse it.
	alice := clitest.Start(t, nil, clitest.OnLoopback(port, "publish", large, "--name", "alice", "--stay")...)
	alice.Want("the client did not store the file")
	alice.Interrupt()
	r.Want("the limit is 1024")
	code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "publish", small, "--name", "eve", "--wait", "300ms")...)
	if code != cli.ExitFailure || !strings.Contains(stderr, "nobody is receiving") {
		t.Errorf("another sender: exit code %d, stderr %q", code, stderr)
	}
	code, _, stderr = clitest.Execute(t, "", clitest.OnLoopback(port, "publish", small, "--name", "alice")...)
	if code != cli.ExitOK {
		t.Errorf("alice: exit code %d, stderr %q", code, stderr)
	}
	hosttest.AwaitFile(t, filepath.Join(in, "small"), "x")
	if _, err := os.Stat(filepath.Join(in, "large")); err == nil {
		t.Error("the large file is there")
	}
}

func TestTildeIsExpanded(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	home := hosttest.NewHome(t)
	t.Chdir(t.TempDir())
	clitest.Execute(t, "", clitest.OnLoopback(clitest.Port(t), "receive", "~/in", "--for", "1ms")...)
	clitest.Execute(t, "", "track", "~/in", "~/copy", "--for", "1ms")
	clitest.Execute(t, "", "filemq", "client", "--connect", "tcp://127.0.0.1:"+clitest.Port(t), "--subscribe", "/", "--inbox=~/served", "--idle", "1ms")
	for _, name := range []string{"in", "copy", "served"} {
		if _, err := os.Stat(filepath.Join(home, name)); err != nil {
			t.Error(err)
		}
	}
}
