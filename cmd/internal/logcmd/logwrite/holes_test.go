package logwrite

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestHolesBecomeLineBreaks(t *testing.T) {
	zeros := func(n int) string { return strings.Repeat("\x00", n) }
	for input, want := range map[string]string{
		zeros(100_000) + "first\n":                      "\nfirst\n",
		"torn" + zeros(minHoleInLine) + "next":          "torn\nnext",
		"a" + zeros(minHoleInLine-1) + "b\x00":          "a" + zeros(minHoleInLine-1) + "b\x00",
		"a\n" + zeros(minHole) + "b\r" + zeros(minHole): "a\n\nb\r\n",
		"a\n" + zeros(minHole-1) + "b":                  "a\n" + zeros(minHole-1) + "b",
		"last\n" + zeros(4096):                          "last\n\n",
		"\xff\xfe\n\x00" + zeros(64) + "b\x00":          "\n\nb",
	} {
		for _, r := range []io.Reader{strings.NewReader(input), iotest.OneByteReader(strings.NewReader(input))} {
			check.Equal(t, "text", string(check.Must(io.ReadAll(withoutHoles(r)))), want)
		}
	}
	text, err := io.ReadAll(withoutHoles(io.MultiReader(strings.NewReader("line\n\x00"), iotest.ErrReader(io.ErrNoProgress))))
	if string(text) != "line\n\x00" || !errors.Is(err, io.ErrNoProgress) {
		t.Errorf("got %q, %v", text, err)
	}
}
