// Package benchcmd has the command bench and its measurements.
package benchcmd

import (
	"encoding/json"
	"fmt"
	"strconv"
	"time"

	"bufio"
	"strings"

	"github.com/HdrHistogram/hdrhistogram-go"
	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
)

// Bounds of the benchmarks: larger values give no better figures.
const (
	maxCount   = 1_000_000_000
	maxSize    = 32 << 20
	maxNodes   = 1000
	maxSeconds = 3600
)

// benchHeader tells the benchmarks' nodes from each other.
const benchHeader = "X-BENCH"

// New returns the command "bench".
func New() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "bench",
		Short: "Measure rate, round trip, memory and idle cost",
		Long: `Measure the mesh. Every figure is one line, "name value unit", on standard
output; progress goes to standard error. Run sink and flood, or echo and rtt, in
two terminals: they find each other. The other measurements need one command.
floor moves the same frames over bare loopback TCP, for comparison. all measures
everything, and the floor with it.`,
		Example: `  zyre bench sink 1000000 --interface lo       # in one terminal
  zyre bench flood 1000000 64 --interface lo   # in another
  zyre bench floor rate 1000000 64
  zyre bench mesh 50 10`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return console.Usagef("%s wants one of all, sink, flood, echo, rtt, floor, mesh, fan, load, storm, files", cmd.CommandPath())
			}
			return cli.NoSuchCommand(cmd, args)
		},
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newBenchSink(), newBenchFlood(), newBenchEcho(), newBenchRTT(),
		newBenchFloor(), newFloorPeer(), newBenchMesh(), newMeshPart(), newBenchFan(),
		newBenchLoad(), newLoadPeers(), newBenchStorm(), newStormSink(), newBenchFiles(), newBenchAll())
	profiled(cmd)
	return cmd
}

// number parses a positional argument within bounds; name is its name in the usage line.
func number(name, s string, least, most int) (int, error) {
	n, err := strconv.Atoi(s)
	if err != nil || n < least || n > most {
		return 0, console.Usagef("%s %q: want a number from %d to %d", name, s, least, most)
	}
	return n, nil
}

// figure is one result. Value is a json.Number or a text.
type figure struct {
	Name  string `json:"name"`
	Value any    `json:"value"`
	Unit  string `json:"unit"`
}

// number is the value, 0 if it is a text.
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

// printRate prints n things in a time, as things a second.
func printRate(p *console.Printer, name string, n float64, in time.Duration, unit string) {
	perSecond := n / max(in, time.Microsecond).Seconds()
	printFigure(p, name, fmt.Sprintf("%.0f", perSecond), unit)
}

// newLatencies is a histogram of nanoseconds up to a minute, exact to three
// digits.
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

// eachFigure is eachLine for the figures of a benchmark. The error is how the
// process ended, with the last line it said about that.
func eachFigure(c *cli.Child, see func(figure)) error {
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
