package doctor

import (
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/zyre"
)

// writeFindings prints the findings. Those with the same advice share it, because one firewall
// causes a finding for every peer.
func writeFindings(out *console.Printer, findings []zyre.Finding, colors console.Palette) {
	for _, group := range groupByAdvice(findings) {
		out.Linef("")
		for _, f := range group[:min(len(group), maxNamed)] {
			out.Paragraph("", colored(f.Severity, colors)+": "+console.Escape(f.Text))
		}
		if more := len(group) - maxNamed; more > 0 {
			out.Linef("... and %d more like these; --json lists all of them.", more)
		}
		writeAdvice(out, group[0].Advice)
	}
}

// groupByAdvice returns the findings in groups with one severity and advice, in their order.
func groupByAdvice(findings []zyre.Finding) (groups [][]zyre.Finding) {
	for _, f := range findings {
		i := slices.IndexFunc(groups, func(g []zyre.Finding) bool { return g[0].Severity == f.Severity && g[0].Advice == f.Advice })
		if i < 0 || f.Advice == "" {
			groups = append(groups, []zyre.Finding{f})
		} else {
			groups[i] = append(groups[i], f)
		}
	}
	return groups
}

// writeAdvice wraps the prose of each paragraph. It leaves commands on one line, so that they can
// be copied.
func writeAdvice(out *console.Printer, advice string) {
	if advice == "" {
		return
	}
	for paragraph := range strings.SplitSeq(advice, "\n\n") {
		lines := strings.Split(paragraph, "\n")
		out.Paragraph("  ", console.Escape(lines[0]))
		for _, command := range lines[1:] {
			out.Linef("    %s", console.Escape(command))
		}
	}
}

// colored returns the word for a severity in its color.
func colored(s zyre.Severity, colors console.Palette) string {
	word := strings.ToUpper(string(s))
	switch s {
	case zyre.Problem:
		return colors.Bad(word)
	case zyre.Warning:
		return colors.Alarm(word)
	}
	return word
}
