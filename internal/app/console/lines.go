package console

import (
	"bufio"
	"bytes"
	"errors"
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// MaxLine limits a line of input, in bytes.
const MaxLine = 1 << 20

// Lines calls see for each non-blank line until see returns false. It accepts any line endings, a
// byte-order mark and UTF-16. A line longer than limit bytes is truncated, with isWhole set to
// false. see must not retain the slice.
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
			if string(line) == "\ufeff" { // Concatenating files leaves their marks at the start of lines.
				line = line[:0]
			}
			continue
		}
		isBlank := len(bytes.TrimSpace(line)) == 0
		wantsMore := isBlank || see(line, len(line) <= limit)
		if !wantsMore || err != nil {
			return nil
		}
		line = line[:0]
		if cap(line) > 2*MaxLine {
			line = nil // Release the memory of an unusually long line.
		}
	}
}

// decoded decodes r according to its byte-order mark. The decoder blocks until it has three bytes,
// so it is used only if the first byte could start a mark.
func decoded(r *bufio.Reader) io.Reader {
	if first, _ := r.Peek(1); len(first) == 0 || first[0] < 0xef {
		return r
	}
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}
