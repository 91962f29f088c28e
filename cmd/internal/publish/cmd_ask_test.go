//go:build long

package publish

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestReceivePromptsWithAsk(t *testing.T) {
	long.Only(t)
	hosttest.NewHome(t)
	port, dir := clitest.Port(t), t.TempDir()
	in, keys := io.Pipe()
	t.Cleanup(func() { _ = keys.Close() }) // ends the reader
	r := clitest.Start(t, in, clitest.OnLoopback(port, "receive", dir, "--json", "--name", "ann", "--ask")...)
	r.Want(`"type":"READY"`)
	large := clitest.WriteFile(t, "film", strings.Repeat("holiday ", 1<<20))
	sends := func(path, name string) *clitest.Command {
		return clitest.Start(t, nil, clitest.OnLoopback(port, "publish", path, "--as", name, "--name", "alice", "--to", "ann")...)
	}
	asks := func(text string) {
		t.Helper()
		if !r.Stderr.Await(text) {
			t.Fatalf("not asked %q:\n%s%s", text, r.Stdout, r.Stderr)
		}
	}
	types := func(text string) {
		t.Helper()
		if _, err := io.WriteString(keys, text); err != nil {
			t.Fatal(err)
		}
	}

	p := sends(clitest.WriteFile(t, "plan", "north"), "plan")
	asks(" is sending plan, 5 bytes. Receive it? [y/N] ")
	types("what?\nyes\n")
	if code := p.Exit(); code != cli.ExitOK {
		t.Errorf("accepted: exit code %d, stderr %q", code, p.Stderr)
	}
	clitest.WantFile(t, filepath.Join(dir, "plan"), "north")

	for i := range 2 {
		p = sends(large, "film")
		if i == 0 { // the second attempt is declined without a question
			asks(" is sending film, 8.0 MiB. Receive it? [y/N] ")
			types("n\n")
		}
		if code := p.Exit(); code != cli.ExitFailure || !strings.Contains(p.Stderr.String(), "rejected film: ") || !strings.Contains(p.Stderr.String(), "declined") {
			t.Errorf("declined: exit code %d, stderr %q", code, p.Stderr)
		}
	}
	if n := strings.Count(r.Stderr.String(), "is sending film"); n != 1 {
		t.Errorf("asked %d times about one file:\n%s", n, r.Stderr)
	}

	p = sends(large, "other")
	asks(" is sending other")
	if code := r.Interrupt(); code != cli.ExitOK {
		t.Errorf("interrupted with an open question: exit code %d", code)
	}
	if p.Interrupt(); !strings.Contains(p.Stderr.String(), "stopped before ann received other") {
		t.Errorf("the sender has stopped waiting for an answer: %q", p.Stderr)
	}
}

func TestAskRequiresATerminal(t *testing.T) {
	in, err := os.Open(os.DevNull)
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close() // only read
	r := clitest.Start(t, in, "receive", t.TempDir(), "--ask")
	if code := r.Exit(); code != cli.ExitUsage || !strings.Contains(r.Stderr.String(), "--ask needs a terminal") {
		t.Errorf("exit code %d, stderr %q", code, r.Stderr)
	}
}
