package console

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

// Printer writes one result per line, as text or JSON. Output is buffered: call Flush after each
// batch, which also returns the first write error. Each line is written atomically, because service
// handlers print from their own goroutines.
type Printer struct {
	W    *sharedBuffer
	JSON bool
	Now  func() time.Time

	keys *eventKeys // nil without security
}

// NewPrinter returns a printer of text, or of JSON objects.
func NewPrinter(w io.Writer, asJSON bool) *Printer {
	return &Printer{W: &sharedBuffer{w: w, columns: columnsOf(w), terminal: IsAnyTerminal(w)}, JSON: asJSON, Now: time.Now}
}

// bufferSize is the amount of output at which a Printer flushes itself.
const bufferSize = 32 << 10

// sharedBuffer is a buffered writer that is safe for concurrent use. Unlike a bufio.Writer, it never
// splits a write, and it still passes data on after an error, so that the stream can count the lost lines.
type sharedBuffer struct {
	terminal bool
	columns  int // width of the terminal, or 0

	mu      sync.Mutex
	w       io.Writer // guarded by mu
	pending []byte    // guarded by mu
	err     error     // guarded by mu; the first write error
}

func (b *sharedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.pending)+len(p) > bufferSize {
		b.flush()
	}
	if len(p) > bufferSize {
		b.write(p)
	} else {
		b.pending = append(b.pending, p...)
	}
	if b.err != nil {
		return 0, b.err
	}
	return len(p), nil
}

// Flush writes any buffered data and returns the first write error.
func (b *sharedBuffer) Flush() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.flush()
	return b.err
}

func (b *sharedBuffer) flush() {
	if len(b.pending) > 0 {
		b.write(b.pending)
		b.pending = b.pending[:0]
	}
}

func (b *sharedBuffer) write(p []byte) {
	if _, err := b.w.Write(p); b.err == nil {
		b.err = err
	}
}

// Flush writes any buffered data and returns the first write error.
func (p *Printer) Flush() error { return p.W.Flush() }

// Linef prints a line of text. It does nothing in JSON mode.
//
//go:noinline // saves space
func (p *Printer) Linef(format string, args ...any) {
	if !p.JSON {
		_, _ = fmt.Fprintf(p.W, format+"\n", args...) // Flush reports the error.
	}
}

// Paragraph prints indented text, wrapped if the output is a terminal.
func (p *Printer) Paragraph(indent, text string) {
	lines := []string{text}
	if p.W.columns > 0 {
		lines = Wrap(text, max(p.W.columns, MinPageWidth)-len(indent))
	}
	for _, line := range lines {
		p.Linef("%s%s", indent, line)
	}
}

// Object prints a line of JSON. It does nothing in text mode.
func (p *Printer) Object(v any) {
	if p.JSON {
		_, _ = p.W.Write(JSONLine(v)) // Flush reports the error.
	}
}

// Ready prints the name and ID of this node.
func (p *Printer) Ready(node *zyre.Node) {
	p.Object(JSONReady(node))
	p.ReadyLine(node)
}

// ReadyLine is like Ready, but prints nothing as JSON. It is for commands whose JSON already begins with READY.
func (p *Printer) ReadyLine(node *zyre.Node) {
	p.Linef("%s %-7s %s %s", p.Clock(), "READY", NameWithID(node.Name(), node.ID()), *JSONReady(node).Endpoint)
}

// Event prints one event.
func (p *Printer) Event(ev *zyre.Event) {
	p.Track(ev)
	if p.JSON {
		p.Object(JSONEventOf(ev, p.IdentityOf(ev.Peer)))
		return
	}
	who := NameWithID(ev.Name, ev.Peer)
	if ev.Kind == zyre.Enter {
		who += p.IdentityOf(ev.Peer).Remark()
	}
	line := fmt.Appendf(nil, "%s %-7s %s%s", p.Clock(), ev.Kind, who, detail(ev))
	if ev.Kind == zyre.Whisper || ev.Kind == zyre.Shout {
		for _, f := range ev.Frames {
			line = p.appendFrame(append(line, ' '), f)
		}
	}
	_, _ = p.W.Write(append(line, '\n')) // Flush reports the error.
}

// appendFrame appends a message in quotes. A long one is abbreviated only on a terminal: elsewhere, the output may be
// its only copy.
func (p *Printer) appendFrame(dst, frame []byte) []byte {
	if p.W.terminal {
		return append(dst, abbreviated(frame)...)
	}
	return appendQuoted(dst, frame)
}

const clockLayout = "15:04:05.000"

// Clock returns the time of day for the start of a line.
func (p *Printer) Clock() string { return p.Now().Format(clockLayout) }

// detail returns the part of an event's line that follows the kind and the peer, and precedes the frames.
func detail(ev *zyre.Event) string {
	var b strings.Builder
	if ev.Group != "" {
		b.WriteString(" " + Escape(ev.Group))
	}
	switch ev.Kind {
	case zyre.Enter:
		b.WriteString(" " + Escape(ev.Endpoint))
		for _, k := range slices.Sorted(maps.Keys(ev.Headers)) {
			b.WriteString(" " + Escape(k) + "=" + Escape(ev.Headers[k]))
		}
	case zyre.Exit:
		b.WriteString(" " + ev.Reason)
		if ev.Lost > 0 {
			fmt.Fprintf(&b, ", %d of our messages may be lost", ev.Lost)
		}
	}
	return b.String()
}
