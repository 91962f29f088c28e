package ui

import (
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
)

// IsRecent reports whether a chat that starts at a time shows a stored whisper. /search finds the others.
func IsRecent(m talk.Message, start time.Time) bool {
	return m.Unread || m.State == talk.Waiting || m.State == talk.Held || start.Sub(m.Time) < 24*time.Hour
}

// Mentions reports whether text has name as a whole word, in any case.
func Mentions(text, name string) bool {
	// Writing systems without spaces have no word boundaries to look for.
	isInWord := func(r rune) bool {
		isAlphanumeric := unicode.IsLetter(r) || unicode.IsDigit(r)
		return isAlphanumeric && !unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Thai)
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

// IsInvisible reports whether r prints nothing, such as a space, a byte-order mark or a zero-width space.
// Callers skip these, so that a pasted /w command is not sent to the whole room.
func IsInvisible(r rune) bool { return r == ' ' || !unicode.IsPrint(r) }
