package logwrite_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/logcmd"
	"github.com/zyremesh/go-zyre/zrelog"
)

func TestMain(m *testing.M) { clitest.Main(m, clitest.Root(logcmd.New)) }

func TestLinesReachTheCollector(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	tail := clitest.Start(t, nil, clitest.OnLoopback(port, "log", "tail")...)
	tail.Want("collects at") // "log tail" omits lines from before its start.
	write := func(stdin string, args ...string) {
		t.Helper()
		args = clitest.OnLoopback(port, append([]string{"log", "write", "--wait", "1m", "--require-store=false"}, args...)...)
		if code, _, stderr := clitest.Execute(t, stdin, args...); code != cli.ExitOK {
			t.Fatalf("exit code %d: %s", code, stderr)
		}
	}
	write("", "--level", "error", "--attr", "bar=7", "too", "high")
	tail.Want("too high bar=7")
	write("unread", "--level", "debug", "-", "is text here")
	tail.Want("- is text here")

	const count = zrelog.DefaultRecords + 1000 // more than a reporter keeps
	var lines strings.Builder
	for i := range count {
		fmt.Fprintf(&lines, "line-%d.\r\n", i)
	}
	write(lines.String()+"not UTF-8: \xff, last", "-")
	tail.Want(", last")
	if got := strings.Count(tail.Stdout.String(), "line-"); got != count {
		t.Errorf("%d of %d lines have arrived", got, count)
	}
}

func TestWriteFailsIfOnlyATailGetsTheLines(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	tail := clitest.Start(t, nil, clitest.OnLoopback(port, "log", "tail")...)
	tail.Want("collects at")
	input := strings.Repeat(strings.Repeat("x", 20_000)+"\n", 250) + "last\n" // more than the buffer
	code, _, stderr := clitest.Execute(t, input, clitest.OnLoopback(port, "log", "write", "--wait", "1m", "-")...)
	if code != cli.ExitFailure || !strings.Contains(stderr, "--require-store=false") || strings.Contains(stderr, "not sent") {
		t.Errorf("exit code %d, %q", code, stderr)
	}
	tail.Want("last")
	code, _, stderr = clitest.Execute(t, "", clitest.OnLoopback(port, "log", "write", "--wait", "100ms", "text")...)
	if code != cli.ExitFailure || !strings.Contains(stderr, "zyre log collect") {
		t.Errorf("TEXT: exit code %d, %q", code, stderr)
	}
}

func TestWriteFailsWithoutACollector(t *testing.T) {
	t.Parallel()
	for args, want := range map[string]string{
		"hello --wait 0s":      "no collector was found",
		"- --wait 0s":          "no collector was found",
		"hello --level 9":      "expected error, warning, info or debug",
		"hello --attr x":       "expected key=value",
		"hello --attr =x":      "expected key=value",
		"hello --wait=-1ns":    "must not be negative",
		"- --original-time":    "needs --parse",
		"hello --report=false": "cannot be used here",
	} {
		code, _, stderr := clitest.Execute(t, "hello", clitest.OnLoopback(clitest.Port(t), strings.Fields("log write "+args)...)...)
		if code == cli.ExitOK || !strings.Contains(stderr, want) {
			t.Errorf("%s: exit code %d, %q", args, code, stderr)
		}
	}
}
