package files

import (
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestReceiveOpensAMovedInboxAgain(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	if runtime.GOOS == "windows" {
		t.Skip("Windows moves no folder that is open")
	}
	port := clitest.Port(t)
	in := filepath.Join(t.TempDir(), "in")
	r := receiver(t, port, in, "bob", "--count", "2")
	send := func(name string) *clitest.Command {
		args := clitest.OnLoopback(port, "publish", clitest.WriteFile(t, name, name), "--to", "bob")
		p := clitest.Start(t, nil, args...)
		hosttest.AwaitFile(t, filepath.Join(in, name), name)
		return p
	}
	if code := send("first").Exit(); code != cli.ExitOK { // so that it sends nothing to the next inbox
		t.Fatalf("exit code %d", code)
	}
	r.Want(`"type":"DELIVERED"`)
	if err := os.Rename(in, in+".old"); err != nil {
		t.Fatal(err)
	}
	if !r.Stderr.Await("reopening it") {
		t.Fatalf("standard error has:\n%s", r.Stderr)
	}
	send("second")
	if code := r.Exit(); code != cli.ExitOK {
		t.Errorf("exit code %d, stderr %q", code, r.Stderr)
	}
}
