package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
)

// ErrEncoding is returned for bytes that are not text in UTF-8, or in UTF-16 with a byte-order mark.
var ErrEncoding = errors.New("not a text file in UTF-8")

// ErrZeros is returned for a file that a power cut has filled with zeros. It matches ErrEncoding.
var ErrZeros = errtext.New("the file is damaged (it contains zeros, as after a power cut): restore it from a backup", ErrEncoding)

// mark is the byte-order mark. It is ignored anywhere in the text, because concatenating two files
// leaves one in the middle.
const mark = "\ufeff"

// ToUTF8 converts data to UTF-8 as its byte-order mark says, and removes that mark. Data without a mark is returned
// unchanged, even if it is not text. Invalid UTF-16 becomes U+FFFD.
func ToUTF8(data []byte) []byte {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), data) // neither transformer can fail
	return text
}

// Decode is like ToUTF8, but requires the result to be text. It also normalizes line endings to "\n", and removes
// further byte-order marks. An error matches ErrEncoding, and never quotes the text.
func Decode(data []byte) (string, error) {
	if HasZeroEnd(data) {
		return "", ErrZeros
	}
	text := strings.ReplaceAll(strings.ReplaceAll(string(ToUTF8(data)), "\r\n", "\n"), "\r", "\n")
	if i := strings.IndexByte(text, 0); i >= 0 {
		return "", notText(text[:i], "a zero byte")
	}
	// IndexRune finds invalid bytes too. U+FFFD itself is an error only if it has replaced some.
	if i := strings.IndexRune(text, utf8.RuneError); i >= 0 && !utf8.Valid(data) {
		return "", notText(text[:i], "an invalid character")
	}
	return strings.ReplaceAll(text, mark, ""), nil
}

// notText returns the error for a problem that follows some text.
func notText(before, problem string) error {
	return fmt.Errorf("%w: line %d contains %s: save the file as UTF-8", ErrEncoding, 1+strings.Count(before, "\n"), problem)
}

// minZeros is the shortest run of zeros that counts as damage in a file with other content. Text
// in UTF-16 or UTF-32 has shorter runs.
const minZeros = 8

// HasZeroEnd reports whether data begins or ends with a run of zeros. That happens if a file's size
// reached the disk before a power failure, but its blocks did not.
func HasZeroEnd(data []byte) bool {
	zeros := make([]byte, min(len(data), minZeros))
	hasRun := bytes.HasPrefix(data, zeros) || bytes.HasSuffix(data, zeros)
	return len(data) > 0 && hasRun
}
