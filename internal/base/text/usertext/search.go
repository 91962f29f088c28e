package usertext

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// baseLetters replaces the lower-case letters that Unicode does not decompose, and removes the tatweel,
// which only stretches an Arabic word.
var baseLetters = strings.NewReplacer(
	"ß", "ss", "æ", "ae", "œ", "oe", "ø", "o", "ł", "l", "đ", "d", "ð", "d", "ħ", "h", "ŧ", "t",
	"\u0671", "\u0627", "\u0640", "",
)

// Decomposition triples the size of Korean text, but makes a few ligatures eleven times as long. These
// limit its result, so that the cost of a text stays proportional to its size.
const (
	maxGrowth  = 4
	spareBytes = 64
)

// Fold returns the form in which a query and a text are compared. It is not suitable for display. If the
// text would grow by more than any language needs, the end is omitted.
func Fold(text string) string {
	if !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return strings.ToLower(text)
	}
	decomposed := make([]byte, maxGrowth*len(text)+spareBytes)
	n, _, _ := norm.NFKD.Transform(decomposed, []byte(text), true) // the only error is a full buffer
	text = strings.Map(func(r rune) rune {
		if isCommonHan := 0x4E00 <= r && r <= 0x9FFF; isCommonHan { // The tables are slow for them.
			return r
		}
		if isOptional(r) {
			return -1
		}
		return unicode.ToLower(unicode.ToUpper(r)) // also unifies ς with σ, and ı with i
	}, string(decomposed[:n]))
	// Composing again keeps a Korean or Japanese syllable from matching a part of another.
	return norm.NFC.String(baseLetters.Replace(text))
}

// isOptional reports whether r is invisible, or a mark that people omit when they type. The vowel signs of
// Indic scripts and the voicing marks of kana are not optional: without them, it is another word.
func isOptional(r rune) bool {
	if r < utf8.RuneSelf {
		return false
	}
	class := norm.NFD.PropertiesString(string(r)).CCC() // the canonical combining class
	isAccent := class >= 200
	isNukta := class == 7
	isVowelPoint := class >= 10 && class <= 36 // Hebrew, Arabic and Syriac
	isTone := class == 107 || class == 122     // Thai and Lao
	return isAccent || isNukta || isVowelPoint || isTone || IsInvisible(r)
}

// IsInvisible reports whether r is a character without a shape, such as a soft hyphen. Fold removes those.
func IsInvisible(r rune) bool { return unicode.In(r, unicode.Cf, unicode.Variation_Selector) }
