//go:build unix

package leasecmd

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
)

func TestHold(t *testing.T) {
	t.Parallel()
	port, dir := clitest.Port(t), t.TempDir()
	args := []string{"lease", "hold", "job"}
	isQuick, epoch := !long.Wanted(), long.Pick("2", "1")
	var voters []string
	for _, name := range []string{"a", "b", "c"} {
		if isQuick {
			hosttest.WriteFile(t, filepath.Join(dir, name), meshtest.PromisedFile)
		}
		v := clitest.Start(t, nil, clitest.OnLoopback(port, "lease", "vote", "job", "--file", filepath.Join(dir, name))...)
		v.Want("--voter ")
		v.Want("\n")
		id := regexp.MustCompile("--voter ([0-9A-F]{32})").FindStringSubmatch(v.Stdout.String())[1]
		voters, args = append(voters, id), append(args, "--voter", id)
	}
	if isQuick {
		meshtest.ReleasePromises(t, port, voters...)
	}
	h := clitest.Start(t, strings.NewReader("input, "), append(clitest.OnLoopback(port, args...), "--", "sh", "-c", "cat; echo epoch $ZYRE_LEASE_EPOCH; exit 4")...)
	if code := h.Exit(); code != 4 || h.Stdout.String() != "input, epoch "+epoch+"\n" || !strings.Contains(h.Stderr.String(), "this node holds job, epoch "+epoch) {
		t.Errorf("exit code %d, and the command's is 4; output %q; errors %q", code, h.Stdout, h.Stderr)
	}

	// A shell cannot trap a signal that was ignored when it started.
	script := "trap 'echo tidied; exit' TERM; echo ready; while :; do sleep 0.1; done"
	h = clitest.Start(t, nil, append(clitest.OnLoopback(port, args...), "--", "sh", "-c", script)...)
	h.Want("ready")
	h.Interrupt()
	if !strings.Contains(h.Stdout.String(), "tidied") {
		t.Error("the command has not got SIGTERM")
	}
}
