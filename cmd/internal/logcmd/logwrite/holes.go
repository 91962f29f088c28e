package logwrite

import (
	"bufio"
	"bytes"
	"io"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

const (
	// minHole is the number of consecutive zero bytes from which they are not part of the line that follows.
	minHole = 8
	// minHoleInLine replaces it after the start of a line, where a program may print a padded field.
	minHoleInLine = 4096
)

// A holeReader replaces each hole in a log with a line break. logrotate's copytruncate leaves one before the next
// line of a program that does not append, and a power failure leaves one in place of the last lines. It can be as
// long as the old file, so the line after it would be truncated away.
type holeReader struct {
	text     *bufio.Reader
	isInLine bool  // the text so far ends with an unfinished line
	zeros    int   // read, but not yet returned
	err      error // follows them
}

// withoutHoles returns the text of r as UTF-8, if it has a byte-order mark, and without holes.
func withoutHoles(r io.Reader) io.Reader {
	return &holeReader{text: bufio.NewReader(console.Decoded(r))}
}

// Read implements io.Reader. p must not be empty.
func (h *holeReader) Read(p []byte) (int, error) {
	if h.zeros == 0 {
		h.skipZeros()
	}
	switch {
	case h.zeros >= minHoleInLine, h.zeros >= minHole && !h.isInLine:
		h.zeros = 0
		return copy(p, "\n"), nil
	case h.zeros > 0:
		n := min(h.zeros, len(p))
		clear(p[:n])
		h.zeros -= n
		return n, nil
	case h.err != nil:
		return 0, h.err
	}
	text, _, _ := bytes.Cut(h.buffered(), []byte{0})
	n := copy(p, text)
	h.isInLine = p[n-1] != '\n' && p[n-1] != '\r'
	return h.text.Discard(n)
}

// skipZeros consumes and counts zero bytes, until another byte is buffered or the input has ended.
func (h *holeReader) skipZeros() {
	for h.err == nil {
		if _, h.err = h.text.Peek(1); h.err != nil {
			return
		}
		rest := bytes.TrimLeft(h.buffered(), "\x00")
		n, _ := h.text.Discard(h.text.Buffered() - len(rest)) // It cannot fail on buffered bytes.
		h.zeros = min(h.zeros+n, minHoleInLine)
		if len(rest) > 0 {
			return
		}
	}
}

func (h *holeReader) buffered() []byte {
	text, _ := h.text.Peek(h.text.Buffered()) // It cannot fail on buffered bytes.
	return text
}
