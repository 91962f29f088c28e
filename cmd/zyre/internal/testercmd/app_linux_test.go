package testercmd

import (
	"bufio"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/app/apptest"
)

// The directory is removed last, so no process remains once it is gone.
func TestTesterAppCleansUpAfterSIGKILL(t *testing.T) {
	temporary := t.TempDir()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(clitest.Context(t), self, "tester", "app", "--hosts", "1", "--faults", "none", "--duration", "1h",
		"sh", "-c", "touch file; echo started; exec sleep 3600")
	cmd.Env = append(os.Environ(), clitest.AsProgram+"=yes", "TMPDIR="+temporary, "XDG_CACHE_HOME="+t.TempDir())
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	var stderr strings.Builder
	cmd.Stderr = &stderr
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	started := false
	for lines := bufio.NewScanner(stdout); !started && lines.Scan(); {
		started = strings.HasSuffix(lines.Text(), "| started")
	}
	_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
	_ = cmd.Wait()
	switch {
	case strings.Contains(stderr.String(), apptest.ErrUnsupported.Error()):
		t.Skip(&stderr)
	case !started:
		t.Fatalf("the program has not started: %s", &stderr)
	}
	late := time.Now().Add(clitest.Timeout)
	for range time.Tick(10 * time.Millisecond) {
		left, err := os.ReadDir(temporary)
		if err != nil || time.Now().After(late) {
			t.Fatalf("left behind: %v, %v", left, err)
		}
		if len(left) == 0 {
			return
		}
	}
}
