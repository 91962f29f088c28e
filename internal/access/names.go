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

// MaxWord bounds a name or a role in a roster, in bytes.
const MaxWord = 64

// Fold returns the form in which people compare names: without case, blanks and invisible
// characters, and with one encoding for each letter.
func Fold(name string) string {
	visible := strings.Map(func(r rune) rune {
		if isInvisible(r) {
			return -1
		}
		return r
	}, norm.NFKC.String(name))
	return norm.NFKC.String(cases.Fold().String(visible))
}

func isInvisible(r rune) bool {
	const blankBraille = '\u2800'
	return unicode.IsSpace(r) || r == blankBraille ||
		unicode.In(r, unicode.Cc, unicode.Cf, unicode.Other_Default_Ignorable_Code_Point, unicode.Variation_Selector)
}

// CheckWord returns why word can't be a name or a role in a roster, or nil.
func CheckWord(word string) error {
	switch {
	case word == "":
		return errors.New("is empty")
	case len(word) > MaxWord:
		return fmt.Errorf("has %d bytes: want %d at most", len(word), MaxWord)
	case !utf8.ValidString(word):
		return errors.New("is not UTF-8")
	case strings.ContainsFunc(word, isInvisible):
		return errors.New("has a blank or an invisible character: use - or _ instead")
	case strings.ContainsAny(Fold(word), `/\*,{}#`):
		return errors.New(`has one of / \ * , { } #, which rules use`)
	case word[0] == '-' || strings.Trim(word, ".") == "":
		return errors.New("begins with a hyphen, or has only dots")
	}
	return nil
}
