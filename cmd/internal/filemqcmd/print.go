package filemqcmd

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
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

// filePrinter prints file events. On a terminal, the last line is a progress bar, which is erased
// before anything else is printed.
type filePrinter struct {
	*console.Printer
	server       bool
	bar          io.Writer // nil unless the output is a terminal
	shown        bool      // the bar is currently displayed
	lastProgress time.Time // when progress was last printed

	path  string // the file being transferred
	began time.Time
	from  int64
}

// newFilePrinter returns a printer that shows a progress bar if out is a terminal.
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
		words = append(words, usertext.Size(*j.Size))
		if ev.Offset > 0 {
			words = append(words, "resumed at "+usertext.Size(ev.Offset))
		}
	case j.Files != nil:
		words = append(words, fmt.Sprintf("has %d files", *j.Files))
	}
	if ev.Reason != "" {
		words = append(words, console.Escape(console.WithoutPackages(ev.Reason)))
	}
	return strings.Join(strings.Fields(strings.Join(words, " ")), " ")
}

// progress prints a file's progress, at most once per ProgressInterval.
func (p *filePrinter) progress(ev *filemq.Event) error {
	now := p.Now()
	if ev.Path != p.path || ev.Offset < p.from {
		p.path = ev.Path
		p.began = now
		p.from = ev.Offset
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
		_, _ = io.WriteString(p.W, "\r"+transfer.BarText(ev, int64(rate), console.PageWidthOf(p.bar))+"\x1b[K") // Flush reports the error.
	}
	return p.Flush()
}

// clear removes the bar.
func (p *filePrinter) clear() {
	if p.shown {
		_, _ = io.WriteString(p.W, "\r\x1b[K") // Flush reports the error.
		p.shown = false
	}
}
