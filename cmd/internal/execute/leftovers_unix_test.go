//go:build unix

package execute

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestRunWaitsForLeftoversAndWarnsAboutThem(t *testing.T) {
	long.Only(t)
	s := newSupervisor(t)
	var warnings []string
	c := Command{Warn: func(text string) { warnings = append(warnings, text) }}
	r := startScript(t.Context(), t, s, c, `trap '' TERM; sleep 600 & echo $!`)
	pid, _ := strconv.Atoi(r.line())
	if err := <-r.result; err != nil || isLeft(pid) || !slices.Equal(warnings, []string{leftoversWarning, killedWarning}) {
		t.Errorf("Run returned %v, or the leftover is alive; warnings: %q", err, warnings)
	}
}

func TestADaemonMayKeepWritingToItsOutput(t *testing.T) {
	long.Only(t)
	needLinux(t)
	s := newSupervisor(t)
	dir := t.TempDir()
	// Each write exceeds the capacity of a pipe. Without a reader, it ends with timeout's exit code, 124.
	script := `cd "$0"; mkfifo go done
		setsid sh -c 'read line < go
			timeout 60 head -c 1000000 /dev/zero; stdout=$?
			timeout 60 head -c 1000000 /dev/zero >&2; echo $stdout $? > done' &`
	if _, _, err := run(s, "", "sh", "-c", script, dir); err != nil {
		t.Fatal(err)
	}
	os.WriteFile(filepath.Join(dir, "go"), []byte("\n"), 0)
	if codes, err := os.ReadFile(filepath.Join(dir, "done")); string(codes) != "0 0\n" {
		t.Errorf("writing to stdout and stderr ended with exit codes %q, %v; want 0 for both", codes, err)
	}
}
