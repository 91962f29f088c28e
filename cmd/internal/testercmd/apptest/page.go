package apptest

import (
	_ "embed" // embeds the page
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/tester/reportpage"
)

//go:embed page.html
var pageText string

// The resolution of the chart.
const (
	ticksPerLane = 300 // marks for output
	axisLabels   = 8   // at most
)

// A lane is the row of a host, the workload or the check in the chart.
type lane struct {
	Name  string
	Hue   int
	Marks []mark
}

// A mark is a fault, a line or a failure in a lane.
type mark struct {
	Class       string
	Left, Width float64 // percent of the total time
	Label       string
	Title       string
	Row         int // the index of its event
}

// A chart is the graphical overview of the timeline.
type chart struct {
	Lanes []*lane
	Axis  []mark
	total time.Duration
}

// HTML writes the report as a self-contained page.
func (r *Report) HTML(w io.Writer) error {
	page, err := reportpage.Parse(pageText, nil)
	if err != nil {
		return err
	}
	events := r.timeline()
	return page.Execute(w, struct {
		*Report
		Title, Repeat string
		Chart         *chart
		Events        []Event
	}{
		Report: r,
		Title:  usertext.Line(Quote(r.Config.Command...)),
		Repeat: usertext.Lines(r.Config.CommandLine()),
		Chart:  newChart(&r.Config, events),
		Events: events,
	})
}

func newChart(cfg *Config, events []Event) *chart {
	c := &chart{total: time.Second}
	if len(events) > 0 {
		c.total = max(c.total, events[len(events)-1].At)
	}
	for number := 1; number <= cfg.Hosts; number++ {
		const goldenAngle = 137 // keeps the colors of neighbors apart
		c.Lanes = append(c.Lanes, &lane{Name: HostName(number), Hue: (80 + number*goldenAngle) % 360})
	}
	if cfg.Ready != "" {
		c.Lanes = append(c.Lanes, &lane{Name: readyName, Hue: 180})
	}
	if cfg.Workload != "" {
		c.Lanes = append(c.Lanes, &lane{Name: workloadName, Hue: 290})
	}
	if cfg.Check != "" {
		c.Lanes = append(c.Lanes, &lane{Name: checkName, Hue: 40})
	}
	for row, e := range events {
		if e.Type == Fault {
			c.addFault(events, row)
		}
	}
	for _, l := range c.Lanes {
		c.addLines(l, events)
	}
	step := axisStep(c.total)
	for at := time.Duration(0); at < c.total; at += step {
		c.Axis = append(c.Axis, mark{Left: c.percent(at), Label: shortDuration(at)})
	}
	return c
}

func (c *chart) percent(d time.Duration) float64 { return float64(d*10_000/c.total) / 100 }

// addFault adds the fault that begins in a row to the lanes of its hosts.
func (c *chart) addFault(events []Event, row int) {
	e := events[row]
	m := mark{Class: "of-host", Left: c.percent(e.At), Label: string(e.Kind), Title: e.Text, Row: row}
	if !slices.Contains(hostKinds, e.Kind) {
		m.Class = "of-network"
	}
	until := c.total
	heals := func(later Event) bool {
		return later.Type == Healed && later.Kind == e.Kind && later.Arguments == e.Arguments
	}
	if i := slices.IndexFunc(events[row:], heals); i >= 0 {
		until = events[row+i].At
	}
	m.Width = c.percent(until - e.At)
	for i, l := range c.Lanes {
		isNamedWorkload := e.Workload && l.Name == workloadName
		if isNamedWorkload || slices.Contains(e.Hosts, i+1) {
			l.Marks = append(l.Marks, m)
		}
	}
}

// addLines adds the output and the failures of a lane's source.
func (c *chart) addLines(l *lane, events []Event) {
	var free time.Duration // lines before this time are too close to the last mark
	for row, e := range events {
		overlapsLastMark := e.Type != Failed && e.At < free
		if e.Source != l.Name || overlapsLastMark {
			continue
		}
		free = e.At + c.total/ticksPerLane
		m := mark{Class: "line", Left: c.percent(e.At), Title: fmt.Sprintf("%.2f s: %.200s", e.At.Seconds(), e.Text), Row: row}
		if e.Type == Failed {
			m.Class = "failure"
		}
		l.Marks = append(l.Marks, m)
	}
}

// axisStep returns a round time between the labels of an axis.
func axisStep(total time.Duration) time.Duration {
	for _, unit := range []time.Duration{time.Second, time.Minute, time.Hour} {
		for _, count := range []time.Duration{1, 2, 5, 10, 30} {
			if total <= count*unit*axisLabels {
				return count * unit
			}
		}
	}
	return total
}
