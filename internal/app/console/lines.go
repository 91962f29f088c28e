package console

import (
	"bufio"
	"bytes"
	"errors"
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// MaxLine bounds a line of input, in bytes.
const MaxLine = 1 << 20

// Lines calls see for each line that has more than blanks, until it returns false. It reads text
// as people save it: with any line ends, with a byte-order mark, and in UTF-16. Of a line with more
// than limit bytes, see gets the beginning. It must not keep the slice.
func Lines(r io.Reader, limit int, see func(line []byte, isWhole bool) bool) error {
	text := bufio.NewReader(decoded(bufio.NewReader(r)))
	var line []byte
	for {
		b, err := text.ReadByte()
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		if err == nil && b != '\n' && b != '\r' {
			if len(line) <= limit {
				line = append(line, b)
			}
			continue
		}
		if len(bytes.TrimSpace(line)) > 0 && !see(line, len(line) <= limit) || err != nil {
			return nil
		}
		line = line[:0]
		if cap(line) > 2*MaxLine {
			line = nil // One long line must not keep its memory.
		}
	}
}

// decoded obeys a byte-order mark. The decoder waits for three bytes, so it is only used if the
// first may begin a mark.
func decoded(r *bufio.Reader) io.Reader {
	if first, _ := r.Peek(1); len(first) == 0 || first[0] < 0xef {
		return r
	}
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}
