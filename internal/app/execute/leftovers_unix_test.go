//go:build unix

package execute

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"testing"
)

func TestRunWaitsForLeftoversAndWarnsAboutThem(t *testing.T) {
	s := newSupervisor(t)
	var warnings []string
	c := Command{Warn: func(text string) { warnings = append(warnings, text) }}
	r := startScript(t.Context(), t, s, c, `trap '' TERM; sleep 600 & echo $!`)
	pid, _ := strconv.Atoi(r.line())
	if err := <-r.result; err != nil || syscall.Kill(pid, 0) == nil || !slices.Equal(warnings, []string{leftoversWarning, killedWarning}) {
		t.Errorf("Run returned %v, or the leftover is alive; warnings: %q", err, warnings)
	}
}

func TestADaemonMayKeepWritingToItsOutput(t *testing.T) {
	needLinux(t)
	s := newSupervisor(t)
	dir := t.TempDir()
	script := `cd "$0"; mkfifo go done
		setsid sh -c 'read line < go; head -c 1000000 /dev/zero; echo $? > done' &`
	if _, _, err := run(s, "", "sh", "-c", script, dir); err != nil {
		t.Fatal(err)
	}
	os.WriteFile(filepath.Join(dir, "go"), []byte("\n"), 0)
	if code, err := os.ReadFile(filepath.Join(dir, "done")); string(code) != "0\n" {
		t.Errorf("writing ended with %q, %v", code, err)
	}
}
