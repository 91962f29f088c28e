package meshcmd

import (
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

// complete returns the shell's completions for the last of args.
func complete(t *testing.T, args ...string) []string {
	t.Helper()
	code, stdout, _ := clitest.Execute(t, "", append([]string{"__complete"}, args...)...)
	lines := strings.Split(strings.TrimSpace(stdout), "\n")
	if code != cli.ExitOK || lines[len(lines)-1] != ":4" { // 4: don't complete file names
		t.Fatalf("%q: exit code %d, stdout %q", args, code, stdout)
	}
	return lines[:len(lines)-1]
}

// awaitCompletion repeats the completion, as a busy machine may be too slow for the first one.
func awaitCompletion(t *testing.T, want []string, args ...string) {
	t.Helper()
	var got []string
	for range 50 {
		if got = complete(t, args...); slices.Equal(got, want) {
			return
		}
	}
	t.Errorf("%q: got %q, want %q", args, got, want)
}

func TestCompletionFromTheMesh(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	_, id := clitest.StartListen(t, port, "$(reboot)", "--group", "CHAT", "--group", "`x`")
	clitest.StartListen(t, port, "bob", "--group", "CHAT", "--group", "COOKS")
	mesh := func(command string, begun string) []string {
		return append(clitest.OnLoopback(port, command), begun)
	}
	want := []string{id, "bob"}
	slices.Sort(want)
	awaitCompletion(t, want, mesh("whisper", "")...)
	awaitCompletion(t, []string{"bob"}, mesh("whisper", "b")...)
	awaitCompletion(t, []string{"CHAT", "COOKS"}, mesh("shout", "C")...)
	awaitCompletion(t, []string{"COOKS"}, append(clitest.OnLoopback(port, "listen"), "--group", "CO")...)
	awaitCompletion(t, []string{"CHAT"}, append(clitest.OnLoopback(port, "listen"), "--group=CH")...)
	for _, c := range []struct{ flag, want string }{{"--interface", "lo"}, {"--log-level", "debug"}} {
		if got := complete(t, "listen", c.flag, ""); !slices.Contains(got, c.want) {
			t.Errorf("for %s, it offers %q", c.flag, got)
		}
	}
	for _, flag := range []string{"--name", "--interval", "--cluster"} {
		if got := complete(t, "listen", flag, ""); len(got) > 0 {
			t.Errorf("for %s, it offers %q", flag, got)
		}
	}
	if got := complete(t, append(clitest.OnLoopback(port, "whisper"), "bob", "")...); len(got) > 0 {
		t.Errorf("for the text, it offers %q", got)
	}
	if got := complete(t, "ping", "--name", "x", ""); len(got) > 0 {
		t.Errorf("after a flag, it offers %q", got)
	}
	if got := complete(t, "peers", ""); len(got) > 0 {
		t.Errorf("for a command without arguments, it offers %q", got)
	}
	if got := complete(t, "whisper", "--port", "0", ""); len(got) > 0 {
		t.Errorf("with a wrong flag, it offers %q", got)
	}
}
