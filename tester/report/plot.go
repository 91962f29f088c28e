package report

import (
	"fmt"
	"html/template"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/tester/tally"
)

// The sizes of a plot, in pixels.
const (
	plotWidth  = 860
	plotHeight = 150
	plotLeft   = 60
	plotBottom = 18
	plotTop    = 8
)

// series is one line of a plot.
type series struct {
	name  string
	color string
	of    func(tally.Second) int
}

// plot draws values for each second as lines, with marks for the faults.
func (r *Report) plot(lines ...series) template.HTML {
	n := len(r.Seconds)
	top := 1
	for _, s := range r.Seconds {
		for _, l := range lines {
			top = max(top, l.of(s))
		}
	}
	x := func(second float64) float64 {
		return plotLeft + second*(plotWidth-plotLeft-10)/float64(max(n-1, 1))
	}
	y := func(v int) float64 {
		return plotTop + float64(plotHeight-plotTop-plotBottom)*(1-float64(v)/float64(top))
	}
	var b strings.Builder
	fmt.Fprintf(&b, `<svg viewBox="0 0 %d %d" role="img">`, plotWidth, plotHeight)
	fmt.Fprintf(&b, `<path class="axis" d="M%d %.1fH%d M%d %.1fH%d"/>`, plotLeft, y(0), plotWidth-10, plotLeft, y(top), plotWidth-10)
	fmt.Fprintf(&b, `<text x="%d" y="%.1f" class="end">%d</text><text x="%d" y="%.1f" class="end">0</text>`,
		plotLeft-6, y(top)+4, top, plotLeft-6, y(0)+4)
	for step, at := tick(n-1), 0; at <= n-1; at += step {
		fmt.Fprintf(&b, `<text x="%.1f" y="%d" class="mid">%d s</text>`, x(float64(at)), plotHeight-4, at)
	}
	for _, f := range r.Faults {
		class := "fault"
		if f.Over {
			class = "over"
		}
		fmt.Fprintf(&b, `<path class="%s" d="M%.1f %dV%.1f"><title>%s</title></path>`, class, x(f.At.Seconds()), plotTop, y(0),
			usertext.XML(fmt.Sprintf("%v: %s", f.At.Round(10*time.Millisecond), f.Text)))
	}
	for _, l := range lines {
		var points strings.Builder
		for i, s := range r.Seconds {
			fmt.Fprintf(&points, "%.1f,%.1f ", x(float64(i)), y(l.of(s)))
		}
		fmt.Fprintf(&b, `<polyline points="%s" stroke="%s"/>`, strings.TrimSpace(points.String()), l.color)
	}
	b.WriteString("</svg>")
	return template.HTML(b.String()) // it contains only numbers and escaped text
}

// tick returns the seconds between two labels, for a plot of that many seconds.
func tick(seconds int) int {
	for _, step := range []int{1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800} {
		if seconds <= 10*step {
			return step
		}
	}
	return 3600 * (1 + seconds/36000)
}

// chart is a plot with its title and key.
type chart struct {
	Title string
	Keys  []key
	Plot  template.HTML
}

// key is the color and the meaning of a line.
type key struct{ Name, Colour string }

func (r *Report) chart(title string, lines ...series) chart {
	c := chart{Title: title, Plot: r.plot(lines...)}
	for _, l := range lines {
		c.Keys = append(c.Keys, key{l.name, l.color})
	}
	return c
}

func (r *Report) charts() []chart {
	return []chart{
		r.chart("Nodes", series{"running", "#27c", func(s tally.Second) int { return s.Nodes }}),
		r.chart("Pairs of nodes",
			series{"both running", "#aaa", func(s tally.Second) int { return s.Nodes * max(s.Nodes-1, 0) }},
			series{"connected", "#282", func(s tally.Second) int { return s.Peers }}),
		r.chart("Messages per second",
			series{"delivered", "#27c", func(s tally.Second) int { return s.Delivered }},
			series{"sent", "#d70", func(s tally.Second) int { return s.Sent }}),
		r.chart("Messages per second that may be lost", // mostly at the end, when all nodes stop
			series{"reported by EXIT", "#c22", func(s tally.Second) int { return s.Lost }}),
	}
}
