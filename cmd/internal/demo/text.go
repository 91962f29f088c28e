package demo

import (
	"fmt"
	"io"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

// textWriter writes the narration, wrapped to the terminal's width. It keeps the first write error
// in err.
type textWriter struct {
	out    io.Writer
	width  int
	colors console.Palette
	err    error
}

func newTextWriter(out io.Writer) *textWriter {
	return &textWriter{out: out, width: console.PageWidthOf(out), colors: console.PaletteOf(out)}
}

func (n *textWriter) write(s string) {
	if n.err == nil {
		_, n.err = io.WriteString(n.out, s)
	}
}

// title writes a heading.
func (n *textWriter) title(s string) { n.write("\n" + n.colors.Strong(s) + "\n") }

// para writes a paragraph.
func (n *textWriter) para(s string) {
	for _, line := range console.Wrap(s, n.width) {
		n.write(line + "\n")
	}
}

// command writes a command line, which is never wrapped, so that it can be copied.
func (n *textWriter) command(s string) { n.write("  " + s + "\n") }

// fact writes a bullet point about an observed event.
func (n *textWriter) fact(format string, args ...any) {
	mark := "  " + n.colors.Good("*") + " "
	for _, line := range console.Wrap(fmt.Sprintf(format, args...), n.width-4) {
		n.write(mark + line + "\n")
		mark = "    "
	}
}
