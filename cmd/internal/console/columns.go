package console

import (
	"io"
	"slices"
	"strings"

	"github.com/clipperhouse/displaywidth"
)

// onScreen measures text in terminal columns. Escape sequences take none.
var onScreen = displaywidth.Options{ControlSequences: true}

// Limits on the width of a truncatable cell, in terminal columns. One peer's long text must not
// widen every row; --json prints it in full.
const (
	maxCell = 48
	minCell = 12
)

// WriteTable writes rows with aligned columns. On a terminal, the columns whose indexes are in long are truncated,
// more so if w is a Printer's output and the terminal is narrow. Elsewhere, a long cell shifts the rest of its row.
func WriteTable(w io.Writer, rows [][]string, long ...int) error {
	var widths []int
	for _, row := range rows {
		for i, cell := range row {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			widths[i] = max(widths[i], onScreen.String(cell))
		}
	}
	for _, i := range long {
		widths[i] = min(widths[i], maxCell)
	}
	out, isPrinter := w.(*sharedBuffer)
	isTerminal := IsAnyTerminal(w) || isPrinter && out.terminal
	if isPrinter && out.columns > 0 {
		narrow(widths, long, out.columns)
	}
	var b strings.Builder
	for _, row := range rows {
		for i, cell := range row {
			if isTerminal {
				cell = Fit(cell, widths[i])
			}
			b.WriteString(cell)
			if i < len(row)-1 {
				b.WriteString(strings.Repeat(" ", max(widths[i]-onScreen.String(cell), 0)+len(gap)))
			}
		}
		b.WriteByte('\n')
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// WithColumn inserts a column at index i, unless all of its cells are empty. The first row contains
// the headings.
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

// ColumnsOf returns the indexes of the wanted headings.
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

// narrow shrinks the widest of the long columns until a row fits in limit, or all are down to
// minCell.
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
	for word := range strings.FieldsSeq(s) {
		switch {
		case line == "":
			line = word
		case onScreen.String(line)+1+onScreen.String(word) > width:
			lines = append(lines, line)
			line = word
		default:
			line += " " + word
		}
	}
	return append(lines, line)
}

// Fit truncates s to width columns.
func Fit(s string, width int) string {
	if width < 1 {
		return ""
	}
	return onScreen.TruncateString(s, width, "…")
}

// FitEnd is like Fit, but keeps the end of s, which is the more informative part of a path.
func FitEnd(s string, width int) string {
	remaining := onScreen.String(s)
	if remaining <= width {
		return s
	}
	if width < 1 {
		return ""
	}
	for clusters := onScreen.StringGraphemes(s); remaining >= width && clusters.Next(); {
		remaining -= clusters.Width()
		s = s[len(clusters.Value()):]
	}
	return "…" + s
}
