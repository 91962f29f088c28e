package ui

import (
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestPlainScreenReadsLines(t *testing.T) {
	long := strings.Repeat("x", 10_000)
	s, err := OpenScreen(strings.NewReader("one\r\n\n"+long+"\nlast"), io.Discard, io.Discard, false)
	check.NoError(t, err)
	defer s.Close()
	for _, want := range []string{"one", "", long, "last"} {
		if got := s.ReadLine(); got != (Input{Line: want}) {
			t.Fatalf("got %.20q, %v; want %.20q", got.Line, got.Err, want)
		}
	}
	if err := s.ReadLine().Err; !errors.Is(err, io.EOF) {
		t.Errorf("after the last line: %v, want io.EOF", err)
	}
}

func TestPlainScreenLimitsLineLength(t *testing.T) {
	endless := io.LimitReader(zeroes{}, 8*console.MaxLine)
	s, err := OpenScreen(endless, io.Discard, io.Discard, false)
	check.NoError(t, err)
	defer s.Close()
	if in := s.ReadLine(); in.Err == nil {
		t.Errorf("a line of %d bytes was read", len(in.Line))
	}
}

type zeroes struct{}

func (zeroes) Read(b []byte) (int, error) {
	clear(b)
	return len(b), nil
}

func TestPlainScreenHasNoColors(t *testing.T) {
	var out bytes.Buffer
	s, err := OpenScreen(strings.NewReader(""), &out, io.Discard, false)
	check.NoError(t, err)
	defer s.Close()
	s.Prompt("> ")
	s.(lineScreen).print(s.Palette().Alarm("careful"))
	check.Equal(t, "output", out.String(), "careful\n")
	check.Equal(t, "with colors", (console.Palette{On: true}).Alarm("careful"), "\x1b[33mcareful\x1b[0m")
}
