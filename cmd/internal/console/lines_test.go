package console

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
)

func TestLinesAcceptsCommonEncodings(t *testing.T) {
	for name, text := range map[string]string{
		"clean":       "a b\né\n",
		"no last end": "a b\né",
		"CRLF":        "a b\r\n\r\né\r\n",
		"CR":          "a b\ré\r",
		"blank lines": "\n \t\na b\n\né\n\n",
		"UTF-8 mark":  "\ufeffa b\né\n",
		"UTF-16":      "\xff\xfea\x00 \x00b\x00\r\x00\n\x00\xe9\x00",
	} {
		var got []string
		err := EachLine(strings.NewReader(text), 3, func(line []byte, isWhole bool) bool {
			got = append(got, string(line))
			return isWhole
		})
		if err != nil || !slices.Equal(got, []string{"a b", "é"}) {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
}

func TestLinesDoNotDependOnReadBoundaries(t *testing.T) {
	text := "one\r\ufeff\ufefftwo\n" + strings.Repeat("x", 10_000) + "\r\na\ufeff\nfour"
	want := []string{"one true", "two true", "xxxxx false", "a\ufeff true", "four true"}
	for name, r := range map[string]io.Reader{
		"one read":         strings.NewReader(text),
		"a byte at a time": iotest.OneByteReader(strings.NewReader(text)),
		"data with EOF":    iotest.DataErrReader(strings.NewReader(text)),
	} {
		var got []string
		err := EachLine(r, 4, func(line []byte, isWhole bool) bool {
			got = append(got, fmt.Sprintf("%s %t", line, isWhole))
			return true
		})
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
}

func TestIndexLineEnd(t *testing.T) {
	for _, length := range []int{0, 1023, 1024, 1025, 3000} {
		for _, rest := range []string{"", "\n", "\r", "\nx\r", "\rx\n"} {
			text := strings.Repeat("x", length) + rest
			if got, want := indexLineEnd([]byte(text)), strings.IndexAny(text, "\r\n"); got != want {
				t.Errorf("%q after %d bytes: got %d, want %d", rest, length, got, want)
			}
		}
	}
}

func TestALineIsPassedOnBeforeMoreIsRead(t *testing.T) {
	for text, want := range map[string]string{
		"a\n": "a", "a\r": "a", "\xff\n": "\xff", "\xef\n": "\xef", "ab\n": "ab", "\ufeffa\n": "a", "\xff\xfea\x00\n\x00": "a",
	} {
		rest := strings.NewReader("next\n")
		got := ""
		err := EachLine(io.MultiReader(iotest.OneByteReader(strings.NewReader(text)), rest), 9, func(line []byte, _ bool) bool {
			got = string(line)
			return false
		})
		if err != nil || got != want || rest.Len() < int(rest.Size()) {
			t.Errorf("%q: got %q and %v, with %d bytes unread", text, got, err, rest.Len())
		}
	}
}

func TestLinesAtTheirLimit(t *testing.T) {
	var got []string
	err := EachLine(strings.NewReader("abc\nabcd\nabcdef\nstop\nunread\n"), 3, func(line []byte, isWhole bool) bool {
		got = append(got, fmt.Sprint(string(line), " ", isWhole))
		return string(line) != "stop"
	})
	if want := []string{"abc true", "abcd false", "abcd false", "stop false"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v", got, err)
	}
	if err := EachLine(iotest.ErrReader(io.ErrClosedPipe), 3, nil); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("a failing reader: %v", err)
	}
}
