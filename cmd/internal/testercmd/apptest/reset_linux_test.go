//go:build long

package apptest

import (
	"os"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestBothEndsNoticeAResetAndReconnect(t *testing.T) {
	long.Only(t)
	program, err := os.Executable()
	check.NoError(t, err)
	r, _ := runScript(t, withPlan(t, Config{
		Ready:        "grep connected host-1/log && grep connected host-2/log",
		ReadyTimeout: time.Minute,
		Check:        "grep -A1 'connection abort' host-1/log | grep connected && grep -A1 'reset by peer' host-2/log | grep connected",
	}, "hosts 2\nduration 1s\n0s 0s reset host-1"), Quote("exec", program, tcpArg))
	wantVerdict(t, r, "passed", "after the faults")
}
