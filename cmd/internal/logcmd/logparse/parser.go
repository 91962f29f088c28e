package logparse

import (
	"cmp"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/text/usertext"
	"github.com/zyremesh/go-zyre/zrelog"
)

const (
	// MaxLine is the length in bytes beyond which the caller may truncate a line.
	MaxLine = 1 << 20
	// maxUndecided limits the lines that wait for a stack frame.
	maxUndecided = 16
)

// A Record is a line, together with the lines that continue it.
type Record struct {
	Time  time.Time // when its first line was read
	Level zrelog.Level
	// Text exceeds zrelog.MaxText only at the end of a line longer than MaxLine, so that a reporter marks it as cut.
	Text  string
	Attrs map[string]any // may be shared with other records
}

// A Parser converts lines to records. It holds the latest record, which further lines may continue, until the next
// one begins or Release is called. It is not safe for concurrent use.
type Parser struct {
	Level zrelog.Level   // the level of lines that state none
	Attrs map[string]any // added to every record
	Emit  func(Record)   // receives the records in order

	// The latest record. It is remembered after its release, so that late continuation lines get its level.
	latest Record
	text   []byte
	isHeld bool
	stream string
	state  traceState

	undecided []part // the lines after the held record that belong to it if a stack frame follows
}

// A part is a parsed line.
type part struct {
	Record
	stream      string // see entry
	shown       string // the start of the text, without color codes and trailing spaces
	isTruncated bool
}

// Add parses a line, without its line ending, that was read at now.
func (p *Parser) Add(line string, now time.Time) {
	next := p.parse(line, now)
	isConfirmed := next.stream == p.stream && isFrame(next.shown)
	if p.isHeld && p.relationOf(&next) == undecided && p.hasRoomForUndecided(&next) {
		p.undecided = append(p.undecided, next)
		return
	}
	p.decide(isConfirmed)
	switch r := p.relationOf(&next); {
	case r == continues, r == opens && p.isHeld:
		p.join(&next)
	default:
		p.begin(&next)
	}
}

// HeldSince returns when the oldest line that has not been emitted was read, or false if there is none.
func (p *Parser) HeldSince() (time.Time, bool) { return p.latest.Time, p.isHeld }

// Release emits all lines that are held.
func (p *Parser) Release() {
	p.decide(false)
	p.emit()
}

func (p *Parser) parse(line string, now time.Time) part {
	isTruncated := len(line) > MaxLine
	line = storable(line)
	e := parseLine(line)
	attrs, fits := e.fields.attrs(p.Attrs)
	isContinuation := p.stream == plainStream && isIndented(line) // even if it is valid JSON or logfmt
	if !fits || isContinuation {
		e = entry{level: e.level, text: line, stream: plainStream}
		attrs = p.Attrs
	}
	shown := usertext.WithoutEscapes(e.text[:min(len(e.text), zrelog.MaxText)])
	return part{
		Record:      Record{Time: now, Level: cmp.Or(e.level, p.Level), Text: e.text, Attrs: attrs},
		stream:      e.stream,
		shown:       strings.TrimRight(shown, " "),
		isTruncated: isTruncated,
	}
}

func (p *Parser) relationOf(next *part) relation {
	if next.stream == "" || next.stream != p.stream {
		return unrelated
	}
	return p.state.relationOf(next.shown)
}

// hasRoomForUndecided reports whether next may wait. Only a message has several lines before its frame.
func (p *Parser) hasRoomForUndecided(next *part) bool {
	hasRoom := len(p.undecided) == 0 || p.state == inMessage && len(p.undecided) < maxUndecided
	return hasRoom && len(next.Text) <= zrelog.MaxText
}

// decide joins the undecided lines to the held record, or makes a record of each.
func (p *Parser) decide(areJoined bool) {
	for i := range p.undecided {
		if areJoined {
			p.join(&p.undecided[i])
		} else {
			p.begin(&p.undecided[i])
		}
	}
	p.undecided = nil
}

func (p *Parser) begin(next *part) {
	p.stream = cmp.Or(next.stream, plainStream)
	p.state = outsideTrace.after(next.shown)
	p.hold(next)
}

func (p *Parser) join(next *part) {
	p.state = p.state.after(next.shown)
	if p.isHeld && len(p.text)+len("\n")+len(next.Text) <= zrelog.MaxText {
		p.text = append(p.text, '\n')
		p.text = append(p.text, next.Text...)
		return
	}
	next.Level = p.latest.Level
	p.hold(next)
}

// hold emits the held record, and holds next instead. It splits a text that is too long for one record.
func (p *Parser) hold(next *part) {
	p.emit()
	limit := zrelog.MaxText
	if next.isTruncated {
		limit *= 2 // see Record.Text
	}
	rest := next.Text
	for len(rest) > limit {
		end := zrelog.MaxText
		for !utf8.RuneStart(rest[end]) {
			end--
		}
		piece := next.Record
		piece.Text = rest[:end]
		p.Emit(piece)
		rest = rest[end:]
	}
	p.latest = next.Record
	p.text = append(p.text[:0], rest...)
	p.isHeld = true
}

func (p *Parser) emit() {
	if p.isHeld {
		p.isHeld = false
		p.latest.Text = string(p.text)
		p.Emit(p.latest)
	}
}
