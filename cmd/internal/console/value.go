package console

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// Value prints text or binary data from a peer, which may arrive in pieces. A file or pipe receives
// the bytes unchanged, plus a final newline if they are text and lack one. On a terminal, control
// characters are escaped.
type Value struct {
	out *sharedBuffer
	raw bool

	unfinished []byte // incomplete character or CRLF at the end of the last piece
	binary     bool
	inLine     bool
}

// Value returns a printer for one value. If raw is true, it prints exactly the bytes that it is
// given.
func (p *Printer) Value(raw bool) *Value { return &Value{out: p.W, raw: raw} }

// Add prints the next piece.
func (v *Value) Add(piece []byte) error {
	if len(piece) == 0 {
		return nil
	}
	v.inLine = piece[len(piece)-1] != '\n'
	if v.raw || !v.out.terminal {
		_, _ = v.out.Write(piece) // Flush reports the error.
	}
	if !v.raw {
		text := slices.Concat(v.unfinished, piece)
		whole := wholeLength(text)
		v.unfinished = text[whole:]
		v.read(text[:whole])
	}
	return v.out.Flush()
}

// End finishes the output after the last piece.
func (v *Value) End() error {
	v.read(v.unfinished)
	isShownAsText := v.out.terminal || !v.binary
	if v.inLine && !v.raw && isShownAsText {
		_, _ = io.WriteString(v.out, "\n") // Flush reports the error.
	}
	return v.out.Flush()
}

// read processes text that ends on a character boundary.
func (v *Value) read(text []byte) {
	if v.out.terminal {
		lines := strings.ReplaceAll(string(text), "\r\n", "\n")
		_, _ = io.WriteString(v.out, usertext.Lines(lines)) // Flush reports the error.
		return
	}
	v.binary = v.binary || !IsText(text)
}

// IsText reports whether content is UTF-8 without control characters other than those that terminals
// use.
func IsText(content []byte) bool {
	for _, c := range content {
		if c < ' ' && isNeverInText(rune(c)) {
			return false
		}
	}
	return utf8.Valid(content)
}

// isNeverInText reports whether r is a control character that not even terminals use.
func isNeverInText(r rune) bool {
	return r < ' ' && !strings.ContainsRune("\a\b\t\n\v\f\r\x1b", r)
}

// wholeLength returns the length of text, excluding a trailing partial character or CR.
func wholeLength(text []byte) int {
	if bytes.HasSuffix(text, []byte("\r")) {
		return len(text) - 1
	}
	for i := max(len(text)-utf8.UTFMax+1, 0); i < len(text); i++ {
		if !utf8.FullRune(text[i:]) {
			return i
		}
	}
	return len(text)
}
