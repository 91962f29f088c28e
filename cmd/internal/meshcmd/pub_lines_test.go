package meshcmd

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/fanout"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// linesOf returns the lines that are published for an input. The line "huge" counts as too large, and "signal"
// is followed by a signal.
func linesOf(t *testing.T, input io.Reader) (lines []string, stderr string, err error) {
	ctx, signal := context.WithCancel(t.Context())
	defer signal()
	var warnings strings.Builder
	var kept [][]byte
	p := publisher{stdin: input, stderr: &warnings}
	count, err := p.eachLine(ctx, func(line []byte) error {
		switch string(line) {
		case "huge":
			return zyre.ErrTooLarge
		case "closed":
			return zyre.ErrClosed
		case "signal":
			signal()
		}
		kept = append(kept, line)
		return nil
	})
	for _, line := range kept {
		lines = append(lines, string(line))
	}
	if count != len(lines) {
		t.Errorf("counted %d of %d lines", count, len(lines))
	}
	return lines, warnings.String(), err
}

func TestWhatALineIs(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("x", inputBufferSize-1)
	for input, want := range map[string][]string{
		"":                                 nil,
		"\n":                               {""},
		"a":                                {"a"},
		"a\n\n \r\n\r\nb":                  {"a", "", " ", "", "b"},
		"a\rb\r\r\nc\r":                    {"a\rb\r", "c\r"},
		"\xff\x00\n\xff\xfe\n":             {"\xff\x00", "\xff\xfe"},
		"\ufeffa\n\ufeffb\n":               {"a", "\ufeffb"},
		"\xff\xfea\x00\r\x00\n\x00b\x00":   {"a", "b"},
		long + "\r\n" + long + long + "\n": {long, long + long},
	} {
		if got, _, err := linesOf(t, strings.NewReader(input)); err != nil || !slices.Equal(got, want) {
			t.Errorf("%.40q: got %.40q: %v", input, got, err)
		}
	}
}

func TestLinesThatAreNotPublishedCauseAnError(t *testing.T) {
	t.Parallel()
	broken := io.MultiReader(strings.NewReader("one\ntw"), iotest.ErrReader(errors.New("bad disk")))
	for _, c := range []struct {
		input               io.Reader
		lines, warning, err string
	}{
		{strings.NewReader("a\nhuge\nb\n"), "a b", "skipping line 2,", "could not deliver 1 message"},
		{strings.NewReader("a\nclosed\nb\n"), "a", "", "closed"},
		{strings.NewReader("signal\nread\npar"), "signal read", "", "middle of line 3"},
		{broken, "one", "", "after 1 line: bad disk"},
	} {
		lines, stderr, err := linesOf(t, c.input)
		if strings.Join(lines, " ") != c.lines || !strings.Contains(stderr, c.warning) || err == nil || !strings.Contains(err.Error(), c.err) {
			t.Errorf("want %q and the error %q, got %q: %v: %s", c.lines, c.err, lines, err, stderr)
		}
	}
}

func TestALongLineIsNotStoredWhole(t *testing.T) {
	t.Parallel()
	input := bufio.NewReader(strings.NewReader(strings.Repeat("x", 10_000) + "\nnext\n"))
	for _, want := range [][]byte{bytes.Repeat([]byte("x"), 5000), []byte("next")} {
		if line, err := readLine(input, 5000); err != nil || !bytes.Equal(line, want) {
			t.Errorf("got %d bytes, want %d: %v", len(line), len(want), err)
		}
	}
}

func TestASignalDoesNotDiscardLinesThatWereRead(t *testing.T) {
	node := zyretest.Start(t, zyre.Config{})
	ctx, signal := context.WithCancel(t.Context())
	defer signal()
	// The first line causes a warning, because it has no subscriber.
	p := publisher{topic: "t", stdin: strings.NewReader("a\nb\nc\n"), stderr: &hookedOutput{onFirst: signal}}
	err := p.publishLines(ctx, node, fanout.New(node, io.Discard), console.NewPrinter(io.Discard, false))
	if published := node.Stats().Topics.Published; published != 3 {
		t.Errorf("published %d of 3 lines: %v", published, err)
	}
}

// startLines runs "pub t --lines", and returns a function that writes to its input.
func startLines(t *testing.T, port string, flags ...string) (pub *clitest.Command, write func(string), input io.Closer) {
	r, w := io.Pipe()
	t.Cleanup(func() { w.Close() })
	args := append([]string{"pub", "t", "--lines", "--wait", "1m"}, flags...)
	return clitest.Start(t, r, clitest.OnLoopback(port, args...)...), func(s string) { io.WriteString(w, s) }, w
}

func TestEachLineArrivesBeforeTheNextIsWritten(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	sub := clitest.Start(t, nil, clitest.OnLoopback(port, "sub", "t")...)
	pub, write, _ := startLines(t, port, "--json")
	for _, line := range []string{"1", "", "two"} {
		write(line + "\n")
		sub.Want(` t "` + line + "\"\n")
	}
	if code := pub.Interrupt(); code != 0 {
		t.Errorf("a publisher that is interrupted while it waits for input exits with %d", code)
	}
	pub.Want(`{"type":"SENT","topic":"t","lines":3}`)
	if code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "pub", "t", "-", "--lines", "--wait", "1m")...); code != 0 {
		t.Errorf("for an empty input, the exit code is %d: %s", code, stderr)
	}
}

func TestPubStayRetainsTheLatestLine(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	pub, write, input := startLines(t, port, "--stay", "--json")
	write("old\nnew\n")
	input.Close()
	pub.Want(`{"type":"SENT","topic":"t","retained":true,"lines":2}`)
	code, stdout, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "sub", "t", "--json", "--count", "1")...)
	if code != 0 || !strings.Contains(stdout, `"text":"new","retained":true}`) {
		t.Errorf("exit code %d: %s%s", code, stdout, stderr)
	}
	if code := pub.Interrupt(); code != 0 {
		t.Errorf("an interrupted publisher exits with %d", code)
	}
}
