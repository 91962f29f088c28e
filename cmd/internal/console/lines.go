package console

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// maxKeptBuffer is the size of the largest buffer that is reused for the next line.
const maxKeptBuffer = 2 << 20

// readSize is what a pipe holds on Linux, so one read empties it.
const readSize = 64 << 10

const byteOrderMark = "\ufeff"

// EachLine calls see for each non-blank line until see returns false. It accepts any line endings. Input that
// begins with a byte-order mark is converted to UTF-8, and any other is passed on as bytes. A line longer than limit
// bytes is truncated, with isWhole set to false. see must not retain the slice.
func EachLine(r io.Reader, limit int, see func(line []byte, isWhole bool) bool) error {
	text := bufio.NewReaderSize(Decoded(r), readSize)
	var line []byte
	for {
		var err error
		line, err = readLine(text, line[:0], limit+1)
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		isBlank := len(bytes.TrimSpace(line)) == 0
		wantsMore := isBlank || see(line, len(line) <= limit)
		if !wantsMore || err != nil {
			return nil
		}
		if cap(line) > maxKeptBuffer {
			line = nil // Release the memory of an unusually long line.
		}
	}
}

// readLine consumes one line of text, and appends at most keep bytes of it to line. It never waits
// for input beyond the CR or LF, because the writer may be waiting for a reply.
func readLine(text *bufio.Reader, line []byte, keep int) ([]byte, error) {
	for {
		if _, err := text.Peek(1); err != nil {
			return line, err
		}
		buffered, _ := text.Peek(text.Buffered()) // Neither Peek nor Discard can fail on buffered bytes.
		end := indexLineEnd(buffered)
		if end < 0 {
			line = appendText(line, buffered, keep)
			_, _ = text.Discard(len(buffered))
			continue
		}
		line = appendText(line, buffered[:end], keep)
		_, _ = text.Discard(end + 1)
		return line, nil
	}
}

// indexLineEnd returns the index of the first CR or LF, or -1. It is many times faster than bytes.IndexAny.
func indexLineEnd(text []byte) int {
	const window = 1 << 10 // Otherwise each line that ends with a CR would cost a search of the whole buffer.
	for start := 0; start < len(text); start += window {
		part := text[start:min(start+window, len(text))]
		line, _, hasLF := bytes.Cut(part, []byte{'\n'})
		if cr := bytes.IndexByte(line, '\r'); cr >= 0 {
			return start + cr
		}
		if hasLF {
			return start + len(line)
		}
	}
	return -1
}

// appendText appends text to line, up to a length of keep bytes. It drops the byte-order marks that
// concatenated files leave at the start of a line.
func appendText(line, text []byte, keep int) []byte {
	line = append(line, text...)
	for bytes.HasPrefix(line, []byte(byteOrderMark)) {
		line = line[len(byteOrderMark):]
	}
	return line[:min(len(line), keep)]
}

// Decoded decodes input according to its byte-order mark, and blocks until that is known. The decoder waits for
// three bytes, so it is not used if the input begins with ASCII, or its first line ends before that.
func Decoded(input io.Reader) io.Reader {
	r := bufio.NewReader(input)
	for n := 1; n < len(byteOrderMark); n++ {
		if start, err := r.Peek(n); err != nil || start[0] < utf8.RuneSelf || bytes.ContainsAny(start, "\r\n") {
			return r
		}
	}
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}
