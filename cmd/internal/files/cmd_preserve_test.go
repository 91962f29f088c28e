//go:build unix

package files

import (
	"io/fs"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// privateTree returns a directory, and the modes that its copy should have. It sets the umask, so the
// test must not be parallel.
func privateTree(t *testing.T) (dir string, want map[string]string) {
	hosttest.NewHome(t)
	old := syscall.Umask(0o022)
	t.Cleanup(func() { syscall.Umask(old) })
	dir = filepath.Join(t.TempDir(), "tree")
	hosttest.WriteFile(t, filepath.Join(dir, "keys", "large"), strings.Repeat("x", 4<<20))
	hosttest.WriteFile(t, filepath.Join(dir, "run"), "x")
	hosttest.Chmod(t, filepath.Join(dir, "run"), fs.ModeSetuid|0o577)
	hosttest.Mkdir(t, filepath.Join(dir, "spool", "empty"), 0o770)
	hosttest.Chmod(t, dir, 0o750)
	return dir, map[string]string{
		"tree": "drwxr-x---", "tree/keys": "drwx------", "tree/keys/large": "-rw-------", "tree/run": "-rwxr-xr-x",
		"tree/spool": "drwx------", "tree/spool/empty": "drwxr-x---",
	}
}

func TestReceivePreservesModesOnlyWithTheFlag(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	src, want := privateTree(t)
	port, preserving, plain := clitest.Port(t), t.TempDir(), t.TempDir()
	args := clitest.OnLoopback(port, "receive", preserving, "--json", "--name", "a", "--preserve", "--group", "G")
	r := clitest.Start(t, nil, append(args, "--", "true")...)
	receiver(t, port, plain, "b", "--group", "G")
	p := clitest.Start(t, nil, clitest.OnLoopback(port, "publish", src, "--group", "G", "--stay", "--expect", "a", "--expect", "b")...)
	p.Want("CONFIRMED a")
	p.Want("CONFIRMED b")
	preserving = filepath.Join(preserving, "@G")
	hosttest.WantModes(t, preserving, want)
	hosttest.WantModes(t, filepath.Join(plain, "@G"), map[string]string{
		"tree": "drwxr-xr-x", "tree/run": "-rw-r--r--", "tree/keys/large": "-rw-r--r--", "tree/spool": hosttest.Gone,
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
	src, want := privateTree(t)
	port, in := clitest.Port(t), t.TempDir()
	receiver(t, port, in, "bob", "--preserve")
	for range 2 {
		if code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "publish", src, "--to", "bob", "--name", "ann")...); code != cli.ExitOK {
			t.Fatalf("exit code %d, stderr %q", code, stderr)
		}
		hosttest.WantModes(t, in, want)
		hosttest.Chmod(t, filepath.Join(src, "run"), 0o600)
		want["tree/run"] = "-rw-------"
	}
}
