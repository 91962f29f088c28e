package textfile

import (
	"bytes"
	"crypto/rand"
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

// NewPassphrase returns a passphrase with 130 random bits, in groups that are easy to read aloud.
func NewPassphrase() string { return inGroups(strings.ToLower(rand.Text())) }

func inGroups(text string) string {
	return string(bytes.Join(slices.Collect(slices.Chunk([]byte(text), groupLength)), []byte("-")))
}

// LooksMistyped reports whether a passphrase resembles a result of NewPassphrase, but cannot be one. It does not
// detect a wrong character that NewPassphrase also uses.
func LooksMistyped(passphrase string) bool {
	groups := strings.FieldsFunc(passphrase, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	text := strings.Join(groups, "")
	whole := slices.DeleteFunc(groups, func(group string) bool { return len(group) != groupLength })
	hasSimilarLength := len(text) >= generatedLength-maxSlips && len(text) <= generatedLength+maxSlips
	isSimilar := hasSimilarLength && len(whole) >= generatedLength/groupLength-maxSlips
	isExact := len(text) == generatedLength && strings.Trim(text, generatedAlphabet) == "" && passphrase == inGroups(text)
	return isSimilar && !isExact
}
