package leasecmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestAVoterThatHasLostItsStateDoesNotStart(t *testing.T) {
	file := filepath.Join(t.TempDir(), "job.lease")
	args := clitest.OnLoopback(clitest.Port(t), "lease", "vote", "job", "--file", file)
	vote := func() string {
		v := clitest.Start(t, nil, args...)
		v.Want("--voter")
		check.Equal(t, "exit code", v.Interrupt(), cli.ExitOK)
		return v.Stdout.String()
	}
	first := vote()
	check.NoError(t, os.Rename(file, file+".other"))

	code, _, stderr := clitest.Execute(t, "", args...)
	if code != cli.ExitFailure || !strings.Contains(stderr, "job.lease is missing") || exists(file) {
		t.Fatalf("exit code %d, %s", code, stderr)
	}
	check.NoError(t, os.Rename(file+".other", file))
	check.Equal(t, "the voter after the repair", vote(), first)
}

// A voter that is killed between the two would otherwise look as if it had lost its votes.
func TestAVoterCreatesItsStateBeforeItsID(t *testing.T) {
	file := filepath.Join(t.TempDir(), "job.lease")
	args := clitest.OnLoopback(clitest.Port(t), "lease", "vote", "job", "--file", file)
	code, _, _ := clitest.Execute(t, "", append(args, "--log-level=wrong")...)
	check.Equal(t, "exit code with a wrong flag", code, cli.ExitUsage)
	check.Equal(t, "a wrong flag leaves files", exists(file) || exists(file+".id"), false)

	check.NoError(t, os.Mkdir(file+".lock", 0o700)) // so that the voter gets no further than its ID
	clitest.Execute(t, "", args...)
	check.Equal(t, "both files exist", exists(file) && exists(file+".id"), true)
}

func TestAVoterWithItsOwnIDFileKeepsItsState(t *testing.T) {
	file := filepath.Join(t.TempDir(), "job.lease")
	v := clitest.Start(t, nil, clitest.OnLoopback(clitest.Port(t), "lease", "vote", "job", "--file", file, "--id-file", file+".other")...)
	v.Want("--voter")
	check.Equal(t, "exit code", v.Interrupt(), cli.ExitOK)
	check.Equal(t, "the state exists", exists(file), true)
}

func TestAFailedFirstStartDoesNotCountAsALostState(t *testing.T) {
	file := filepath.Join(t.TempDir(), "job.lease")
	args := clitest.OnLoopback(clitest.Port(t), "lease", "vote", "job", "--file", file)
	check.NoError(t, os.Mkdir(file+".lock", 0o700))
	code, _, _ := clitest.Execute(t, "", args...)
	check.Equal(t, "exit code without a lock", code, cli.ExitFailure)

	check.NoError(t, os.Remove(file+".lock"))
	v := clitest.Start(t, nil, args...)
	v.Want("--voter")
	check.Equal(t, "exit code", v.Interrupt(), cli.ExitOK)
}
