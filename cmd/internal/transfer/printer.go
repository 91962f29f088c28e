package transfer

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// progressInterval is the shortest time between two progress reports.
const progressInterval = 250 * time.Millisecond

const barCells = 20

// barText returns the progress of a file as one line of at most width columns.
func barText(file string, at, size, rate int64, width int) string {
	state := usertext.Size(at) + " " + usertext.Size(rate) + "/s"
	if size > 0 {
		at = min(at, size)
		done := int(at * barCells / size)
		state = fmt.Sprintf("[%s%s] %d%% of %s %s/s", strings.Repeat("#", done), strings.Repeat(".", barCells-done),
			at*100/size, usertext.Size(size), usertext.Size(rate))
	}
	return console.FitEnd(console.Escape(file), max(width-len(state)-2, 0)) + " " + state
}

// maxListed is how many names ShortList prints.
const maxListed = 10

// ShortList joins the first maxListed names, and counts the others.
func ShortList(names []string) string { return console.List(names, maxListed) }

// Printer prints transfer events. On a terminal, the last line is a progress bar, which is cleared
// before anything else is printed. It is not safe for concurrent use.
type Printer struct {
	*console.Printer
	// LabelOf, if not nil, returns the label of the version that an event is about.
	LabelOf func(*content.Event) string
	// Bar is the terminal that shows the progress bar, or nil.
	Bar io.Writer

	queue        <-chan content.Event // see Batch
	shown        bool                 // the bar is on the terminal
	lastProgress time.Time            // when progress was last printed
	file         string               // the file of that progress
	began        time.Time            // when its progress was first printed
	from         int64                // its progress then, in bytes
}

// NewPrinter returns a printer that uses out, which writes to w.
func NewPrinter(out *console.Printer, w io.Writer) *Printer {
	p := &Printer{Printer: out}
	if console.IsTerminal(w) && !out.JSON {
		p.Bar = w
	}
	return p
}

// Batch lets the lines of events share one write while more events are queued, except on a terminal. The
// caller must keep passing the events to PrintEvent until it calls end, which sets *err unless that is set.
func (p *Printer) Batch(events <-chan content.Event) (end func(err *error)) {
	if p.Bar == nil {
		p.queue = events
	}
	return func(err *error) {
		p.queue = nil
		*err = cmp.Or(*err, p.Flush())
	}
}

// flushBatch flushes the output, unless another event is about to be printed.
func (p *Printer) flushBatch() error {
	if len(p.queue) > 0 {
		return nil
	}
	return p.Flush()
}

// PrintEvent prints an event.
func (p *Printer) PrintEvent(ev *content.Event) error {
	if ev.Kind == content.Progress {
		return p.Progress(ev.File.Path, ev.Offset, ev.File.Size, p.jsonOf(ev))
	}
	p.AddEvent(ev)
	return p.flushBatch()
}

// AddEvent is like PrintEvent for an event other than progress, but leaves the flush to the caller.
func (p *Printer) AddEvent(ev *content.Event) {
	p.Clear()
	p.Object(p.jsonOf(ev))
	p.Linef("%s %-9s %s", p.Clock(), ev.Kind, Describe(ev))
}

func (p *Printer) jsonOf(ev *content.Event) JSONEvent {
	asJSON := JSONOf(ev)
	if p.JSON && p.LabelOf != nil && asJSON.SHA256 != "" {
		asJSON.Label = p.LabelOf(ev)
	}
	return asJSON
}

// Progress prints the progress of a file, at most once per progressInterval. at is the number of
// bytes transferred, and size is the total. With --json, it prints asJSON instead of a bar.
func (p *Printer) Progress(file string, at, size int64, asJSON any) error {
	now := p.Now()
	if file != p.file || at < p.from {
		p.file = file
		p.began = now
		p.from = at
	}
	if now.Sub(p.lastProgress) < progressInterval {
		return p.flushBatch()
	}
	p.lastProgress = now
	p.Object(asJSON)
	if p.Bar != nil {
		rate := float64(at-p.from) / max(now.Sub(p.began).Seconds(), 0.001)
		p.draw(barText(file, at, size, int64(rate), console.PageWidthOf(p.Bar)))
	}
	return p.Flush()
}

// Status shows text in place of the progress bar. It does nothing without a terminal.
func (p *Printer) Status(text string) error {
	if now := p.Now(); p.Bar != nil && now.Sub(p.lastProgress) >= progressInterval {
		p.lastProgress = now
		p.draw(console.Fit(text, console.PageWidthOf(p.Bar)-1))
	}
	return p.Flush()
}

func (p *Printer) draw(text string) {
	p.shown = true
	_, _ = io.WriteString(p.W, "\r"+text+"\x1b[K") // w retains the error
}

// Clear erases the progress bar.
func (p *Printer) Clear() {
	if p.shown {
		_, _ = io.WriteString(p.W, "\r\x1b[K") // w retains the error
		p.shown = false
	}
}
