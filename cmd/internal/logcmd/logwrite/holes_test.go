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
		zeros(100_000) + "first\n":            "\nfirst\n",
		"torn" + zeros(minHole) + "next":      "torn\nnext",
		"a" + zeros(minHole-1) + "b\x00":      "a" + zeros(minHole-1) + "b\x00",
		"last\n" + zeros(4096):                "last\n\n",
		"\xff\xfea\x00" + zeros(64) + "b\x00": "a\nb",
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
