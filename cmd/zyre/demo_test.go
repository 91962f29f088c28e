package main

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

func TestDemoRunsToCompletion(t *testing.T) {
	t.Setenv(clitest.AsProgram, "yes")
	code, stdout, stderr := clitest.Execute(t, "", "demo", "--pace", "0s")
	if code != cli.ExitOK || stderr != "" {
		t.Fatalf("exit code %d, stderr %q, stdout\n%s", code, stderr, stdout)
	}
	for _, s := range []string{
		"ENTER: alice and bob connected ", "ENTER: carol connected to both ",
		"bob received home/kitchen/temperature = 21.5 from alice ", `upper("hello") returned "HELLO" `,
		`GET http://alice/ returned 200 OK, "hello, bob"`,
		"dave reconnected and resumed the session", "bob received 10000 of 10000, each once and in order",
		"JOIN: alice saw bob join TEA", `SHOUT: bob and carol received "Is the tea ready?"`,
		`WHISPER: alice received "In two minutes." from bob`,
		"EXIT: bob detected the crash after ", `reason "refused"`, "Next steps",
	} {
		if !strings.Contains(stdout, s) {
			t.Errorf("the output does not contain %q", s)
		}
	}
	const twoScreens = 2 * 24
	if lines := strings.Count(stdout, "\n"); lines >= twoScreens { // The prompt needs a line too.
		t.Errorf("%d lines do not fit on two screens", lines)
	}
	for line := range strings.Lines(stdout) {
		if n := utf8.RuneCountInString(strings.TrimSuffix(line, "\n")); n > console.PageWidth {
			t.Errorf("a line of %d columns: %s", n, line)
		}
		if strings.Contains(line, "\x1b") {
			t.Errorf("colors without a terminal: %q", line)
		}
	}
}

func TestDemoWithoutAChildFails(t *testing.T) {
	t.Setenv(clitest.AsProgram, clitest.Mute)
	ctx := clitest.Context(t)
	stdout, stderr := clitest.NewOutput(), clitest.NewOutput()
	code := clitest.Run(ctx, []string{"demo", "--pace", "0s"}, nil, stdout, stderr)
	if code != cli.ExitFailure || !strings.Contains(stderr.String(), "exited immediately after starting") {
		t.Errorf("exit code %d, stderr %q; want %d and the step that failed", code, stderr, cli.ExitFailure)
	}
}

func TestWrapped(t *testing.T) {
	for _, tt := range []struct {
		in   string
		want string
	}{
		{"", ""},
		{"one two three", "one two|three"},
		{"sieben zwölf", "sieben|zwölf"},
		{"aVeryLongWordIndeed and", "aVeryLongWordIndeed|and"},
		{"a  b\nc", "a b c"},
	} {
		if got := strings.Join(console.Wrap(tt.in, 8), "|"); got != tt.want {
			t.Errorf("%q is wrapped to %q, want %q", tt.in, got, tt.want)
		}
	}
}
