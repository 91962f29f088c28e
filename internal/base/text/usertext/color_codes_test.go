package usertext

import "testing"

func TestEscapeSequencesAreRemoved(t *testing.T) {
	for text, want := range map[string]string{
		"[31m is text":                                 "[31m is text",
		"\x1b[31mFATAL\x1b[0m disk":                    "FATAL disk",
		"\x1b[38;2;255;0;0mr\x1b[38:5:9med\x1b[m":      "red",
		"con\x1b[01;31m\x1b[Knect\x1b[m\x1b[Ked":       "connected", // grep --color
		"\x1b[1mbold\x1b(B\x1b[m":                      "bold",      // tput sgr0
		"\x1b[?25l\x1b7é\x1b8":                         "é",
		"\x1b]8;;http://a/b\x1b\\link\x1b]8;;\x1b\\ x": "link x",
		"\x1b]0;title\adone":                           "done",
		"\x1b]no terminator":                           "no terminator",
		"cut \x1b[3":                                   "cut ",
		"cut \x1b":                                     "cut ",
		"\x1b\x1b[1m\x1bé\n":                           "é\n",
	} {
		if got := WithoutEscapes(text); got != want {
			t.Errorf("%q is shown as %q, want %q", text, got, want)
		}
	}
}
