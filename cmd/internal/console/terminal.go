package console

import (
	"io"
	"os"

	"golang.org/x/term"
)

// IsTerminal reports whether w is a terminal that supports ANSI escape codes.
func IsTerminal(w io.Writer) bool {
	f, ok := w.(*os.File)
	return ok && isAnyTerminal(w) && os.Getenv("TERM") != "dumb" && enableEscapes(f)
}

// isAnyTerminal reports whether w is a terminal, regardless of its capabilities.
func isAnyTerminal(w io.Writer) bool {
	f, ok := w.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// Prose is wrapped to the terminal's width, within these limits.
const (
	MinPageWidth = 20
	PageWidth    = 80
)

// PageWidthOf returns the width of lines for w.
func PageWidthOf(w io.Writer) int {
	if columns := columnsOf(w); columns > 0 {
		return min(max(columns, MinPageWidth), PageWidth)
	}
	return PageWidth
}

// columnsOf returns the width of w, or 0 if it is not a terminal.
func columnsOf(w io.Writer) int {
	if f, ok := w.(*os.File); ok {
		if width, _, err := term.GetSize(int(f.Fd())); err == nil {
			return width
		}
	}
	return 0
}
