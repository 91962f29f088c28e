package talk

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// A NotifyLevel selects the messages of a room that notify the reader.
type NotifyLevel string

// The notification levels.
const (
	NotifyAll      NotifyLevel = "all"
	NotifyMentions NotifyLevel = "mentions" // the default
	NotifyNothing  NotifyLevel = "nothing"
)

// everyone is the word that mentions all readers.
const everyone = "@all"

// IsFor reports whether the message should notify the reader with the given name: it is a whisper to them,
// or mentions them. The page has the same rule for mentions, in web/chat/src/markup.ts.
func (m Message) IsFor(name string) bool {
	return !m.Own && (m.Room == Whispers || Mentions(m.Text, name))
}

// Mentions reports whether text contains name as a whole word, in any case and with or without a leading @,
// or contains @all.
func Mentions(text, name string) bool { return hasWord(text, name) || hasWord(text, everyone) }

func hasWord(text, name string) bool {
	text = strings.ToLower(text)
	name = strings.ToLower(name)
	for from := 0; name != ""; {
		i := strings.Index(text[from:], name)
		if i < 0 {
			break
		}
		before, _ := utf8.DecodeLastRuneInString(strings.TrimSuffix(text[:from+i], "@"))
		from += i + len(name)
		after, _ := utf8.DecodeRuneInString(text[from:])
		if !continuesWord(before) && !continuesWord(after) {
			return true
		}
	}
	return false
}

// continuesWord reports whether r makes an adjacent name part of a longer word. That is never so in scripts
// that attach other words to a name, as in Kimさん or Kim님.
func continuesWord(r rune) bool {
	const longVowel = 'ー' // used in Japanese, but assigned to no script
	if r == longVowel || unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul, unicode.Thai) {
		return false
	}
	return unicode.IsLetter(r) || unicode.IsNumber(r)
}
