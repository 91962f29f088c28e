//go:build long

package meshcmd

import (
	"bufio"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestTheWaitForLateRecipientsInATerminal(t *testing.T) {
	long.Only(t)
	t.Parallel()
	port := clitest.Port(t)
	clitest.StartListen(t, port, "ann", "--group", "G")
	silent := check.Must(net.Listen("tcp", "127.0.0.1:0"))
	defer silent.Close()
	shout := func(wait string) []string {
		return clitest.OnLoopback(port, "shout", "G", "hello", "--peer", "tcp://"+silent.Addr().String(), "--wait", wait)
	}
	if _, _, stderr := clitest.Execute(t, "", shout("600ms")...); strings.Contains(stderr, "waiting for") {
		t.Errorf("a script was told: %s", stderr)
	}

	if signal.Ignored(os.Interrupt) {
		t.Skip("the command would inherit that SIGINT is ignored")
	}
	for sig, want := range map[os.Signal]string{os.Interrupt: "signal: interrupt", syscall.SIGTERM: "exit status 0"} {
		user, tty := clitest.OpenPTY(t)
		cmd := exec.CommandContext(clitest.Context(t), check.Must(os.Executable()), shout("30s")...)
		cmd.Env = append(os.Environ(), clitest.AsProgram+"=yes")
		out := clitest.NewOutput()
		cmd.Stdin = tty
		cmd.Stdout = out
		cmd.Stderr = tty
		cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
		check.NoError(t, cmd.Start())
		line, err := bufio.NewReader(user).ReadString('\n')
		if !strings.Contains(line, "waiting for") || !strings.Contains(line, silent.Addr().String()) {
			t.Errorf("the terminal shows %q: %v", line, err)
		}
		out.Await("to ann")
		check.NoError(t, cmd.Process.Signal(sig))
		_ = cmd.Wait() // ProcessState has the result.
		check.Equal(t, sig.String(), cmd.ProcessState.String(), want)
	}
}
