package leasecmd

import (
	"os"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

const nobody = "0F1E2D3C4B5A69788796A5B4C3D2E1F0"

// holdArgs returns the arguments of a "lease hold" whose command is this program.
func holdArgs(t *testing.T, port string, args ...string) []string {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	args = append([]string{"lease", "hold"}, args...)
	return append(clitest.OnLoopback(port, args...), "--", self, "--help")
}

func TestBadNamesAreRefused(t *testing.T) {
	t.Chdir(t.TempDir())
	port := clitest.Port(t)
	for _, name := range []string{"my job", "a.b", "a/b"} {
		for _, args := range [][]string{holdArgs(t, port, name, "--voter", nobody), clitest.OnLoopback(port, "lease", "vote", name)} {
			code, _, stderr := clitest.Execute(t, "", args...)
			if code != cli.ExitUsage || !strings.Contains(stderr, "lease name") {
				t.Errorf("%q: exit code %d, %s", args, code, stderr)
			}
		}
	}
	if files, err := os.ReadDir("."); err != nil || len(files) > 0 {
		t.Errorf("the commands have left %v, %v", files, err)
	}
}

func TestHoldTimesOut(t *testing.T) {
	code, _, stderr := clitest.Execute(t, "", holdArgs(t, clitest.Port(t), "job", "--voter", nobody, "--wait", "100ms")...)
	if code != cli.ExitFailure || !strings.Contains(stderr, "lease not acquired within 100ms") {
		t.Errorf("exit code %d, %s", code, stderr)
	}
}

func TestHoldReportsWhyItWaitsAndFailsIfStopped(t *testing.T) {
	long.Only(t)
	t.Parallel()
	port := clitest.Port(t)
	file := clitest.WriteFile(t, "job.lease", "0 0 "+nobody)
	v := clitest.Start(t, nil, clitest.OnLoopback(port, "lease", "vote", "job", "--file", file)...)
	v.Want("\n")
	_, id, _ := strings.Cut(strings.TrimSpace(v.Stdout.String()), "--voter ")
	h := clitest.Start(t, nil, holdArgs(t, port, "misspelt", "--voter", id)...)
	if !h.Stderr.Await("votes on a different lease name: job") {
		t.Errorf("standard error has:\n%s", h.Stderr)
	}
	if code := h.Interrupt(); code != cli.ExitFailure || !strings.Contains(h.Stderr.String(), "before the command started") {
		t.Errorf("exit code %d, %s", code, h.Stderr)
	}

	// The voter reports an invalid file.
	if err := os.WriteFile(file, []byte("my notes"), 0o600); err != nil {
		t.Fatal(err)
	}
	clitest.Start(t, nil, holdArgs(t, port, "job", "--voter", id)...)
	if !v.Stderr.Await("the voter cannot save") {
		t.Errorf("standard error of the voter has:\n%s", v.Stderr)
	}
}

func TestALeafCannotVote(t *testing.T) {
	t.Chdir(t.TempDir())
	code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(clitest.Port(t), "lease", "vote", "job", "--leaf")...)
	if code != cli.ExitUsage || !strings.Contains(stderr, "a leaf cannot vote") || exists("job.lease.id") {
		t.Errorf("exit code %d, %s", code, stderr)
	}
}
