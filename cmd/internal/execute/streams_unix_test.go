//go:build unix

package execute

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func run(s *Supervisor, input string, args ...string) (output, lastLine string, err error) {
	var out strings.Builder
	last := &LastLine{W: io.Discard}
	err = s.Run(context.Background(), &Command{
		Args: args, Env: []string{"WHAT=\xff"}, Stdin: strings.NewReader(input), Stdout: &out, Stderr: last,
	})
	return out.String(), last.String(), err
}

func TestBytesPassUnchanged(t *testing.T) {
	s := NewSupervisor()
	defer s.Close()
	input := strings.Repeat("\x00\xfe\n", 200_000)
	for script, want := range map[string]string{
		`cat; printf %s "$WHAT$0"`:            input + "\xff\xfd",
		`echo unread`:                         "unread\n",
		`exec 3>&1; echo piped | cat >&3 & :`: "piped\n",
	} {
		if got, _, err := run(s, input, "sh", "-c", script, "\xfd"); got != want || err != nil {
			t.Errorf("%s: %d bytes, want %d: %v", script, len(got), len(want), err)
		}
	}
}

func TestFailuresAreNamed(t *testing.T) {
	s := NewSupervisor()
	defer s.Close()
	_, line, err := run(s, "", "sh", "-c", `echo first >&2; echo disk full >&2; echo >&2; exit 7`)
	if failed, ok := errors.AsType[*FailedError](err); !ok || failed.Code != 7 || line != "disk full" {
		t.Errorf("a command that fails: %q, %v", line, err)
	}
	_, _, err = run(s, "", "sh", "-c", `kill -9 $$`)
	if err == nil || !strings.Contains(err.Error(), "137 (SIGKILL)") {
		t.Errorf("a command that is killed: %v", err)
	}
	for want, text := range map[string]string{"needs a first line": "echo hello\n", "Windows line endings": "#!/bin/sh\r\n"} {
		path := filepath.Join(t.TempDir(), "script")
		if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
		if _, _, err := run(s, "", path); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestCheck(t *testing.T) {
	if err := Check([]string{"no-such-command"}); err == nil || !strings.Contains(err.Error(), "no-such-command") {
		t.Error(err)
	}
	if Check(nil) == nil || Check([]string{"sh"}) != nil {
		t.Error("no command is taken, or sh is not")
	}
}
