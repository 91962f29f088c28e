package logsearch

import (
	"bytes"
	"strings"
	"unicode"
	"unicode/utf8"
)

// spaces are the characters that may surround a colon, and end a value without quotes.
const spaces = " \t\n\f\r"

// hasPair reports whether text gives key a value that contains phrase, in logfmt or JSON. The pair may be surrounded
// by anything, and may be truncated, so no decoder would accept it.
func hasPair(text, key []byte, phrase []Term) bool {
	if hasValue(text, key, func(value []byte) bool { return hasPhrase(value, phrase) }) {
		return true
	}
	outer, inner, isNested := bytes.Cut(key, []byte{'.'})
	return isNested && hasValue(text, outer, func(value []byte) bool { return hasPair(value, inner, phrase) })
}

// hasValue reports whether any value of key in text is wanted.
func hasValue(text, key []byte, isWanted func(value []byte) bool) bool {
	for at := 0; len(key) > 0; {
		i := bytes.Index(text[at:], key)
		if i < 0 {
			break
		}
		before := text[:at+i]
		at += i + len(key)
		rest, endsValue := cutAssignment(text[at:])
		if endsValue == nil || endsWithinKey(before) {
			continue
		}
		value := rest[:valueLength(rest, endsValue)]
		at = len(text) - len(rest) + len(value)
		if isWanted(value) {
			return true
		}
	}
	return false
}

// cutAssignment removes what is between a key and its value, and returns the test for the end of a value in that
// format. The test is nil if text does not follow a key.
func cutAssignment(text []byte) (rest []byte, endsValue func([]byte) bool) {
	if rest, ok := bytes.CutPrefix(bytes.TrimPrefix(text, []byte{'"'}), []byte{'='}); ok {
		return rest, endsLogfmtValue
	}
	if len(text) == 0 || text[0] != '"' && text[0] != '\'' {
		return nil, nil
	}
	if rest, ok := bytes.CutPrefix(bytes.TrimLeft(text[1:], spaces), []byte{':'}); ok {
		return bytes.TrimLeft(rest, spaces), endsJSONValue
	}
	return nil, nil
}

// endsLogfmtValue reports whether rest, which is not empty, follows a value without quotes. URLs and many programs
// separate pairs with punctuation.
func endsLogfmtValue(rest []byte) bool {
	switch c := rest[0]; {
	case IsWordByte(c):
		return false
	case c == ',', c == ';', c == '&', c == '|':
		return startsWithPair(rest[1:])
	}
	return strings.IndexByte(spaces+`"`, rest[0]) >= 0
}

// startsWithPair reports whether text starts with a key that does not look like a number, and an equals sign.
func startsWithPair(text []byte) bool {
	n := 0
	for n < len(text) && (IsWordByte(text[n]) || strings.IndexByte("_.-"+string(wordBreak), text[n]) >= 0) {
		n++
	}
	return n > 0 && n < len(text) && text[n] == '=' && strings.IndexByte("0123456789.-", text[0]) < 0
}

// endsJSONValue is like endsLogfmtValue for JSON.
func endsJSONValue(rest []byte) bool { return strings.IndexByte(spaces+",}]", rest[0]) >= 0 }

// endsWithinKey reports whether a key after text is only the end of a longer one, as in upstream_status.
func endsWithinKey(text []byte) bool {
	last, _ := utf8.DecodeLastRune(bytes.TrimSuffix(text, []byte{'-'}))
	return last == '_' || unicode.IsLower(last) || unicode.IsDigit(last)
}

// valueLength returns the length of the value that text starts with: up to its closing quote or bracket, or to its end.
func valueLength(text []byte, endsValue func([]byte) bool) int {
	if len(text) > 0 && strings.IndexByte(`"'[{`, text[0]) >= 0 {
		return enclosedLength(text)
	}
	n := 0
	for n < len(text) && !endsValue(text[n:]) {
		n++
	}
	return n
}

func enclosedLength(text []byte) int {
	var quote byte
	depth := 0
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\':
			i++
		case c == quote:
			quote = 0
		case quote != 0:
		case c == '"', c == '\'' && i == 0:
			quote = c
		case c == '[', c == '{':
			depth++
		case c == ']', c == '}':
			depth--
		}
		if quote == 0 && depth == 0 {
			return i + 1
		}
	}
	return len(text)
}
