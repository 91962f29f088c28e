package main

import (
	"bytes"
	"fmt"
	"html"
	"regexp"
	"strings"
	"time"
)

// The geometry of the terminal window, in pixels except for rows.
const (
	rows       = 24
	rowHeight  = 19
	margin     = 16
	textWidth  = 690 // 80 columns of a 14 px monospace font
	textHeight = rows * rowHeight
)

// finalPause is how long the last screen stays before the animation repeats.
const finalPause = 6 * time.Second

// heading matches the numbered steps of the demo. It highlights these only on a terminal.
var heading = regexp.MustCompile(`^\d+\. `)

// render returns an SVG that shows a prompt with title, and then each line at its time.
//
// All text is drawn once. One CSS animation scrolls it, and another moves a cover over the lines
// that have not been printed yet. A viewer without animations therefore shows the first screen.
func render(title string, output []line) []byte {
	lines := append([]line{{text: "$ " + title}}, output...)
	total := lines[len(lines)-1].at + finalPause
	width := textWidth + 2*margin
	height := textHeight + 2*margin

	var b bytes.Buffer
	fmt.Fprintf(&b, `<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" viewBox="0 0 %[1]d %[2]d" role="img">`+"\n", width, height)
	fmt.Fprintf(&b, "<title>%s</title>\n<style>\n", html.EscapeString(title))
	b.WriteString("text{font:14px ui-monospace,Menlo,Consolas,'DejaVu Sans Mono',monospace;fill:#d0d7de;white-space:pre}\n")
	b.WriteString("rect{fill:#161b22}\n.step{fill:#fff;font-weight:bold}\n.result{fill:#7ee787}\n")
	writeAnimation(&b, "scroll", lines, total, func(shown int) int { return -max(shown-rows, 0) })
	writeAnimation(&b, "cover", lines, total, func(shown int) int { return shown + rows })
	b.WriteString("@media (prefers-reduced-motion){.scroll,.cover{animation:none}}\n</style>\n")
	fmt.Fprintf(&b, `<rect width="%d" height="%d" rx="8"/>`+"\n", width, height)
	fmt.Fprintf(&b, `<svg x="%d" y="%[1]d" width="%d" height="%d"><g class="scroll">`+"\n", margin, textWidth, textHeight)
	for i, l := range lines {
		baseline := (i+1)*rowHeight - 5
		fmt.Fprintf(&b, `<text y="%d"%s xml:space="preserve">%s</text>`+"\n", baseline, classOf(l.text), html.EscapeString(l.text))
	}
	// The cover rests above the window, where it hides nothing.
	fmt.Fprintf(&b, `<rect class="cover" y="%d" width="%d" height="%d"/>`+"\n", -textHeight, textWidth, textHeight)
	b.WriteString("</g></svg>\n</svg>\n")
	return b.Bytes()
}

// writeAnimation writes the CSS that moves the class name down by offset(n) rows when n lines
// have been printed. If lines share a keyframe, the last one wins.
func writeAnimation(b *bytes.Buffer, name string, lines []line, total time.Duration, offset func(shown int) int) {
	fmt.Fprintf(b, ".%s{animation:%[1]s %.2fs step-end infinite}\n@keyframes %[1]s{", name, total.Seconds())
	for i, l := range lines {
		percent := 100 * l.at.Seconds() / total.Seconds()
		fmt.Fprintf(b, "%.2f%%{transform:translateY(%dpx)}", percent, offset(i+1)*rowHeight)
	}
	b.WriteString("}\n")
}

// classOf returns the class attribute of a line, or nothing for plain text.
func classOf(text string) string {
	switch {
	case heading.MatchString(text), strings.HasPrefix(text, "$ "):
		return ` class="step"`
	case strings.HasPrefix(text, "  "):
		return ` class="result"`
	}
	return ""
}
