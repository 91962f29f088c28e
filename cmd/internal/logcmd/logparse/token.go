package logparse

import "strings"

const (
	tokenSeparators = " \t|"
	openingBrackets = "[(<"
	closingBrackets = "])>"
)

// A token is a word of a line, or a part of it in brackets.
type token struct {
	before, text, after string // together, the whole line
	isBracketed         bool
}

// nextToken returns the first token at or after offset. Its text is empty at the end of the line.
func nextToken(line string, offset int) token {
	rest := strings.TrimLeft(line[offset:], tokenSeparators)
	end := bracketedLength(rest)
	isBracketed := end > 0
	if !isBracketed {
		end = strings.IndexAny(rest, tokenSeparators)
	}
	if end < 0 {
		end = len(rest)
	}
	return token{before: line[:len(line)-len(rest)], text: rest[:end], after: rest[end:], isBracketed: isBracketed}
}

// bracketedLength returns the length of the balanced brackets at the start of text, or 0.
func bracketedLength(text string) int {
	if text == "" || strings.IndexByte(openingBrackets, text[0]) < 0 {
		return 0
	}
	kind := strings.IndexByte(openingBrackets, text[0])
	depth := 0
	for i := range min(len(text), maxPrefix) {
		switch text[i] {
		case openingBrackets[kind]:
			depth++
		case closingBrackets[kind]:
			depth--
		}
		if depth == 0 {
			return i + 1
		}
	}
	return 0
}

func (t token) startsWithAny(chars string) bool { return strings.IndexByte(chars, t.text[0]) >= 0 }

// isData reports whether t starts a quotation or an object, or is a URL with a query.
func (t token) isData() bool {
	isURL := hasAnyPrefix(t.text, "/", "http") && strings.Contains(t.text, "?")
	isQueryID := strings.HasSuffix(t.text, "}") && strings.HasPrefix(t.after, " <") // ClickHouse's level follows it.
	return isURL || t.startsWithAny("\"'`{") && !isQueryID
}

// isColumn reports whether more than a space separates t from the next token.
func (t token) isColumn() bool { return hasAnyPrefix(t.after, "\t", "  ", "|", " |", " - ", " :") }

func (t token) isBeforeLevelWord() bool {
	return bracketedLevel(strings.TrimSuffix(nextToken(t.after, 0).text, ":")) != noLevel
}

func hasAnyPrefix(text string, prefixes ...string) bool {
	for _, prefix := range prefixes {
		if text != "" && text[0] == prefix[0] && strings.HasPrefix(text, prefix) { // The first byte saves most calls.
			return true
		}
	}
	return false
}
