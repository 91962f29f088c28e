//go:build unix

package execute

import (
	"context"
	"io"
	"os/exec"
	"syscall"

	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
)

// A witness is an idle shell, which dies when all processes get SIGTERM. A guard's own signal does not prove that:
// it has zyre's executable, so start-stop-daemon --exec and some versions of killall signal it too, but not its command.
type witness struct {
	input  io.Closer     // the shell exits when this is closed, as it is when zyre dies
	exited chan struct{} // also closed if the host has no shell, so that the guards' reports stand
}

func startWitness() *witness {
	w := &witness{exited: make(chan struct{})}
	shell := exec.Command("/bin/sh", "-c", "read zyre_watches_for_a_shutdown")
	shell.Dir = "/"
	shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Signals to zyre's process group do not reach commands either.
	w.input, _ = shell.StdinPipe()                          // Without it, the shell exits immediately.
	_ = shell.Start()                                       // Wait then fails too.
	go func() {
		defer close(w.exited)
		_ = shell.Wait() // Any end counts.
	}()
	return w
}

// confirms reports whether the SIGTERM that a guard has received was for all processes. They get it in any order.
func (w *witness) confirms() bool {
	return lifecycle.ClosedWithin(context.Background(), w.exited, lifecycle.SignalGap)
}

func (w *witness) close() {
	if w.input != nil {
		_ = w.input.Close() // Nothing was written to it.
	}
}
