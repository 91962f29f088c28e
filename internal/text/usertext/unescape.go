package usertext

import (
	"strconv"
	"strings"
	"unicode/utf8"
)

// Unescaped replaces the escape sequences of a quoted string with their characters.
func Unescaped(text string) string {
	var plain []byte
	for {
		i := strings.IndexByte(text, '\\')
		if i < 0 {
			return string(append(plain, text...))
		}
		plain = append(plain, text[:i]...)
		r, _, rest, err := strconv.UnquoteChar(text[i:], '"')
		if err != nil {
			r = ' '
			rest = text[i+1:]
		}
		plain = utf8.AppendRune(plain, r)
		text = rest
	}
}
