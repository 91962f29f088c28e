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

// mark is the byte-order mark. It says nothing about the text, wherever it is:
// joining two files leaves one in the middle.
const mark = "\ufeff"

// Decode returns the text of a file as UTF-8, with "\n" for every line end and
// without byte-order marks. The error matches ErrEncoding and quotes nothing.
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

// HasZeroEnd reports whether data begins or ends with a run of zeros, as a file does whose size
// was stored before a power cut while its blocks were not.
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
		return "", fmt.Errorf("%w: line %d has a zero byte: save the file as UTF-8", ErrEncoding, lineAt(data, i))
	}
	if i := invalidAt(data); i >= 0 {
		return "", fmt.Errorf("%w: line %d has the byte %#x, as older Windows encodings do: save the file as UTF-8",
			ErrEncoding, lineAt(data, i), data[i])
	}
	return string(data), nil
}

// utf16Order returns the byte order of UTF-16, and nil for other encodings. Text
// without a mark is UTF-16 if one byte of its first character is zero. The mark of
// UTF-32, which no editor writes by default, ends with two zero bytes.
func utf16Order(data []byte) binary.ByteOrder {
	if len(data) < 2 || len(data) >= 4 && data[2] == 0 && data[3] == 0 {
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
		return "", fmt.Errorf("%w: it looks like UTF-16 but has characters that do not exist: save the file as UTF-8", ErrEncoding)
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

// lineAt returns the number of the line that has the byte at index i.
func lineAt(data []byte, i int) int { return 1 + bytes.Count(data[:i], []byte("\n")) }
