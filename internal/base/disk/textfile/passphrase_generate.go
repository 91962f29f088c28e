package textfile

import (
	"bytes"
	"slices"
	"strings"
	"unicode"
)

const (
	// generatedAlphabet and generatedLength describe the result of rand.Text, in lower case.
	generatedAlphabet = "abcdefghijklmnopqrstuvwxyz234567"
	generatedLength   = 26
	// maxSlips is how many characters a typo can add or omit for LooksMistyped.
	maxSlips = 2
)

// NewPassphrase turns the result of crypto/rand.Text, which has 130 random bits, into groups that are easy to read aloud.
func NewPassphrase(random string) string {
	groups := slices.Collect(slices.Chunk([]byte(strings.ToLower(random)), groupLength))
	return string(bytes.Join(groups, []byte("-")))
}

// IsGenerated reports whether a passphrase can be a result of NewPassphrase.
func IsGenerated(passphrase string) bool {
	text := strings.ReplaceAll(passphrase, "-", "")
	return len(text) == generatedLength && strings.Trim(text, generatedAlphabet) == "" && passphrase == NewPassphrase(text)
}

// LooksMistyped reports whether a passphrase resembles a result of NewPassphrase, but cannot be one. It does not
// detect a wrong character that NewPassphrase also uses.
func LooksMistyped(passphrase string) bool {
	groups := strings.FieldsFunc(passphrase, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	text := strings.Join(groups, "")
	whole := slices.DeleteFunc(groups, func(group string) bool { return len(group) != groupLength })
	hasSimilarLength := len(text) >= generatedLength-maxSlips && len(text) <= generatedLength+maxSlips
	isSimilar := hasSimilarLength && len(whole) >= generatedLength/groupLength-maxSlips
	return isSimilar && !IsGenerated(passphrase)
}
