package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// These tests run each end as a process of the whole program, on loopback. The suites in cmd/internal/suite
// do that in depth, but only with the build tag long.

// program returns a command that runs this test program as zyre.
func program(t *testing.T, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(clitest.Context(t), os.Args[0], args...)
	cmd.Env = append(os.Environ(), clitest.AsProgram+"=1")
	return cmd
}

// startDaemon starts a command that prints JSON, and waits until its node runs.
func startDaemon(t *testing.T, args ...string) *hosttest.Process {
	t.Helper()
	p := hosttest.Start(t, program(t, args...))
	p.AwaitReady()
	return p
}

// outputOf runs a command that must succeed, and returns its standard output.
func outputOf(t *testing.T, args ...string) string {
	t.Helper()
	cmd := program(t, args...)
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%q: %v\n%s", args, err, out)
	}
	return string(out)
}

func TestAMessageCrossesProcesses(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	bob := startDaemon(t, "listen", "--json", "--port", port, "--name", "bob")
	outputOf(t, "whisper", "bob", "hello", "--port", port, "--name", "ann", "--wait", "1m")
	bob.Expect(hosttest.Fields{"type": "WHISPER", "name": "ann", "frames": []string{"hello"}})
}

func TestACallCrossesProcesses(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	startDaemon(t, "serve", "version", "--json", "--port", port, "--", os.Args[0], "version")
	answer := outputOf(t, "call", "version", "--port", port, "--wait", "1m")
	check.Equal(t, "the answer", answer, outputOf(t, "version"))
}

func TestAFileCrossesProcesses(t *testing.T) {
	t.Parallel()
	port, inbox := clitest.Port(t), t.TempDir()
	startDaemon(t, "receive", inbox, "--json", "--port", port, "--name", "nas")
	outputOf(t, "publish", clitest.WriteFile(t, "plan", "north"), "--port", port, "--expect", "nas", "--wait", "1m")
	clitest.WantFile(t, filepath.Join(inbox, "plan"), "north")
}

func TestALogLineCrossesProcesses(t *testing.T) {
	t.Parallel()
	port, db := clitest.Port(t), filepath.Join(t.TempDir(), "log.db")
	startDaemon(t, "log", "collect", "--json", "--port", port, "--db", db)
	outputOf(t, "log", "write", "pressure too high", "--port", port, "--wait", "1m")
	check.Eventually(t, "the line in the log", func() bool {
		return strings.Contains(outputOf(t, "log", "query", "--db", db, "--text", "pressure"), "pressure too high")
	})
}
