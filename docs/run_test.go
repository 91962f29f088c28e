package docs

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// program builds the first program of a page and returns a command that runs it on
// loopback, in an empty folder.
func program(t *testing.T, page string) *exec.Cmd {
	t.Helper()
	dir := t.TempDir()
	for _, b := range blocksOf(t, page) {
		if b.language != "go" || !strings.HasPrefix(b.text, "package main") {
			continue
		}
		file, binary := filepath.Join(dir, "main.go"), filepath.Join(dir, "main.exe")
		if err := os.WriteFile(file, []byte(b.text), 0o600); err != nil {
			t.Fatal(err)
		}
		build := exec.Command(goTool(t), "build", "-o", binary, file)
		build.Dir = repository
		if out, err := build.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		cmd := exec.CommandContext(t.Context(), binary)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "ZYRE_INTERFACE=lo")
		return cmd
	}
	t.Fatalf("%s has no program", page)
	return nil
}

// zyre runs the command zyre on loopback.
func zyre(t *testing.T, dir string, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), filepath.Join(zyreFolder(t), "zyre"), args...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "ZYRE_INTERFACE=lo")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("zyre %v: %v\n%s", args, err, out)
	}
}

// TestReadmeProgramRuns shouts to the program of the README, which must print the shout. Both
// use the standard port, where other nodes may be, so the sender has a unique name.
func TestReadmeProgramRuns(t *testing.T) {
	t.Parallel()
	cmd := program(t, "README.md")
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	name := fmt.Sprint("reader-", os.Getpid())
	printed := make(chan bool, 1)
	go func() {
		lines := bufio.NewScanner(out)
		for lines.Scan() && lines.Text() != "SHOUT "+name+" CHAT" {
		}
		printed <- lines.Text() != ""
	}()
	for range 20 { // the first shout may end before both nodes have met
		zyre(t, "", "shout", "CHAT", "hello", "--name", name, "--wait", "1m")
		if len(printed) > 0 {
			break
		}
	}
	_ = cmd.Process.Kill()
	if !<-printed {
		t.Error("the program did not print the shout")
	}
	_ = cmd.Wait()
}

// TestSecurityProgramRuns runs the program that decides which nodes may join.
func TestSecurityProgramRuns(t *testing.T) {
	cmd := program(t, "docs/security.md")
	zyre(t, cmd.Dir, "keygen", "alice")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
