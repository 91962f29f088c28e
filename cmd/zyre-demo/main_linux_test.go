package main

import (
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestOnlySIGINTKillsTheDemoInATerminal(t *testing.T) {
	if signal.Ignored(os.Interrupt) {
		t.Skip("the demo would inherit that SIGINT is ignored")
	}
	for sig, want := range map[os.Signal]string{os.Interrupt: "signal: interrupt", syscall.SIGTERM: "exit status 1"} {
		cmd := exec.CommandContext(t.Context(), check.Must(os.Executable()), "--pace", "3s")
		cmd.Env = append(os.Environ(), asProgram+"=yes")
		_, cmd.Stdin = clitest.OpenPTY(t)
		cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
		out := clitest.NewOutput()
		cmd.Stdout = out
		check.NoError(t, cmd.Start())
		out.Await("\n")
		check.NoError(t, cmd.Process.Signal(sig))
		_ = cmd.Wait() // ProcessState has the result.
		check.Equal(t, sig.String(), cmd.ProcessState.String(), want)
	}
}
