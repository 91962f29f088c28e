//go:build long

package execute_test

import (
	"os/exec"
	"os/signal"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestALeaseJobCanUseTheTerminal(t *testing.T) {
	if _, err := exec.LookPath("setsid"); err != nil {
		t.Skip("needs setsid")
	}
	if signal.Ignored(syscall.SIGHUP) || signal.Ignored(syscall.SIGINT) {
		t.Skip("zyre would think that it was started by nohup")
	}
	forEach(t, []user{hold}, func(r *trial) {
		keys, tty := clitest.OpenPTY(r.t)
		r.prepare(`trap 'echo INT >&8' INT; read line </dev/tty; test -t 0 || exit
			setsid sh -c "echo $line >&8; exec sleep 600" # in another process group
			until read line <&9; do :; done; exit 3`)
		r.zyre.Stdin = tty
		r.zyre.SysProcAttr.Setctty = true
		r.launch()
		keys.WriteString("typed\n")
		if line := r.nextLine(); line != "typed" {
			r.t.Fatalf("the job has read %q", line)
		}
		keys.WriteString("\x03")
		r.wantPrinted(r.output, "waiting for the command")
		r.scriptInput.WriteString("end\n")
		if rest := r.wantNoneLeft(); rest != "INT\n" {
			r.t.Errorf("one Ctrl-C has arrived as %q", rest)
		}
		r.wantExit(3)
	})
}

// On a terminal, the job shares zyre's process group, which cannot be signaled as a whole.
func TestALeaseJobOnATerminalLeavesNoOrphans(t *testing.T) {
	if signal.Ignored(syscall.SIGHUP) || signal.Ignored(syscall.SIGINT) {
		t.Skip("zyre would think that it was started by nohup")
	}
	forEach(t, []user{hold}, func(r *trial) {
		_, tty := clitest.OpenPTY(r.t)
		r.prepare(`trap '' HUP; orphan=$(sleep 600 >/dev/null 2>&1 & echo $!); cut -d ' ' -f 4 /proc/$orphan/stat >&8; exit 3`)
		r.zyre.Stdin = tty
		r.zyre.SysProcAttr.Setctty = true
		r.launch()
		if parent := r.nextLine(); parent != "1" && !execute.GuardIsSubreaper {
			r.t.Skipf("process %s adopts orphans here, unlike on macOS", parent)
		}
		r.wantNoneLeft()
		r.wantExit(3)
	})
}

func TestALeaseJobCanCallSetsid(t *testing.T) {
	if _, err := exec.LookPath("setsid"); err != nil {
		t.Skip("needs setsid")
	}
	forEach(t, []user{hold}, func(r *trial) {
		r.start(`exec setsid sh -c 'exit 3'`)
		r.wantExit(3)
	})
}

func TestAFilterFinishesTheOutput(t *testing.T) {
	forEach(t, long.Pick([]user{serve}, []user{serve, inbox}), func(r *trial) {
		r.start(`printf 'fil%s' tered | (sleep 2; cat) &`)
		r.wantPrinted(r.answer(), "filtered")
	})
}
