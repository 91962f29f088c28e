package bench

import (
	"bufio"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
)

// RoleHeader is the header in which a benchmark node announces its role, such as "sink" or "echo".
const RoleHeader = "X-BENCH"

// figure is one result. Value is a json.Number or a string.
type figure struct {
	Name  string `json:"name"`
	Value any    `json:"value"`
	Unit  string `json:"unit"`
}

// number returns the value, or 0 if it is a string.
func (f figure) number() float64 {
	switch v := f.Value.(type) {
	case float64: // as encoding/json reads it
		return v
	case json.Number:
		n, _ := v.Float64()
		return n
	}
	return 0
}

// printFigure prints one result.
func printFigure(p *console.Printer, name, value, unit string) {
	p.Linef("%s %s %s", name, value, unit)
	if !p.JSON {
		return
	}
	f := figure{name, value, unit}
	if _, err := strconv.ParseFloat(value, 64); err == nil {
		f.Value = json.Number(value)
	}
	p.Object(f)
}

// printRate prints the rate of n items over the duration in, per second.
func printRate(p *console.Printer, name string, n float64, in time.Duration, unit string) {
	perSecond := n / max(in, time.Microsecond).Seconds()
	printFigure(p, name, fmt.Sprintf("%.0f", perSecond), unit)
}

// newLatencies returns a histogram for durations of up to a minute, in nanoseconds, with three
// significant digits.
func newLatencies() *hdrhistogram.Histogram {
	return hdrhistogram.New(1, int64(time.Minute), 3)
}

// printLatencies prints the median and the 99th percentile.
func printLatencies(p *console.Printer, h *hdrhistogram.Histogram) {
	printQuantile(p, "rtt_p50", h, 50)
	printQuantile(p, "rtt_p99", h, 99)
}

func printQuantile(p *console.Printer, name string, h *hdrhistogram.Histogram, at float64) {
	us := float64(h.ValueAtQuantile(at)) / float64(time.Microsecond)
	printFigure(p, name, fmt.Sprintf("%.0f", us), "us")
}

// eachFigure calls see for each result that a child process prints. If the process fails, the error
// includes the last line of its standard error.
func eachFigure(c *lifecycle.Child, see func(figure)) error {
	lines := bufio.NewScanner(c.Out)
	for lines.Scan() {
		var f figure
		if json.Unmarshal(lines.Bytes(), &f) == nil && f.Name != "" {
			see(f)
		}
	}
	err := c.Wait()
	if err != nil {
		says := strings.TrimSpace(c.Stderr.String())
		err = fmt.Errorf("%w: %s", err, says[strings.LastIndexByte(says, '\n')+1:])
	}
	return err
}
