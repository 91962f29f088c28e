package apptest

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// The limits on a host's output. For rate limiting, a line counts once more for every lineUnit bytes.
const (
	maxLine        = 2000 // bytes
	lineUnit       = 200  // bytes
	burstLines     = 1000
	linesPerSecond = 50
	tailLines      = 40 // over the rate limit, this many of the last lines are still shown
	holdTime       = time.Second
)

// readLines calls onLine for each line of r, truncating long ones. The slice is valid only during the
// call.
func readLines(r io.Reader, onLine func(line []byte)) {
	lines := bufio.NewReaderSize(r, 64<<10)
	for {
		line, err := lines.ReadSlice('\n')
		if len(line) > 0 {
			line = bytes.TrimRight(line, "\r\n")
			onLine(line[:min(len(line), maxLine+1)]) // The extra byte tells lineText that the line was truncated.
		}
		for errors.Is(err, bufio.ErrBufferFull) {
			_, err = lines.ReadSlice('\n')
		}
		if err != nil {
			return
		}
	}
}

// lineText returns a line of readLines as text that is safe to show.
func lineText(line []byte) string {
	text := usertext.Lines(string(usertext.Truncate(line, maxLine)))
	if len(line) > maxLine {
		text += "… (line truncated)"
	}
	return text
}

// A tail keeps the last lines that it is given, and counts the others.
type tail struct {
	ring  [tailLines][]byte
	count int
}

func (t *tail) add(line []byte) {
	slot := &t.ring[t.count%tailLines]
	*slot = append((*slot)[:0], line...)
	t.count++
}

// drain returns the lines as events, and empties t.
func (t *tail) drain(source string) []Event {
	var events []Event
	first := max(0, t.count-tailLines)
	if first > 0 {
		events = append(events, omittedNote(source, first))
	}
	for i := first; i < t.count; i++ {
		events = append(events, Event{Type: Output, Source: source, Text: lineText(t.ring[i%tailLines])})
	}
	t.count = 0
	return events
}

func omittedNote(source string, lines int) Event {
	return Event{Type: Note, Source: source, Text: fmt.Sprintf("lines omitted: %d", lines)}
}

// A throttle converts a host's lines into events, with a rate limit. During a flood it emits the
// initial burst and then the last lines of each second, so a program's final output is never lost.
type throttle struct {
	source string
	emit   func(Event)

	mu      sync.Mutex
	allowed *rate.Limiter // guarded by mu
	held    tail          // guarded by mu
	release *time.Timer   // guarded by mu; nil unless lines are held
}

func newThrottle(source string, emit func(Event)) *throttle {
	return &throttle{source: source, emit: emit, allowed: rate.NewLimiter(linesPerSecond, burstLines)}
}

func (t *throttle) onLine(line []byte) { t.add(Output, line) }

func (t *throttle) add(kind EventType, line []byte) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.release == nil && t.allowed.AllowN(time.Now(), 1+len(line)/lineUnit) {
		t.emit(Event{Type: kind, Source: t.source, Text: lineText(line)})
		return
	}
	if t.release == nil {
		t.release = time.AfterFunc(holdTime, t.flush)
	}
	t.held.add(line)
}

// note emits a note about the host. Over the rate limit, it is treated as a line of output.
func (t *throttle) note(text string) {
	t.add(Note, []byte(text))
}

// flush emits the lines that were held back.
func (t *throttle) flush() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.release != nil {
		t.release.Stop()
		t.release = nil
	}
	for _, e := range t.held.drain(t.source) {
		t.emit(e)
	}
}
