package main

import (
	"strings"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
)

// lookupCharset implements junit.Charsets. It is here so that zyre-device does not link the tables.
func lookupCharset(name string) encoding.Encoding {
	switch name {
	case "cp932": // Neither index has the names that Python and Java use for these Windows code pages.
		name = "shift_jis"
	case "cp949", "ms949":
		name = "euc-kr"
	case "cp950", "ms950":
		name = "big5"
	case "cp936", "ms936":
		name = "gbk"
	case "macroman", "mac-roman", "mac_roman", "x-macroman":
		name = "macintosh"
	}
	for _, spelling := range []string{name, strings.ReplaceAll(name, "_", "-")} {
		// Browsers decode some encodings as a single replacement character.
		if charset, err := htmlindex.Get(spelling); err == nil && charset != encoding.Replacement {
			return charset
		}
	}
	charset, _ := ianaindex.IANA.Encoding(name) // It is nil after an error.
	return charset
}
