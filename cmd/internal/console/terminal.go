package console

import (
	"io"
	"os"

	"golang.org/x/term"
)

// FileOf returns the file that w writes to, or nil. A writer that wraps a file reveals it with a method
// File. The file is for querying a terminal and for child processes; write to w itself.
func FileOf(w io.Writer) *os.File {
	switch w := w.(type) {
	case *os.File:
		return w
	case interface{ File() *os.File }:
		return w.File()
	}
	return nil
}

// IsTerminal reports whether w is a terminal that supports ANSI escape codes.
func IsTerminal(w io.Writer) bool {
	return IsAnyTerminal(w) && os.Getenv("TERM") != "dumb" && enableEscapes(FileOf(w))
}

// IsAnyTerminal reports whether w is a terminal, regardless of its capabilities.
func IsAnyTerminal(w io.Writer) bool {
	f := FileOf(w)
	return f != nil && term.IsTerminal(int(f.Fd()))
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
	if f := FileOf(w); f != nil {
		if width, _, err := term.GetSize(int(f.Fd())); err == nil {
			return width
		}
	}
	return 0
}
