package publishcmd

import (
	"cmp"
	"context"
	"errors"
	"io"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/zyre"
)

// TransferEvents is the queue from content to the printer.
type TransferEvents struct {
	Events chan content.Event
	Ended  chan struct{}
}

// NewTransferEvents returns a queue for the events of one node.
func NewTransferEvents() *TransferEvents {
	return &TransferEvents{make(chan content.Event, 64), make(chan struct{})}
}

// Notify waits until the event is taken, or the printer has ended.
func (t *TransferEvents) Notify(ev content.Event) {
	select {
	case t.Events <- ev:
	case <-t.Ended:
	}
}

// withContent publishes and receives on a node while work runs. It drops messages.
func withContent(ctx context.Context, node *zyre.Node, opt content.Options, work func(context.Context, *content.Content, <-chan content.Event) error) error {
	t := NewTransferEvents()
	opt.Notify = t.Notify
	c, err := content.Attach(node, opt)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	stopDropping := cli.DropEvents(node)
	err = work(ctx, c, t.Events)
	cancel()
	stopDropping()
	close(t.Ended)
	closeErr := lifecycle.CloseInTime(c)
	if errors.Is(closeErr, context.DeadlineExceeded) {
		closeErr = errors.New("stopped while files were on their way; start it again to resume")
	}
	return errors.Join(err, closeErr)
}

// jsonTransfer is an event of a file as --json prints it.
type jsonTransfer struct {
	Type   string `json:"type"`
	Peer   string `json:"peer,omitempty"`
	Name   string `json:"name,omitempty"`
	Member string `json:"member,omitempty"` // the proved name
	Remote string `json:"remote,omitempty"`
	Group  string `json:"group,omitempty"`
	File   string `json:"file"`
	Path   string `json:"path,omitempty"`
	Size   *int64 `json:"size,omitempty"`
	SHA256 string `json:"sha256,omitempty"`
	Offset int64  `json:"offset,omitempty"`
	// Deleted means that the event tells of the file's deletion.
	Deleted bool   `json:"deleted,omitempty"`
	Reason  string `json:"reason,omitempty"`
}

// JSONTransferOf returns the line that --json prints for ev.
func JSONTransferOf(ev *content.Event) jsonTransfer {
	j := jsonTransfer{
		Type: ev.Kind.String(), Name: ev.Name, Member: ev.Member,
		Group: ev.Group, File: ev.File.Path, Path: ev.Path, Offset: ev.Offset, Reason: ev.Reason,
	}
	if !ev.Peer.IsZero() {
		j.Peer = ev.Peer.String()
	}
	if ev.Remote.IsValid() {
		j.Remote = ev.Remote.String()
	}
	j.Deleted = ev.Kind != content.Retracted && ev.File.Deleted
	if ev.Kind != content.Retracted && ev.File.Size != filemq.Unknown && !ev.File.Deleted {
		j.Size = &ev.File.Size
	}
	if !ev.File.SHA256.IsZero() {
		j.SHA256 = ev.File.SHA256.String()
	}
	return j
}

// peerOf returns the peer of an event as text, by its proved name if it has one.
func peerOf(ev *content.Event) string { return console.NameWithID(cmp.Or(ev.Member, ev.Name), ev.Peer) }

// TransferLine returns an event as text.
func TransferLine(ev *content.Event) string {
	words := []string{console.Escape(ev.File.Path)}
	switch {
	case ev.Kind == content.Sent && ev.File.Deleted:
		words = append(words, "deleted")
	case ev.Kind == content.Failed && ev.File.Deleted:
		words = append(words, "deletion")
	case ev.Kind == content.Delivered || ev.Kind == content.Sent:
		words = append(words, console.SizeText(ev.File.Size))
		if ev.Offset > 0 {
			words = append(words, "("+console.SizeText(ev.File.Size-ev.Offset)+" transferred)")
		}
	}
	preposition := "from"
	if ev.Remote.IsValid() {
		preposition = "to"
	}
	switch {
	case !ev.Peer.IsZero():
		words = append(words, preposition, peerOf(ev))
	case ev.Remote.IsValid():
		words = append(words, preposition, ev.Remote.String())
	}
	if ev.Group != "" {
		words = append(words, "for group "+console.Escape(ev.Group))
	}
	if ev.Reason != "" {
		words = append(words, "("+console.Escape(console.WithoutPackages(ev.Reason))+")")
	}
	return strings.Join(words, " ")
}

// transferPrinter prints the events of files. On a terminal, the last line is a progress
// bar, which disappears when something else is printed.
type transferPrinter struct {
	*console.Printer
	bar          io.Writer // nil: no terminal
	shown        bool      // the bar is on the terminal
	lastProgress time.Time // when progress was last printed
	file         string    // the file of that progress
	began        time.Time // when its progress was first printed
	from         int64     // its progress then, in bytes
}

// newTransferPrinter returns a printer that uses out, which writes to w.
func newTransferPrinter(out *console.Printer, w io.Writer) *transferPrinter {
	p := &transferPrinter{Printer: out}
	if console.IsTerminal(w) && !out.JSON {
		p.bar = w
	}
	return p
}

// event prints an event.
func (p *transferPrinter) event(ev *content.Event) error {
	if ev.Kind == content.Progress {
		return p.progress(ev.File.Path, ev.Offset, ev.File.Size, JSONTransferOf(ev))
	}
	p.clear()
	p.Object(JSONTransferOf(ev))
	p.Linef("%s %-9s %s", p.Clock(), ev.Kind, TransferLine(ev))
	return p.Flush()
}

// progress prints the progress of a file at intervals; with --json, it prints asJSON.
func (p *transferPrinter) progress(file string, at, size int64, asJSON any) error {
	now := p.Now()
	if file != p.file || at < p.from {
		p.file, p.began, p.from = file, now, at
	}
	if now.Sub(p.lastProgress) < progressInterval {
		return nil
	}
	p.lastProgress = now
	p.Object(asJSON)
	if p.bar != nil {
		rate := float64(at-p.from) / max(now.Sub(p.began).Seconds(), 0.001)
		is := filemq.Event{Path: file, Offset: at, Entry: filemq.Entry{Size: size}}
		p.draw(barText(&is, int64(rate), console.PageWidthOf(p.bar)))
	}
	return p.Flush()
}

// status replaces the bar by a text on a terminal.
func (p *transferPrinter) status(text string) error {
	if now := p.Now(); p.bar != nil && now.Sub(p.lastProgress) >= progressInterval {
		p.lastProgress = now
		p.draw(console.Fit(text, console.PageWidthOf(p.bar)-1))
	}
	return p.Flush()
}

func (p *transferPrinter) draw(text string) {
	p.shown = true
	_, _ = io.WriteString(p.W, "\r"+text+"\x1b[K") // the error sticks to w
}

// clear removes the bar.
func (p *transferPrinter) clear() {
	if p.shown {
		_, _ = io.WriteString(p.W, "\r\x1b[K") // the error sticks to w
		p.shown = false
	}
}
