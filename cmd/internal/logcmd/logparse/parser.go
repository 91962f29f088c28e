package logparse

import (
	"cmp"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/zrelog"
)

const (
	// MaxLine is the length in bytes beyond which the caller may truncate a line.
	MaxLine = 1 << 20
	// maxUndecided limits the lines that wait for a stack frame.
	maxUndecided = 16
	// maxInterrupted limits the streams whose unfinished stack traces are remembered.
	maxInterrupted = 256
)

// A Record is a line, together with the lines that continue it.
type Record struct {
	Time time.Time // when its first line was read
	// Stamp is the time that the line states, unless that is after Time. A line that states none gets that of the
	// line before it, if it was read soon after. Stamp is zero without Parser.ReadsStamps.
	Stamp time.Time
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

	ReadsStamps bool // see Record.Stamp
	stamps      stampChain

	// The latest record. It is remembered after its release, so that late continuation lines get its level.
	latest Record
	text   []byte
	isHeld bool
	stream string
	state  traceState

	undecided []part // the lines after the held record that belong to it if a stack frame follows

	interrupted map[string]interruption // by stream
}

// An interruption is where a stack trace was when a line of another stream arrived.
type interruption struct {
	state traceState
	level zrelog.Level
}

// A part is a parsed line.
type part struct {
	Record
	stream       string // the output that it is from
	shown        string // the start of the text, without a header, color codes, and spaces other than indentation
	isTruncated  bool
	isStructured bool // it always begins a record
}

// Add parses a line, without its line ending, that was read at now.
func (p *Parser) Add(line string, now time.Time) {
	next, ok := p.parse(line, now)
	if !ok {
		return
	}
	if next.stream != p.stream {
		p.switchTo(next.stream)
	} else if next.stream != plainStream && next.Stamp.Sub(p.latest.Stamp) > maxStampGap {
		p.Release() // It would not have waited for a line that was written this much later.
	}
	isConfirmed := !next.isStructured && p.state.isConfirmedBy(next.shown)
	if !isConfirmed && p.mayWait(&next) {
		p.undecided = append(p.undecided, next)
		return
	}
	p.decide(isConfirmed)
	p.place(&next)
}

// HeldSince returns when the oldest line that has not been emitted was read, or false if there is none.
func (p *Parser) HeldSince() (time.Time, bool) { return p.latest.Time, p.isHeld }

// NotePause tells the parser that the input could not be read for a time, which therefore does not separate its
// lines. Emit may call it.
func (p *Parser) NotePause(d time.Duration) { p.stamps.postpone(d) }

// Release emits all lines that are held.
func (p *Parser) Release() {
	p.decide(false)
	p.emit()
}

// parse converts a line, or reports false if it is only the envelope of a blank line.
func (p *Parser) parse(line string, now time.Time) (part, bool) {
	next := part{Time: now, Level: p.Level, Text: storable(line), Attrs: p.Attrs, stream: plainStream}
	next.isTruncated = len(line) > MaxLine
	e := p.unpack(&next)
	if e.isEnvelope {
		if strings.TrimSpace(e.text) == "" {
			return next, false
		}
		e = p.unpack(&next)
	}
	next.Stamp = p.stamps.next(next.stream, next.Stamp, now)
	next.isStructured = e.stream == ""
	next.shown = strings.TrimRight(next.shown[:min(len(next.shown), zrelog.MaxText)], " ")
	return next, true
}

// unpack moves the level and the fields out of next's text, and returns the entry that it has applied.
func (p *Parser) unpack(next *part) entry {
	e := parseLine(next.Text)
	next.Level = moreSevere(cmp.Or(e.level, next.Level), embeddedLevel(e.text))
	for _, f := range e.fields {
		next.Level = moreSevere(next.Level, embeddedLevel(f.value))
	}
	if p.ReadsStamps && next.Stamp.IsZero() { // An envelope's comes first.
		next.Stamp = e.stamp(next.Time)
	}
	if e.header.source == "" && strings.HasPrefix(p.stream, next.stream) {
		next.stream = p.stream // The further lines of a message may lack its header.
	}
	next.stream += e.header.source
	next.shown = e.header.message
	if e.isLogLine && !p.state.quotes(next.shown) {
		next.shown = strings.TrimSpace(next.shown)
	}
	attrs, fits := e.fields.attrs(next.Attrs)
	isMessage := p.state == beforeMessage && e.level == noLevel && !e.isEnvelope
	isContinuation := next.stream == p.stream && (isIndented(next.shown) || isMessage) // even if it is valid JSON or logfmt
	if e.stream == plainStream || !fits || isContinuation {
		return entry{stream: plainStream}
	}
	next.stream = cmp.Or(e.stream, next.stream)
	next.Text = e.text
	next.shown = usertext.WithoutEscapes(e.text)
	next.Attrs = attrs
	return e
}

// switchTo ends the held record, to keep the order of lines. The rest of an interrupted stack trace becomes another
// record with the same level.
func (p *Parser) switchTo(stream string) {
	p.Release()
	resumed := p.interrupted[stream]
	delete(p.interrupted, stream)
	if p.state != outsideTrace {
		if p.interrupted == nil || len(p.interrupted) == maxInterrupted {
			p.interrupted = map[string]interruption{} // Most are of processes that have exited.
		}
		p.interrupted[p.stream] = interruption{p.state, p.latest.Level}
	}
	p.stream = stream
	p.state = resumed.state
	p.latest.Level = resumed.level
}

// mayWait reports whether next is undecided, and there is room for it.
func (p *Parser) mayWait(next *part) bool {
	switch {
	case !p.isHeld, next.isStructured, len(next.Text) > zrelog.MaxText:
		return false
	case len(p.undecided) == 0:
		return p.state.relationOf(next.shown) == undecided
	}
	// Only a message has several lines before its frame.
	isInMessage := p.state == inMessage && (isIndented(next.shown) || p.state.relationOf(next.shown) == undecided)
	return len(p.undecided) < maxUndecided && (isInMessage || next.shown == "")
}

// decide joins the undecided lines to the held record, or treats them as ordinary lines.
func (p *Parser) decide(areJoined bool) {
	add := p.place
	if areJoined {
		add = p.join
	}
	for i := range p.undecided {
		add(&p.undecided[i])
	}
	p.undecided = nil
}

func (p *Parser) place(next *part) {
	r := unrelated
	if !next.isStructured {
		r = p.state.relationOf(next.shown)
	}
	if r == continues || r == opens && p.isHeld {
		p.join(next)
	} else {
		p.begin(next)
	}
}

func (p *Parser) begin(next *part) {
	level := outsideTrace.minLevel(next.shown)
	if next.isStructured && level == zrelog.Error {
		level = noLevel // A log call that mentions a panic is not the runtime's report.
	}
	next.Level = moreSevere(next.Level, level)
	p.state = outsideTrace.after(next.shown)
	p.hold(next)
}

func (p *Parser) join(next *part) {
	if !p.isHeld {
		p.latest.Level = cmp.Or(p.latest.Level, next.Level) // The stream may have no earlier record.
	}
	p.latest.Level = moreSevere(p.latest.Level, p.state.minLevel(next.shown))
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
