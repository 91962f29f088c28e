//go:build long

package docs

import (
	"bufio"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// program builds the first program of a page and returns a command that runs it on
// loopback, in an empty directory.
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
		build := exec.Command(goTool(t), "build", quickLink, "-o", binary, file)
		build.Dir = repository
		if out, err := build.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		cmd := exec.CommandContext(t.Context(), binary)
		cmd.Dir = dir
		return cmd
	}
	t.Fatalf("%s has no program", page)
	return nil
}

// zyre runs the command zyre on loopback.
func zyre(t *testing.T, dir string, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), filepath.Join(zyreDir(t), "zyre"), args...)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("zyre %v: %v\n%s", args, err, out)
	}
}

// TestReadmeProgramRuns starts the program of the README twice, as the page says. Each copy must
// print a shout and a whisper, which shows that the program both sends and receives. Other nodes may be on the
// standard port, so the test waits for the text of this program.
func TestReadmeProgramRuns(t *testing.T) {
	t.Parallel()
	built := program(t, "README.md")
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	var outputs []io.Reader
	for range 2 {
		cmd := exec.CommandContext(ctx, built.Path)
		cmd.Dir = built.Dir
		out, err := cmd.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = cmd.Wait() }) // cancel has killed it
		outputs = append(outputs, out)
	}
	greeting := regexp.MustCompile(`^(SHOUT) .*hello|^(WHISPER) .*welcome`)
	for i, out := range outputs {
		kinds := map[string]bool{}
		for lines := bufio.NewScanner(out); len(kinds) < 2 && lines.Scan(); {
			if m := greeting.FindStringSubmatch(lines.Text()); m != nil {
				kinds[m[1]+m[2]] = true
			}
		}
		if len(kinds) < 2 {
			t.Errorf("copy %d of the program printed %v, want a shout and a whisper", i+1, kinds)
		}
	}
}

// TestChatProgramRuns sends a public and a private line with the program of the guide to messages.
func TestChatProgramRuns(t *testing.T) {
	t.Parallel()
	built := program(t, "docs/guide/messages.md")
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	suffix := rand.Text() // Other nodes may be on the standard port.
	start := func(name string) (io.Writer, *bufio.Scanner) {
		cmd := exec.CommandContext(ctx, built.Path, name+suffix)
		in, out := check.Must(cmd.StdinPipe()), check.Must(cmd.StdoutPipe())
		check.NoError(t, cmd.Start())
		t.Cleanup(func() { _ = cmd.Wait() }) // cancel has killed it
		return in, bufio.NewScanner(out)
	}
	await := func(lines *bufio.Scanner, want string) {
		for lines.Scan() {
			if lines.Text() == want {
				return
			}
		}
		t.Fatalf("the program has not printed %s", want)
	}
	toAnn, fromAnn := start("ann")
	_, fromBob := start("bob")
	await(fromAnn, `ENTER "bob`+suffix+`"`)
	fmt.Fprintf(toAnn, "hello, all\n@bob%s hello, you\n", suffix)
	await(fromBob, `SHOUT "ann`+suffix+`": ["hello, all"]`)
	await(fromBob, `WHISPER "ann`+suffix+`": ["hello, you"]`)
}

// TestSecurityProgramRuns runs the program that decides which nodes may join.
func TestSecurityProgramRuns(t *testing.T) {
	long.Only(t)
	t.Parallel()
	cmd := program(t, "docs/guide/security.md")
	zyre(t, cmd.Dir, "keygen", "alice")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
