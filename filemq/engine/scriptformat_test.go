package engine

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// String formats fx with one effect on each line, in the order in which they are
// performed.
func (fx *Effects) String() string {
	var b strings.Builder
	for i := range fx.Dials {
		fmt.Fprintln(&b, "dial", fx.Dials[i].Link)
	}
	for i := range fx.Keeps {
		fmt.Fprintln(&b, &fx.Keeps[i])
	}
	for i := range fx.Sends {
		fmt.Fprintf(&b, "send %s %s\n", fx.Sends[i].Link, formatMsg(&fx.Sends[i].Msg))
	}
	for i := range fx.Loads {
		fmt.Fprintln(&b, &fx.Loads[i])
	}
	for i := range fx.Prepares {
		fmt.Fprintf(&b, "prepare sub%d #%d\n", fx.Prepares[i].Sub, fx.Prepares[i].Serial)
	}
	for i := range fx.Closes {
		fmt.Fprintln(&b, &fx.Closes[i])
	}
	for i := range fx.Events {
		fmt.Fprintln(&b, "event", &fx.Events[i])
	}
	for i := range fx.Notes {
		fmt.Fprintln(&b, &fx.Notes[i])
	}
	return b.String()
}

func (l *Load) String() string {
	if l.N == 0 {
		return fmt.Sprintf("unload %s %s", l.Link, l.Entry.Path)
	}
	if l.Digest {
		return fmt.Sprintf("load %s SHA-1 of %s", l.Link, l.Entry.Path)
	}
	if l.Pack {
		return fmt.Sprintf("load %s %s at %d, %d bytes to pack", l.Link, l.Entry.Path, l.Offset, l.N)
	}
	return fmt.Sprintf("load %s %s at %d, %d bytes", l.Link, l.Entry.Path, l.Offset, l.N)
}

func (k *Keep) String() string {
	switch k.Op {
	case KeepBegin:
		return fmt.Sprintf("begin #%d sub%d %s", k.Serial, k.Sub, &k.Entry)
	case KeepWrite:
		return fmt.Sprintf("write #%d at %d, %d bytes", k.Serial, k.Offset, len(k.Data))
	case KeepCommit:
		return fmt.Sprintf("commit #%d as %d bytes, mtime %s", k.Serial, k.Entry.Size, formatTime(k.Entry.ModTime))
	case KeepStop:
		return fmt.Sprintf("stop #%d", k.Serial)
	case KeepDiscard:
		return fmt.Sprintf("discard #%d", k.Serial)
	case KeepDelete:
		return fmt.Sprintf("delete #%d sub%d %s", k.Serial, k.Sub, k.Entry.Path)
	case KeepFetch:
		return fmt.Sprintf("fetch #%d sub%d %s by port %d", k.Serial, k.Sub, &k.Entry, k.Pieces)
	case KeepEarly:
		return fmt.Sprintf("early sub%d %s by port %d", k.Sub, &k.Entry, k.Pieces)
	case KeepModes:
		return fmt.Sprintf("modes #%d sub%d %s %s", k.Serial, k.Sub, k.Entry.Path, k.Entry.Modes)
	}
	return fmt.Sprintf("keep %d", uint8(k.Op))
}

func formatTime(t time.Time) string {
	if t.IsZero() {
		return "unknown"
	}
	return t.UTC().Format(time.RFC3339Nano)
}

func (c *Close) String() string {
	if c.Flush {
		return fmt.Sprintf("close %s after flush: %s", c.Link, c.Reason)
	}
	return fmt.Sprintf("close %s: %s", c.Link, c.Reason)
}

func (n *Note) String() string {
	if n.Info == "" {
		return "note " + n.Text
	}
	return "note " + n.Text + ": " + n.Info
}

// String formats the event for scripts.
func (ev *Event) String() string {
	s := ev.Kind.String() + " " + ev.Link.String()
	if ev.Client != "" {
		s += " " + strconv.Quote(ev.Client)
	}
	if ev.Path != "" {
		s += " " + ev.Path
	}
	switch ev.Kind {
	case Subscribed:
		s += fmt.Sprintf(" cache of %d", ev.Files)
	case Progress:
		s += fmt.Sprintf(" %d of %d", ev.Offset, ev.Entry.Size)
	case Sent, Delivered:
		switch {
		case ev.Entry.Deleted:
			s += " deleted"
		case ev.Offset > 0:
			s += fmt.Sprintf(" %d bytes, from %d", ev.Entry.Size, ev.Offset)
		default:
			s += fmt.Sprintf(" %d bytes", ev.Entry.Size)
		}
	}
	if ev.Err != nil {
		s += ": " + ev.Err.Error()
	}
	return s
}

// String returns a name such as "link7".
func (l Link) String() string { return fmt.Sprintf("link%d", uint64(l)) }

// formatMsg formats a message for scripts. It prints only the size of a chunk.
func formatMsg(m *wire.Msg) string {
	switch m.Kind {
	case wire.OHAI:
		if m.Protocol != wire.Protocol || m.Version != wire.Version {
			return fmt.Sprintf("OHAI %.40q %d", m.Protocol, m.Version)
		}
	case wire.ICANHAZ:
		return strings.TrimSpace(fmt.Sprintf("ICANHAZ %.300s %s cache %s", m.Path, formatHash(&m.Options), formatHash(&m.Cache)))
	case wire.NOM:
		return fmt.Sprintf("NOM %d", m.Credit)
	case wire.CHEEZBURGER:
		return formatCheezburger(m)
	case wire.SRSLY, wire.RTFM:
		return fmt.Sprintf("%s %q", m.Kind, m.Reason)
	}
	return m.Kind.String()
}

func formatCheezburger(m *wire.Msg) string {
	s := fmt.Sprintf("CHEEZBURGER %d", m.Sequence)
	if m.Op == wire.Delete {
		return fmt.Sprintf("%s delete %.300s", s, m.Name)
	}
	s = fmt.Sprintf("%s %.300s at %d, %d bytes", s, m.Name, m.Offset, len(m.Chunk))
	if m.EOF {
		s += ", end"
	}
	if m.Headers.Len() > 0 {
		s += " " + formatHash(&m.Headers)
	}
	return s
}

// formatHash returns {name=value …} with the first few pairs and shortened values.
func formatHash(h *wire.Hash) string {
	const most = 8
	var b strings.Builder
	n := 0
	for name, value := range h.All() {
		if n++; n > most {
			fmt.Fprintf(&b, " … %d", h.Len())
			break
		}
		if n > 1 {
			b.WriteByte(' ')
		}
		fmt.Fprintf(&b, "%.40s=%.16s", escape(name), escape(value))
	}
	return "{" + b.String() + "}"
}

// escape escapes unprintable bytes.
func escape(b []byte) string {
	s := strconv.QuoteToASCII(string(b[:min(len(b), 64)]))
	return s[1 : len(s)-1]
}

func TestFormatHashEscapesAndShortens(t *testing.T) {
	var h wire.Hash
	h.Add("k\n", strings.Repeat("v", 100))
	check.Equal(t, "text", formatHash(&h), `{k\n=`+strings.Repeat("v", 16)+`}`)
}
