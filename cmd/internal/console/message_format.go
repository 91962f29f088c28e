package console

import (
	"bytes"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

// A MessageFormat formats the messages of topics as lines of text or JSON. It reuses what a line has in common
// with the previous one, so that it keeps up with a burst. It is not safe for concurrent use.
type MessageFormat struct {
	node *zyre.Node
	out  *Printer

	envelope      envelope
	before, after []byte // the text around the payload of a message with that envelope
	clock         string
	clockTime     time.Time // the millisecond that clock shows
	line          []byte
}

// An envelope contains everything that determines a message's line, except for the payload and the time.
type envelope struct {
	topic, name        string
	peer               zyre.ID
	dropped            int
	retained, afterGap bool
	key                curve.Key
	policy             *access.Policy
}

// NewMessageFormat returns the format in which out shows the messages that node has received.
func NewMessageFormat(node *zyre.Node, out *Printer) *MessageFormat {
	return &MessageFormat{node: node, out: out}
}

// Line returns the line for m, with its ending. The result is valid until the next call.
func (f *MessageFormat) Line(m *zyre.Publication) []byte {
	f.setEnvelope(m)
	if cap(f.line) > maxKeptBuffer {
		f.line = nil
	}
	f.line = f.line[:0]
	if !f.out.JSON {
		f.line = append(f.line, f.now()...)
	}
	f.line = append(f.line, f.before...)
	mayBeAbbreviated := f.out.W.terminal && !f.out.JSON
	switch quoted, isPrintable := appendPrintable(f.line, m.Payload); {
	case isPrintable && !mayBeAbbreviated:
		f.line = quoted
	case f.out.JSON:
		return JSONLine(JSONMessageOf(f.node, m))
	default:
		f.line = f.out.appendFrame(f.line, m.Payload)
	}
	f.line = append(f.line, f.after...)
	return f.line
}

// setEnvelope updates before and after, unless m has the previous envelope.
func (f *MessageFormat) setEnvelope(m *zyre.Publication) {
	guard := hooks.Guard(f.node)
	e := envelope{m.Topic, m.Name, m.Peer, m.Dropped, m.Retained, m.AfterGap, guard.Key(m.Peer), guard.Policy()}
	if e == f.envelope && f.before != nil {
		return
	}
	f.envelope = e
	if !f.out.JSON {
		f.before = []byte(" MESSAGE " + NameWithID(m.Name, m.Peer) + " " + Escape(m.Topic) + " ")
		f.after = []byte("\n")
		return
	}
	empty := *m
	empty.Payload = nil
	line := JSONLine(JSONMessageOf(f.node, &empty))
	const field = `,"text":` // Within a string, the quotes would be escaped.
	start := bytes.Index(line, []byte(field)) + len(field)
	f.before = line[:start]
	f.after = line[start+len(`""`):]
}

// now is like Printer.Clock, but formats each millisecond only once.
func (f *MessageFormat) now() string {
	if now := f.out.Now(); now.UnixMilli() != f.clockTime.UnixMilli() || f.clock == "" {
		f.clockTime = now
		f.clock = now.Format(clockLayout)
	}
	return f.clock
}

// appendPrintable appends text in quotes. It reports false unless text has only printable characters and tabs,
// which Go and JSON quote alike.
func appendPrintable(line, text []byte) (_ []byte, isPrintable bool) {
	line = append(line, '"')
	start := 0 // of what has yet to be appended
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c >= ' ' && c <= '~' && c != '"' && c != '\\':
		case c == '"' || c == '\\':
			line = append(append(line, text[start:i]...), '\\')
			start = i
		case c == '\t':
			line = append(append(line, text[start:i]...), `\t`...)
			start = i + 1
		default:
			r, size := utf8.DecodeRune(text[i:])
			if size == 1 || !strconv.IsPrint(r) {
				return nil, false
			}
			i += size - 1
		}
	}
	return append(append(line, text[start:]...), '"'), true
}
