package usertext

import (
	"fmt"
	"html"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Line returns s as text for one line of a terminal or a report. It escapes control characters, line
// breaks and bidirectional formatting characters, and writes invalid UTF-8 bytes as \x and two hex
// digits.
func Line(s string) string {
	if isPlain(s) {
		return s
	}
	var b strings.Builder
	for len(s) > 0 {
		r, size := utf8.DecodeRuneInString(s)
		switch {
		case r == utf8.RuneError && size == 1:
			fmt.Fprintf(&b, `\x%02x`, s[0])
		case isVisible(r):
			b.WriteRune(r)
		default:
			quoted := strconv.QuoteRune(r)
			b.WriteString(quoted[1 : len(quoted)-1])
		}
		s = s[size:]
	}
	return b.String()
}

// Lines is like Line, but keeps line breaks and tabs.
func Lines(s string) string {
	if isPlain(s) {
		return s
	}
	var b strings.Builder
	for len(s) > 0 {
		end := strings.IndexAny(s, "\n\t")
		if end < 0 {
			b.WriteString(Line(s))
			break
		}
		b.WriteString(Line(s[:end]))
		b.WriteByte(s[end])
		s = s[end+1:]
	}
	return b.String()
}

// UTF8 returns s with U+FFFD for each run of bytes that are not UTF-8.
func UTF8(s string) string { return strings.ToValidUTF8(s, string(utf8.RuneError)) }

// XML returns s as text for an element or attribute of HTML, XML or SVG.
func XML(s string) string { return html.EscapeString(Line(s)) }

// JSON replaces the control characters that encoding/json leaves in strings, such as
// U+009B, with \u escapes. The result decodes to the same value, but is safe to print on a terminal.
// text is the output of encoding/json; JSON returns it if there is nothing to replace.
func JSON(text []byte) []byte {
	plain := true
	for _, c := range text {
		plain = plain && c < 0x7f
	}
	if plain {
		return text
	}
	out := make([]byte, 0, len(text)+16)
	for len(text) > 0 {
		r, size := utf8.DecodeRune(text)
		if r < 0x7f || isVisible(r) || size > 3 {
			out = append(out, text[:size]...)
		} else {
			out = fmt.Appendf(out, `\u%04x`, r)
		}
		text = text[size:]
	}
	return out
}

// Cell escapes s for a spreadsheet cell. A leading apostrophe prevents it from being evaluated as a formula.
func Cell(s string) string {
	if s != "" && strings.ContainsRune("=+-@\t\r", rune(s[0])) {
		return "'" + s
	}
	return s
}

func isPlain(s string) bool {
	for i, r := range s {
		if ' ' <= r && r <= '~' {
			continue
		}
		if r == utf8.RuneError {
			if _, size := utf8.DecodeRuneInString(s[i:]); size == 1 {
				return false
			}
		}
		if !isVisible(r) {
			return false
		}
	}
	return true
}

// Emoji and several scripts need the joiners, which do not move or reorder text.
const (
	zeroWidthNonJoiner = '\u200c'
	zeroWidthJoiner    = '\u200d'
)

func isVisible(r rune) bool {
	return unicode.IsPrint(r) || unicode.Is(unicode.Zs, r) || r == zeroWidthJoiner || r == zeroWidthNonJoiner
}
