package access

import (
	"strings"
	"testing"
)

func TestCheckWord(t *testing.T) {
	for _, word := range []string{"a", "a-b_c", ".a", "Jos\u00e9", strings.Repeat("x", 64)} {
		if err := CheckWord(word); err != nil {
			t.Errorf("%q: %v", word, err)
		}
	}
	for want, words := range map[string][]string{
		"empty":              {""},
		"65 bytes":           {strings.Repeat("x", 65)},
		"UTF-8":              {"a\xff"},
		"invisible":          {"a b", "a\u2800", "a\x01", "a\u200b", "a\u3164", "a\ufe0f"},
		"reserved for rules": {"a/", `a\`, "a*", "a,", "a{", "a}", "a#", "a\uff0a"},
		"hyphen":             {"-a", ".", ".."},
	} {
		for _, word := range words {
			if err := CheckWord(word); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%q: got %v, want %q", word, err, want)
			}
		}
	}
}
