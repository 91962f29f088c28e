package usertext

import "strings"

const (
	escape = '\x1b'
	bell   = '\a'
)

// WithoutEscapes returns the text that a terminal would show of a program's output: it removes the escape
// sequences that set colors, move the cursor, or mark hyperlinks. Other control characters remain.
func WithoutEscapes(text string) string {
	if strings.IndexByte(text, escape) < 0 {
		return text
	}
	var shown strings.Builder
	for text != "" {
		before, after, _ := strings.Cut(text, string(escape))
		shown.WriteString(before)
		text = skipSequence(after)
	}
	return shown.String()
}

// skipSequence returns what follows an escape sequence. text starts after its ESC. A sequence may be
// incomplete, because long lines are truncated.
func skipSequence(text string) string {
	if command, ok := strings.CutPrefix(text, "]"); ok {
		end := strings.IndexAny(command, string([]byte{bell, escape}))
		if end < 0 {
			return command // without a terminator, it would hide the rest of the line
		}
		return strings.TrimPrefix(command[end:], string(bell)) // the terminator ESC \ is a sequence itself
	}
	lastParameter := byte('/')
	if parameters, ok := strings.CutPrefix(text, "["); ok {
		text = parameters
		lastParameter = '?'
	}
	for text != "" && text[0] >= ' ' && text[0] <= lastParameter {
		text = text[1:]
	}
	hasFinalByte := text != "" && text[0] > lastParameter && text[0] <= '~'
	if hasFinalByte {
		return text[1:]
	}
	return text
}
