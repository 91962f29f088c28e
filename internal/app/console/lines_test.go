package console

import (
	"slices"
	"strings"
	"testing"
)

func TestLinesAsPeopleSaveThem(t *testing.T) {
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
		err := Lines(strings.NewReader(text), 3, func(line []byte, isWhole bool) bool {
			got = append(got, string(line))
			return isWhole
		})
		if err != nil || !slices.Equal(got, []string{"a b", "é"}) {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
}
