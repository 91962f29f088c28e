package textfile

import (
	"encoding/hex"
	"strings"
	"unicode"
	"unicode/utf8"
)

// WeakPassphrase is the warning about a passphrase for which IsWeak is true.
const WeakPassphrase = "the passphrase may be easy to guess: use zyre keygen --passphrase, or at least five random words"

// Estimates of entropy, in bits.
const (
	enoughBits = 56 // five words have more, and four have less
	wordBits   = 13 // a word from a list of 8,000
	// A lowercase letter after another letter is probably a part of a word, and a digit after a digit of a date.
	letterBits = 2.5
	digitBits  = 3.3
	otherBits  = 5
)

const (
	// maxWord is the length from which letters without a separator count as several words.
	maxWord = 16
	// groupLength is the length of the groups in a generated passphrase.
	groupLength = 5
	// sequences contains what people type in order.
	sequences = "abcdefghijklmnopqrstuvwxyz 01234567890 qwertyuiop asdfghjkl zxcvbnm qwertz azerty"
)

// IsWeak reports whether a passphrase is too short or too regular to resist offline guessing. It has no
// dictionary, so it does not recognize a well-known sentence.
func IsWeak(raw string) bool {
	isSeparator := func(r rune) bool { return strings.ContainsRune(" -_.,", r) }
	text := Passphrase(raw)
	if !utf8.ValidString(text) {
		text = hex.EncodeToString([]byte(text)) // binary data
	}
	words := strings.FieldsFunc(text, isSeparator)
	seen := map[string]bool{}
	bits := 0.0
	for _, word := range words {
		if seen[strings.ToLower(word)] {
			continue
		}
		seen[strings.ToLower(word)] = true
		length := utf8.RuneCountInString(word)
		isLetters := !strings.ContainsFunc(word, func(r rune) bool { return !unicode.IsLetter(r) })
		switch {
		case isLetters && length < maxWord && len(words) > 1:
			bits += min(wordBits, otherBits*float64(len(word))) // in bytes, so that one ideograph is a word
		case length == groupLength:
			bits += max(wordBits, characterBits(word))
		default:
			bits += characterBits(word)
		}
	}
	return bits < enoughBits
}

// characterBits estimates the entropy of a word. A character has none if it and the two before it repeat an
// earlier part of the word, or are in sequence.
func characterBits(word string) float64 {
	seen := map[[3]rune]bool{}
	var last [3]rune
	bits := 0.0
	for _, r := range word {
		last = [3]rune{last[1], last[2], unicode.ToLower(r)}
		backwards := []rune{last[2], last[1], last[0]}
		isInSequence := strings.Contains(sequences, string(last[:])) || strings.Contains(sequences, string(backwards))
		switch {
		case seen[last] || isInSequence:
		case unicode.IsLower(r) && unicode.IsLetter(last[1]):
			bits += letterBits
		case unicode.IsDigit(r) && unicode.IsDigit(last[1]):
			bits += digitBits
		case r > unicode.MaxLatin1:
			bits += 2 * otherBits // from a much larger alphabet
		default:
			bits += otherBits
		}
		seen[last] = true
	}
	return bits
}
