// Package logwords splits text into the words that a log indexes. Stored indexes depend on its results.
package logwords

import (
	"bytes"
	"unicode"
	"unicode/utf8"
)

// MaxLength is how many bytes of a word are compared. The rest is ignored in both records and
// searches, except in scripts without spaces.
const MaxLength = 128

// Append appends the lower-cased words of a normalized text to dst, each preceded by a space.
func Append(dst []byte, text string) []byte {
	for text != "" {
		start := len(dst)
		if dst, text = Next(append(dst, ' '), text); len(dst) == start+1 {
			dst = dst[:start]
		} else if word := dst[start+1:]; bytes.ContainsFunc(word, IsUnspaced) {
			dst = appendPairs(dst[:start], string(word))
		}
	}
	return dst
}

// appendPairs appends a word that contains a script without spaces, as bigrams.
func appendPairs(dst []byte, word string) []byte {
	spaced := false // the last character belongs to a script with spaces
	for word != "" {
		r, size := utf8.DecodeRuneInString(word)
		word = word[size:]
		if !IsUnspaced(r) {
			if !spaced {
				dst = append(dst, ' ')
			}
			dst = utf8.AppendRune(dst, r)
			spaced = true
			continue
		}
		dst = utf8.AppendRune(append(dst, ' '), r)
		spaced = false
		if next, _ := utf8.DecodeRuneInString(word); IsUnspaced(next) {
			dst = utf8.AppendRune(dst, next)
		}
	}
	return dst
}

// unspaced lists the scripts without spaces between words, plus Korean, which attaches particles to
// words.
var unspaced = []*unicode.RangeTable{
	unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul, unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar,
}

// IsUnspaced reports whether r belongs to a script that is split into bigrams.
func IsUnspaced(r rune) bool {
	const longVowel = 'ー' // used in both Hiragana and Katakana
	return r >= 0xE00 && (isCommonHan(r) || r == longVowel || unicode.In(r, unspaced...))
}

// isCommonHan reports whether r is in the main block of Chinese characters, for which the tables are slow.
func isCommonHan(r rune) bool { return 0x4E00 <= r && r <= 0x9FFF }

// Next appends the first word of text to dst, and returns the rest of text.
func Next(dst []byte, text string) (word []byte, rest string) {
	i, size := 0, 0
	for i < len(text) {
		var r rune
		if r, size = lowerLetter(text[i:]); r != 0 {
			break
		}
		i += size
	}
	for room := MaxLength; i < len(text); i += size {
		var r rune
		if r, size = lowerLetter(text[i:]); r == 0 {
			break
		}
		if !IsUnspaced(r) {
			room -= utf8.RuneLen(r)
		}
		if room >= 0 || IsUnspaced(r) {
			dst = utf8.AppendRune(dst, r)
		}
	}
	return dst, text[i:]
}

// lowerLetter returns the first character of s in lower case, or 0 if it does not belong
// to a word.
func lowerLetter(s string) (r rune, size int) {
	if c := s[0]; c < utf8.RuneSelf {
		switch {
		case 'a' <= c && c <= 'z', '0' <= c && c <= '9':
			return rune(c), 1
		case 'A' <= c && c <= 'Z':
			return rune(c) + 'a' - 'A', 1
		}
		return 0, 1
	}
	r, size = utf8.DecodeRuneInString(s)
	if isCommonHan(r) {
		return r, size
	}
	if !IsPart(r) {
		return 0, size
	}
	return unicode.ToLower(r), size
}

// IsPart reports whether r can be part of a word.
func IsPart(r rune) bool { return unicode.In(r, unicode.L, unicode.N, unicode.M) }
