//go:build long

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
	"github.com/zyremesh/go-zyre/zyre"
)

// A file waits for its receiver, even if the sender is stopped and started again. No other peer
// gets it.
func TestPublishToWaitsForThePeer(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	port, dir, other := clitest.Port(t), t.TempDir(), t.TempDir()
	bob := clitest.StartReceiver(t, port, other, "bob")
	small, large := clitest.WriteFile(t, "plan", "north"), clitest.WriteFile(t, "film", strings.Repeat("holiday ", 1<<20))
	publish := clitest.OnLoopback(port, "publish", small, large, "--to", "ann")
	p := clitest.Start(t, nil, publish...)
	p.Want("READY     2 files will be sent to ann\n")
	if code := p.Interrupt(); code != cli.ExitFailure || !strings.Contains(p.Stderr.String(), "stopped before ann received 2 files; run the command again to resume") {
		t.Errorf("interrupted: exit code %d, stderr %q", code, p.Stderr)
	}
	p = clitest.Start(t, nil, publish...)
	p.Want("READY")
	ann := clitest.StartReceiver(t, port, dir, "ann", "--count", "2")
	if code := p.Exit(); code != cli.ExitOK || !strings.Contains(p.Stdout.String(), "\n2 files: received by ann ") {
		t.Errorf("exit code %d, stdout %q, stderr %q", code, p.Stdout, p.Stderr)
	}
	if code := ann.Exit(); code != cli.ExitOK {
		t.Errorf("receive: exit code %d, stderr %q", code, ann.Stderr)
	}
	clitest.WantFile(t, filepath.Join(dir, "plan"), "north")
	if entries, err := filepath.Glob(filepath.Join(other, "[^.]*")); err != nil || len(entries) > 0 {
		t.Errorf("bob has %q, %v", entries, err)
	}
	if out := bob.Stdout.String(); strings.Contains(out, "plan") {
		t.Errorf("bob has heard of it:\n%s", out)
	}
}

func TestPublishToReportsRefusedFiles(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	port, dir := clitest.Port(t), t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "plan"), []byte("mine"), 0o666); err != nil {
		t.Fatal(err)
	}
	clitest.StartReceiver(t, port, dir, "ann")
	code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "publish", clitest.WriteFile(t, "plan", "north"), "--to", "ann")...)
	if code != cli.ExitFailure || !strings.Contains(stderr, "rejected plan: ") || !strings.Contains(stderr, "remove it to receive this one") {
		t.Errorf("exit code %d, stderr %q", code, stderr)
	}
	if strings.Count(stderr, "remove it to receive this one") > 1 {
		t.Errorf("the refusal is reported more than once: %q", stderr)
	}
	clitest.WantFile(t, filepath.Join(dir, "plan"), "mine")
	code, _, stderr = clitest.Execute(t, "", clitest.OnLoopback(port, "publish", filepath.Join(dir, "plan"), "--to", "nobody", "--wait", "300ms")...)
	if code != cli.ExitFailure || !strings.Contains(stderr, "waited 300ms: ") {
		t.Errorf("an unknown receiver: exit code %d, stderr %q", code, stderr)
	}
	code, _, _ = clitest.Execute(t, "", clitest.OnLoopback(port, "publish", filepath.Join(dir, "plan"), "--to", "ann", "--stay")...)
	if code != cli.ExitUsage {
		t.Errorf("--to with --stay: exit code %d", code)
	}
}

func TestPublishToUsesTheIDFile(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	port, dir := clitest.Port(t), t.TempDir()
	ann := clitest.StartReceiver(t, port, dir, "ann")
	file, id := clitest.WriteFile(t, "plan", "north"), filepath.Join(t.TempDir(), "id")
	code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "publish", file, "--to", "ann", "--id-file", id)...)
	if code != cli.ExitOK || strings.Contains(stderr, "WARN") {
		t.Errorf("exit code %d, stderr %q", code, stderr)
	}
	ann.Want(check.Must(zyre.LoadID(id)).String()[:6])
	clitest.WantFile(t, filepath.Join(dir, "plan"), "north")
}
