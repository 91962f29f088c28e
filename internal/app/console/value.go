package console

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/text/safetext"
)

// Value prints bytes of a peer that may be text or not, and may come in pieces. A file or a pipe
// gets them unchanged, and a line's end after text that has none. A terminal gets control
// characters as escapes.
type Value struct {
	out *sharedBuffer
	raw bool

	unfinished []byte // the beginning of a character or of CR LF, from the last piece
	binary     bool
	inLine     bool
}

// Value returns a printer of one value. If raw is true, that prints the bytes and nothing else.
func (p *Printer) Value(raw bool) *Value { return &Value{out: p.W, raw: raw} }

// Add prints the next piece.
func (v *Value) Add(piece []byte) error {
	if len(piece) == 0 {
		return nil
	}
	v.inLine = piece[len(piece)-1] != '\n'
	if v.raw || !v.out.terminal {
		_, _ = v.out.Write(piece) // the error sticks to out
	}
	if !v.raw {
		text := slices.Concat(v.unfinished, piece)
		whole := wholeLength(text)
		v.unfinished = text[whole:]
		v.read(text[:whole])
	}
	return v.out.Flush()
}

// End prints what comes after the last piece.
func (v *Value) End() error {
	v.read(v.unfinished)
	if v.inLine && !v.raw && (v.out.terminal || !v.binary) {
		_, _ = io.WriteString(v.out, "\n") // the error sticks to out
	}
	return v.out.Flush()
}

// read takes whole characters.
func (v *Value) read(text []byte) {
	if v.out.terminal {
		lines := strings.ReplaceAll(string(text), "\r\n", "\n")
		_, _ = io.WriteString(v.out, safetext.Lines(lines)) // the error sticks to out
		return
	}
	v.binary = v.binary || !IsText(text)
}

// IsText reports whether content is UTF-8 without control characters other than those of terminals.
func IsText(content []byte) bool {
	return utf8.Valid(content) && !bytes.ContainsFunc(content, isNeverInText)
}

// isNeverInText reports whether r is a control character that not even terminals use.
func isNeverInText(r rune) bool {
	return r < ' ' && !strings.ContainsRune("\a\b\t\n\v\f\r\x1b", r)
}

// wholeLength returns the length of text without an end that the next piece may complete.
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
