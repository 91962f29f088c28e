package ui

import (
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
)

// IsRecent reports whether a chat that starts at a time shows a whisper. /search finds the others.
func IsRecent(m talk.Message, start time.Time) bool {
	return m.Unread || m.State == talk.Waiting || m.State == talk.Held || start.Sub(m.Time) < 24*time.Hour
}

// Mentions reports whether text has name as a whole word, in any case.
func Mentions(text, name string) bool {
	// Scripts without blanks between words have no whole words.
	isInWord := func(r rune) bool {
		return (unicode.IsLetter(r) || unicode.IsDigit(r)) && !unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Thai)
	}
	text = strings.ToLower(text)
	name = strings.ToLower(name)
	for from := 0; name != ""; {
		i := strings.Index(text[from:], name)
		if i < 0 {
			break
		}
		before, _ := utf8.DecodeLastRuneInString(text[:from+i])
		from += i + len(name)
		after, _ := utf8.DecodeRuneInString(text[from:])
		if !isInWord(before) && !isInWord(after) {
			return true
		}
	}
	return false
}

// IsInvisible reports whether r shows nothing, such as a blank, a byte-order mark or a
// zero-width space. With one in front of it, a command such as /w must not go to the
// whole group.
func IsInvisible(r rune) bool { return r == ' ' || !unicode.IsPrint(r) }
