//go:build long

package testercmd

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/testercmd/apptest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// killTesterApp starts a long test, and kills it when its program has started.
func killTesterApp(t *testing.T, temporary string, flags ...string) {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	args := slices.Concat([]string{"tester", "app", "--hosts", "1", "--faults", "none", "--duration", "1h"}, flags,
		[]string{"sh", "-c", "touch file; echo started; exec sleep 3600"})
	cmd := exec.CommandContext(clitest.Context(t), self, args...)
	cmd.Env = append(os.Environ(), clitest.AsProgram+"=yes", "TMPDIR="+temporary)
	cmd.Env = append(cmd.Env, hosttest.HomeEnv(t.TempDir())...)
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
}

// awaitNone waits until list returns nothing.
func awaitNone(t *testing.T, list func() []string) {
	t.Helper()
	late := time.Now().Add(clitest.Timeout)
	for range time.Tick(10 * time.Millisecond) {
		left := list()
		if len(left) == 0 {
			return
		}
		if time.Now().After(late) {
			t.Fatalf("left behind: %v", left)
		}
	}
}

// loopDevices returns the loop devices whose files are in dir. A mount would keep its device.
func loopDevices(dir string) []string {
	devices, _ := filepath.Glob("/sys/block/loop*/loop/backing_file")
	return slices.DeleteFunc(devices, func(path string) bool {
		file, _ := os.ReadFile(path)
		return !strings.HasPrefix(string(file), dir)
	})
}

// The directory is removed last, so no process remains once it is gone.
func TestTesterAppCleansUpAfterSIGKILL(t *testing.T) {
	for _, faults := range []string{"none", "power"} {
		t.Run(faults, func(t *testing.T) {
			temporary := t.TempDir()
			killTesterApp(t, temporary, "--inject", faults)
			awaitNone(t, func() []string {
				files, _ := filepath.Glob(filepath.Join(temporary, "*"))
				return append(files, loopDevices(temporary)...)
			})
		})
	}
}

func TestTesterAppKeepsTheFilesOfItsDisksAfterSIGKILL(t *testing.T) {
	dir := t.TempDir()
	killTesterApp(t, t.TempDir(), "--inject", "power", "--dir", dir)
	awaitNone(t, func() []string { return loopDevices(dir) })
	clitest.WantFile(t, filepath.Join(dir, "host-1", "file"), "")
}
