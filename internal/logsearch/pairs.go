package logsearch

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

var (
	assignment = pattern(`^(?:"?=|["']\s*:\s*)`)
	// logfmtEnd and jsonEnd match what follows a value without quotes. URLs and many programs separate pairs
	// with punctuation.
	logfmtEnd = pattern(`[\s"]|[,;&|][\pL_][\pL\pN_.-]*=|$`)
	jsonEnd   = pattern(`[\s,}\]]|$`)
)

// hasPair reports whether text gives key a value that contains phrase, in logfmt or JSON. The pair may be surrounded
// by anything, and may be truncated, so no decoder would accept it.
func hasPair(text, key string, phrase []term) bool {
	if hasValue(text, key, func(value string) bool { return hasPhrase(wordsOf(value), phrase) }) {
		return true
	}
	outer, inner, isNested := strings.Cut(key, ".")
	return isNested && hasValue(text, outer, func(value string) bool { return hasPair(value, inner, phrase) })
}

// hasValue reports whether any value of key in text is wanted.
func hasValue(text, key string, isWanted func(value string) bool) bool {
	for at := 0; key != ""; {
		i := strings.Index(text[at:], key)
		if i < 0 {
			break
		}
		before := text[:at+i]
		at += i + len(key)
		sign := assignment().FindString(text[at:])
		if sign == "" || endsWithinKey(before) {
			continue
		}
		end := jsonEnd()
		if strings.HasSuffix(sign, "=") {
			end = logfmtEnd()
		}
		start := at + len(sign)
		at = start + valueLength(text[start:], end)
		if isWanted(text[start:at]) {
			return true
		}
	}
	return false
}

// endsWithinKey reports whether a key after text is only the end of a longer one, as in upstream_status.
func endsWithinKey(text string) bool {
	last, _ := utf8.DecodeLastRuneInString(strings.TrimSuffix(text, "-"))
	return last == '_' || unicode.In(last, unicode.Ll, unicode.Nd)
}

// valueLength returns the length of the value that text starts with: up to its closing quote or bracket, or to end.
func valueLength(text string, end *regexp.Regexp) int {
	if text == "" || !strings.Contains(`"'[{`, text[:1]) {
		return end.FindStringIndex(text)[0]
	}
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
