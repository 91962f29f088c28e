package textfile

import (
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// Passphrase returns the words of a passphrase in the one form that all ways to
// type and save them share: UTF-8 in composed characters (NFC), with one blank
// between words and none around them. Text that is not Unicode is read as Windows-1252,
// which older editors save in Western Europe and America, and which includes Latin-1.
// Bytes that are no text stay as they are.
func Passphrase(raw string) string {
	text, _, ok := decodePassphrase(raw)
	if !ok {
		return raw
	}
	return norm.NFC.String(strings.Join(strings.Fields(text), " "))
}

// Token returns what a token has in common with the same words typed or saved in another
// way: see Passphrase. A token without words stays as it is.
func Token(raw string) string {
	if words := Passphrase(raw); words != "" {
		return words
	}
	return raw
}

// IsLegacy reports whether Passphrase reads raw as Windows-1252, which is a guess.
func IsLegacy(raw string) bool {
	_, legacy, _ := decodePassphrase(raw)
	return legacy
}

// decodePassphrase returns false for bytes that are no text.
func decodePassphrase(raw string) (text string, legacy, ok bool) {
	for _, end := range []string{"", "\n"} { // UTF-16 may lack its last byte, which looked like a line end
		if text, err := Decode([]byte(raw + end)); err == nil {
			return text, false, true
		}
	}
	text = decodeWindows1252(raw)
	ok = !strings.ContainsFunc(text, isBinary)
	return text, ok, ok
}

// windows1252 contains the characters of the bytes 0x80 to 0x9F. All other bytes are as in Latin-1.
const windows1252 = "€\ufffd‚ƒ„…†‡ˆ‰Š‹Œ\ufffdŽ\ufffd\ufffd‘’“”•–—˜™š›œ\ufffdžŸ"

// decodeWindows1252 converts text to UTF-8. Package charmap would do the same, but it links the
// tables of all its encodings into every program.
func decodeWindows1252(raw string) string {
	special := []rune(windows1252)
	var text strings.Builder
	for _, b := range []byte(raw) {
		r := rune(b)
		if b >= 0x80 && b <= 0x9f {
			r = special[b-0x80]
		}
		text.WriteRune(r)
	}
	return text.String()
}

// isBinary reports whether a character shows that bytes are no text.
func isBinary(r rune) bool {
	return r == unicode.ReplacementChar || unicode.IsControl(r) && !unicode.IsSpace(r)
}
