package filemqcmd

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/transfer"
)

// jsonFile is a line of "zyre filemq … --json".
type jsonFile struct {
	Type     string `json:"type"`
	Endpoint string `json:"endpoint,omitempty"`
	Remote   string `json:"remote,omitempty"`
	Key      string `json:"key,omitempty"`
	Path     string `json:"path,omitempty"`
	Name     string `json:"name,omitempty"`
	Size     *int64 `json:"size,omitempty"`
	SHA256   string `json:"sha256,omitempty"`
	Offset   int64  `json:"offset,omitempty"`
	Deleted  bool   `json:"deleted,omitempty"`
	Files    *int   `json:"files,omitempty"`
	Reason   string `json:"reason,omitempty"`
}

// filePrinter prints the events of files. On a terminal, the last line is a progress bar,
// which disappears when something else is printed.
type filePrinter struct {
	*console.Printer
	server       bool
	bar          io.Writer // nil: no terminal
	shown        bool      // a bar is on the terminal
	lastProgress time.Time // when progress was last printed

	path  string // of the file under way
	began time.Time
	from  int64
}

// newFilePrinter makes a printer, with a bar if out is a terminal.
func newFilePrinter(out io.Writer, asJSON, server bool) *filePrinter {
	p := &filePrinter{Printer: console.NewPrinter(out, asJSON), server: server}
	if console.IsTerminal(out) && !asJSON {
		p.bar = out
	}
	return p
}

// started prints the endpoint of a server, or the one that a client connects to.
func (p *filePrinter) started(endpoint, text string) error {
	p.Object(jsonFile{Type: "READY", Endpoint: endpoint})
	p.Linef("%s %-12s %s", p.Clock(), "READY", text)
	return p.Flush()
}

// file prints an event.
func (p *filePrinter) file(ev *filemq.Event) error {
	if ev.Kind == filemq.Progress {
		return p.progress(ev)
	}
	p.clear()
	j := jsonFile{Type: ev.Kind.String(), Path: ev.Path, Reason: ev.Reason, Offset: ev.Offset, Deleted: p.server && ev.Entry.Deleted}
	p.fillPeer(&j, ev)
	switch ev.Kind {
	case filemq.Sent, filemq.Delivered:
		if !ev.Entry.Deleted {
			j.Size = &ev.Entry.Size
			j.SHA256 = ev.Entry.SHA256.String()
		}
	case filemq.Subscribed:
		if p.server {
			j.Files = &ev.Files
		}
	}
	p.Object(j)
	p.Linef("%s %-12s %s", p.Clock(), j.Type, p.text(ev, &j))
	return p.Flush()
}

// fillPeer sets the peer, and the file's name in the inbox.
func (p *filePrinter) fillPeer(j *jsonFile, ev *filemq.Event) {
	if ev.Remote.IsValid() {
		j.Remote = ev.Remote.String()
	}
	if !ev.Key.IsZero() {
		j.Key = ev.Key.String()
	}
	if !p.server {
		j.Name = ev.Entry.Path
	}
}

// text returns an event as text.
func (p *filePrinter) text(ev *filemq.Event, j *jsonFile) string {
	var words []string
	if p.server || ev.Path == "" {
		words = append(words, j.Remote)
	}
	words = append(words, console.Escape(ev.Path))
	switch {
	case j.Deleted:
		words = append(words, "deleted")
	case j.Size != nil:
		words = append(words, console.SizeText(*j.Size))
		if ev.Offset > 0 {
			words = append(words, "of which "+console.SizeText(ev.Offset)+" were there")
		}
	case j.Files != nil:
		words = append(words, fmt.Sprintf("has %d files", *j.Files))
	}
	if ev.Reason != "" {
		words = append(words, console.Escape(console.WithoutPackages(ev.Reason)))
	}
	return strings.Join(strings.Fields(strings.Join(words, " ")), " ")
}

// progress prints the progress of a file, at most once in ProgressInterval.
func (p *filePrinter) progress(ev *filemq.Event) error {
	now := p.Now()
	if ev.Path != p.path || ev.Offset < p.from {
		p.path, p.began, p.from = ev.Path, now, ev.Offset
	}
	if now.Sub(p.lastProgress) < transfer.ProgressInterval {
		return nil
	}
	p.lastProgress = now
	j := jsonFile{Type: ev.Kind.String(), Path: ev.Path, Offset: ev.Offset}
	p.fillPeer(&j, ev)
	if ev.Entry.Size != filemq.Unknown {
		j.Size = &ev.Entry.Size
	}
	p.Object(j)
	if p.bar != nil {
		p.shown = true
		rate := float64(ev.Offset-p.from) / max(now.Sub(p.began).Seconds(), 0.001)
		_, _ = io.WriteString(p.W, "\r"+transfer.BarText(ev, int64(rate), console.PageWidthOf(p.bar))+"\x1b[K") // the error sticks to w
	}
	return p.Flush()
}

// clear removes the bar.
func (p *filePrinter) clear() {
	if p.shown {
		_, _ = io.WriteString(p.W, "\r\x1b[K") // the error sticks to w
		p.shown = false
	}
}

// fileFeed passes events from a server or client to the printer.
type fileFeed struct {
	client *filemq.Client // nil for a server
	moved  int64          // bytes that its connection had moved at the last look
	events chan filemq.Event
	ended  chan struct{}
}

func newFileFeed() *fileFeed {
	return &fileFeed{events: make(chan filemq.Event, 64), ended: make(chan struct{})}
}

// notify waits until the event is taken, or the printer has ended.
func (f *fileFeed) notify(ev filemq.Event) {
	select {
	case f.events <- ev:
	case <-f.ended:
	}
}

// end makes notify return at once. The printer calls it when it ends.
func (f *fileFeed) end() { close(f.ended) }

// follow hands every event to see, until ctx ends, nothing has happened for idle, or see
// returns an error.
func (f *fileFeed) follow(ctx context.Context, idle time.Duration, see func(*filemq.Event) error) error {
	defer f.end()
	var quiet <-chan time.Time // nil: forever
	for {
		select {
		case ev := <-f.events:
			if err := see(&ev); err != nil {
				return err
			}
			// A server that cannot be reached has this time too, but failed attempts do
			// not restart it.
			if idle > 0 && (quiet == nil || ev.Kind != filemq.Disconnected) {
				quiet = time.After(idle)
				f.movedSince()
			}
		case <-quiet:
			if f.movedSince() < minMoved+int64(idle/time.Second)*heartbeatRate {
				return nil
			}
			quiet = time.After(idle)
		case <-ctx.Done():
			return nil
		}
	}
}

// A client is not idle while a long message moves: minMoved bytes more than heartbeats
// explain, which take less than heartbeatRate bytes a second.
const (
	minMoved      = 1 << 10
	heartbeatRate = 32
)

// movedSince returns how many bytes the client has moved since the last call.
func (f *fileFeed) movedSince() int64 {
	before := f.moved
	in, out := f.client.Moved()
	f.moved = in + out
	return f.moved - before
}
