//go:build long

package apptest

import (
	"fmt"
	"os/exec"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// A server may log a panic or an exception, recover, and then stop normally much later.
func TestOutputBeforeSIGTERMIsNotASignOfACrash(t *testing.T) {
	var s shutdown
	s.onLine([]byte("Traceback (most recent call last):"))
	s.onLine([]byte("panic: recovered"))
	s.begin(nil)
	if crash := s.crashOf(exit{Status: syscall.WaitStatus(1 << 8)}) + s.end(); crash != "" {
		t.Errorf("exit code 1 counts as a crash: %s", crash)
	}
}

// PostgreSQL's workers exit with code 2 during a fast stop, and their parent collects that status.
func TestWhichExitCodesOfAReapedChildAreCrashes(t *testing.T) {
	if !recordsExits(t) {
		t.Skip("needs Linux 6.15")
	}
	for code, isCrash := range map[int]bool{goPanicCode: false, rustPanicCode: true} {
		cmd := exec.Command(shellPath, "-c", fmt.Sprint("exit ", code))
		check.NoError(t, cmd.Start())
		var s shutdown
		s.begin([]int{cmd.Process.Pid})
		if err := cmd.Wait(); cmd.ProcessState.ExitCode() != code {
			t.Fatalf("got %v, want exit code %d", err, code)
		}
		if crash := s.end(); (crash != "") != isCrash {
			t.Errorf("exit code %d: got the crash %q, want one: %v", code, crash, isCrash)
		}
	}
}
