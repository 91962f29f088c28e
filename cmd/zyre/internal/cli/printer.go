package cli

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/safetext"
	"github.com/zyremesh/go-zyre/zyre"
)

// Printer writes results, one a line, as text or as JSON objects. It buffers, so call
// Flush after each batch. Flush returns the first error. Handlers of services print from
// their own goroutines, so each line is written as a whole.
type Printer struct {
	W    *sharedBuffer
	JSON bool
	Now  func() time.Time

	keys *eventKeys // nil without security
}

// NewPrinter returns a printer of text, or of JSON objects.
func NewPrinter(w io.Writer, asJSON bool) *Printer {
	return &Printer{W: &sharedBuffer{w: bufio.NewWriter(w), columns: columnsOf(w), terminal: isAnyTerminal(w)}, JSON: asJSON, Now: time.Now}
}

// sharedBuffer is a buffer that goroutines may use at the same time.
type sharedBuffer struct {
	terminal bool
	columns  int // of the terminal that it writes to, or 0

	mu sync.Mutex
	w  *bufio.Writer // guarded by mu
}

func (b *sharedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.w.Write(p)
}

// Flush writes what is buffered and returns the first error of the output.
func (b *sharedBuffer) Flush() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.w.Flush()
}

// Flush writes what is buffered and returns the first error of the output.
func (p *Printer) Flush() error { return p.W.Flush() }

// Linef prints a line of text, and nothing with --json.
func (p *Printer) Linef(format string, args ...any) {
	if !p.JSON {
		_, _ = fmt.Fprintf(p.W, format+"\n", args...) // the error sticks to w
	}
}

// Paragraph prints text with indent before each line. Only a terminal gets more than one
// line.
func (p *Printer) Paragraph(indent, text string) {
	lines := []string{text}
	if p.W.columns > 0 {
		lines = Wrap(text, max(p.W.columns, MinPageWidth)-len(indent))
	}
	for _, line := range lines {
		p.Linef("%s%s", indent, line)
	}
}

// Object prints a line of JSON, and nothing without --json.
func (p *Printer) Object(v any) {
	if !p.JSON {
		return
	}
	var line bytes.Buffer
	enc := json.NewEncoder(&line)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(v); err != nil {
		panic("invariant: cli: a line of JSON can be encoded: " + err.Error())
	}
	_, _ = p.W.Write(safetext.JSON(line.Bytes())) // the error sticks to w
}

// Ready prints the name and ID of this node.
func (p *Printer) Ready(node *zyre.Node) {
	endpoint := ""
	if all := node.Endpoints(); len(all) > 0 {
		endpoint = all[0]
	}
	self := ProofOf(node, access.Of(node).Self().Key)
	p.Object(JSONEvent{Type: "READY", Peer: node.ID().String(), Name: node.Name(), Endpoint: &endpoint, Proof: self})
	p.Linef("%s %-7s %s %s", p.Clock(), "READY", NameWithID(node.Name(), node.ID()), endpoint)
}

// Event prints one event.
func (p *Printer) Event(ev *zyre.Event) {
	p.Track(ev)
	if p.JSON {
		j := jsonOf(ev)
		j.Proof = p.ProofOf(ev.Peer)
		p.Object(j)
		return
	}
	who := NameWithID(ev.Name, ev.Peer)
	if ev.Kind == zyre.Enter {
		who += p.ProofOf(ev.Peer).Remark()
	}
	p.Linef("%s %-7s %s%s", p.Clock(), ev.Kind, who, detail(ev))
}

// Clock returns the time of day for the start of a line.
func (p *Printer) Clock() string { return p.Now().Format("15:04:05.000") }

// detail returns the text of an event after its kind and its peer.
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
	case zyre.Whisper, zyre.Shout:
		for _, f := range ev.Frames {
			b.WriteString(" " + quoted(f))
		}
	}
	return b.String()
}

// JSONEvent is an event as --json prints it, with the fields in this order. A nil pointer
// means that this kind of event does not have the field.
type JSONEvent struct {
	Type     string             `json:"type"`
	Peer     string             `json:"peer"`
	Name     string             `json:"name"`
	Headers  *map[string]string `json:"headers,omitempty"`
	Endpoint *string            `json:"endpoint,omitempty"`
	Group    string             `json:"group,omitempty"`
	Frames   *[]string          `json:"frames,omitempty"`
	Frames64 *[][]byte          `json:"frames64,omitempty"`
	Reason   string             `json:"reason,omitempty"`
	Lost     int                `json:"lost,omitempty"`
	Proof
}

func jsonOf(ev *zyre.Event) JSONEvent {
	j := JSONEvent{
		Type: ev.Kind.String(), Peer: ev.Peer.String(), Name: ev.Name,
		Group: ev.Group, Reason: ev.Reason, Lost: ev.Lost,
	}
	switch ev.Kind {
	case zyre.Enter:
		headers := ev.Headers
		if headers == nil {
			headers = map[string]string{}
		}
		j.Headers, j.Endpoint = &headers, &ev.Endpoint
	case zyre.Whisper, zyre.Shout:
		j.setFrames(ev.Frames)
	}
	return j
}

// setFrames chooses text, or base64 for all frames if one of them is not text.
func (j *JSONEvent) setFrames(frames [][]byte) {
	texts := make([]string, len(frames))
	for i, f := range frames {
		if !utf8.Valid(f) {
			j.Frames64 = &frames // encoding/json writes bytes as base64
			return
		}
		texts[i] = string(f)
	}
	j.Frames = &texts
}
