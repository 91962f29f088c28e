package access

import (
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
)

// MaxWord is the maximum length of a name or role in a roster, in bytes.
const MaxWord = 64

// Fold normalizes a name for comparison. It folds case, removes white space and invisible characters,
// and applies Unicode NFKC.
func Fold(name string) string {
	if isVisibleASCII(name) { // loading a roster folds each name and role several times
		return strings.ToLower(name)
	}
	visible := strings.Map(func(r rune) rune {
		if isInvisible(r) {
			return -1
		}
		return r
	}, norm.NFKC.String(name))
	return norm.NFKC.String(cases.Fold().String(visible))
}

func isVisibleASCII(text string) bool {
	for i := range len(text) {
		if text[i] <= ' ' || text[i] > '~' {
			return false
		}
	}
	return true
}

func isInvisible(r rune) bool {
	const blankBraille = '\u2800'
	return unicode.IsSpace(r) || r == blankBraille ||
		unicode.In(r, unicode.Cc, unicode.Cf, unicode.Other_Default_Ignorable_Code_Point, unicode.Variation_Selector)
}

// CheckWord returns an error if word is not a valid name or role. The error's text is meant to follow
// the word in a sentence.
func CheckWord(word string) error {
	switch {
	case word == "":
		return errors.New("is empty")
	case len(word) > MaxWord:
		return fmt.Errorf("is %d bytes long: the limit is %d", len(word), MaxWord)
	case !utf8.ValidString(word):
		return errors.New("is not UTF-8")
	case !isVisibleASCII(word) && strings.ContainsFunc(word, isInvisible):
		return errors.New("contains a space or an invisible character: use - or _ instead")
	case strings.ContainsAny(Fold(word), `/\*,{}#`):
		return errors.New(`contains one of / \ * , { } #, which are reserved for rules`)
	case word[0] == '-' || strings.Trim(word, ".") == "":
		return errors.New("begins with a hyphen, or consists only of dots")
	}
	return nil
}
