package textfile

import (
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// Passphrase returns the canonical form of a passphrase, which does not depend on how it was typed or
// saved: UTF-8 in NFC, trimmed, with single spaces between words. Text that is not Unicode is decoded
// as Windows-1252, a superset of Latin-1 that older editors use in Western Europe and America. Binary
// data is returned unchanged. Keys are derived from the result, so it must never change.
func Passphrase(raw string) string {
	text, _, ok := decodePassphrase(raw)
	if !ok {
		return raw
	}
	return norm.NFC.String(strings.Join(strings.Fields(text), " "))
}

// Token normalizes a token like Passphrase, but returns it unchanged if the result would be empty.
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

// decodePassphrase decodes raw. ok is false for binary data.
func decodePassphrase(raw string) (text string, legacy, ok bool) {
	for _, end := range []string{"", "\n"} { // UTF-16 may have lost its last byte, which looked like a line ending
		if text, err := DecodeStored([]byte(raw + end)); err == nil {
			return text, false, true
		}
	}
	text = DecodeWindows1252([]byte(raw))
	ok = !strings.ContainsFunc(text, isBinary)
	return text, ok, ok
}

// isBinary reports whether a character indicates binary data.
func isBinary(r rune) bool {
	isControlCode := unicode.IsControl(r) && !unicode.IsSpace(r)
	return r == unicode.ReplacementChar || isControlCode
}
