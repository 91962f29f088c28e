package textfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/text/errtext"
)

// ErrEncoding is returned for bytes that are not text in UTF-8 or UTF-16.
var ErrEncoding = errors.New("not a text file in UTF-8")

// ErrZeros is returned for a file that a power cut has filled with zeros. It matches ErrEncoding.
var ErrZeros = errtext.New("the file is damaged (it contains zeros, as after a power cut): restore it from a backup", ErrEncoding)

// mark is the byte-order mark. It is ignored anywhere in the text, because concatenating two files
// leaves one in the middle.
const mark = "\ufeff"

// Decode converts the content of a file to UTF-8, normalizes line endings to "\n", and removes
// byte-order marks. An error matches ErrEncoding, and never quotes the text.
func Decode(data []byte) (string, error) {
	text, err := toUTF8(data)
	if err != nil {
		return "", err
	}
	if strings.ContainsRune(text, '\r') {
		text = strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\r", "\n")
	}
	return strings.ReplaceAll(text, mark, ""), nil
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

func toUTF8(data []byte) (string, error) {
	if HasZeroEnd(data) {
		return "", ErrZeros
	}
	if order := utf16Order(data); order != nil {
		return fromUTF16(data, order)
	}
	if i := bytes.IndexByte(data, 0); i >= 0 {
		return "", fmt.Errorf("%w: line %d contains a zero byte: save the file as UTF-8", ErrEncoding, lineAt(data, i))
	}
	if i := invalidAt(data); i >= 0 {
		return "", fmt.Errorf("%w: line %d contains the byte %#x, which suggests a legacy Windows encoding: save the file as UTF-8",
			ErrEncoding, lineAt(data, i), data[i])
	}
	return string(data), nil
}

// utf16Order returns the byte order if data is UTF-16, and nil otherwise. Text without a byte-order
// mark is treated as UTF-16 if one byte of its first character is zero. UTF-32, which no editor writes
// by default, is excluded by the two zero bytes that end its mark.
func utf16Order(data []byte) binary.ByteOrder {
	isUTF32 := len(data) >= 4 && data[2] == 0 && data[3] == 0
	if len(data) < 2 || isUTF32 {
		return nil
	}
	switch first, second := data[0], data[1]; {
	case first == 0xff && second == 0xfe, first != 0 && second == 0:
		return binary.LittleEndian
	case first == 0xfe && second == 0xff, first == 0 && second != 0:
		return binary.BigEndian
	}
	return nil
}

func fromUTF16(data []byte, order binary.ByteOrder) (string, error) {
	if len(data)%2 != 0 {
		return "", fmt.Errorf("%w: it looks like UTF-16 but has an odd number of bytes: save the file as UTF-8", ErrEncoding)
	}
	units := make([]uint16, 0, len(data)/2)
	for ; len(data) > 0; data = data[2:] {
		units = append(units, order.Uint16(data))
	}
	text := string(utf16.Decode(units))
	if strings.ContainsAny(text, "\x00\ufffd") {
		return "", fmt.Errorf("%w: it looks like UTF-16 but contains invalid characters: save the file as UTF-8", ErrEncoding)
	}
	return text, nil
}

// invalidAt returns the index of the first byte that is not UTF-8, or -1.
func invalidAt(data []byte) int {
	for i := 0; i < len(data); {
		r, size := utf8.DecodeRune(data[i:])
		if r == utf8.RuneError && size == 1 {
			return i
		}
		i += size
	}
	return -1
}

// lineAt returns the number of the line that contains the byte at index i.
func lineAt(data []byte, i int) int { return 1 + bytes.Count(data[:i], []byte("\n")) }
