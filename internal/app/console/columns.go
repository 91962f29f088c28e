package console

import (
	"io"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// Limits of a cell that can be cut, in columns of the terminal. A long text of a peer
// must not make every row as wide; --json prints all of it.
const (
	maxCell = 48
	minCell = 12
)

// WriteTable writes rows with their columns aligned. It cuts the cells of the columns
// in long, further if w is the output of a Printer on a narrow terminal.
func WriteTable(w io.Writer, rows [][]string, long ...int) error {
	var widths []int
	for _, row := range rows {
		for i, cell := range row {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			widths[i] = max(widths[i], ansi.StringWidth(cell))
		}
	}
	for _, i := range long {
		widths[i] = min(widths[i], maxCell)
	}
	if out, ok := w.(*sharedBuffer); ok && out.columns > 0 {
		narrow(widths, long, out.columns)
	}
	var b strings.Builder
	for _, row := range rows {
		for i, cell := range row {
			cell = Fit(cell, widths[i])
			b.WriteString(cell)
			if i < len(row)-1 {
				b.WriteString(strings.Repeat(" ", widths[i]-ansi.StringWidth(cell)+len(gap)))
			}
		}
		b.WriteByte('\n')
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// WithColumn inserts a column at index i into a table whose first row has the heads, unless all
// its cells are empty.
func WithColumn(rows [][]string, i int, head string, cells []string) [][]string {
	if !slices.ContainsFunc(cells, func(cell string) bool { return cell != "" }) {
		return rows
	}
	wider := [][]string{slices.Insert(slices.Clone(rows[0]), i, head)}
	for k, cell := range cells {
		wider = append(wider, slices.Insert(slices.Clone(rows[k+1]), i, Cell(cell)))
	}
	return wider
}

// ColumnsOf returns the indexes of the heads that are among wanted.
func ColumnsOf(heads []string, wanted ...string) (indexes []int) {
	for i, head := range heads {
		if slices.Contains(wanted, head) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// gap separates the columns of a table.
const gap = "  "

// narrow takes from the widest of the long columns until a row fits in limit, or all of
// them have minCell.
func narrow(widths []int, long []int, limit int) {
	total := len(gap) * (len(widths) - 1)
	for _, width := range widths {
		total += width
	}
	for ; total > limit && len(long) > 0; total-- {
		widest := slices.MaxFunc(long, func(a, b int) int { return widths[a] - widths[b] })
		if widths[widest] <= minCell {
			return
		}
		widths[widest]--
	}
}

// Wrap breaks s between words into lines of at most width columns. A longer word has a
// line of its own.
func Wrap(s string, width int) []string {
	var lines []string
	line := ""
	for _, word := range strings.Fields(s) {
		switch {
		case line == "":
			line = word
		case ansi.StringWidth(line)+1+ansi.StringWidth(word) > width:
			lines, line = append(lines, line), word
		default:
			line += " " + word
		}
	}
	return append(lines, line)
}

// Fit cuts the end of s if it takes more columns than width.
func Fit(s string, width int) string { return ansi.Truncate(s, width, "…") }

// FitEnd is like Fit, but cuts the start: the end of a path tells more.
func FitEnd(s string, width int) string {
	if over := ansi.StringWidth(s) - width; over > 0 {
		return ansi.TruncateLeft(s, over+1, "…")
	}
	return s
}
