package logwrite

import (
	"cmp"
	"context"
	"io"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/logcmd/logparse"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/zrelog/logack"
)

const (
	// holdTime is how long after its first line a record waits for more. It leaves time to send it within a second.
	holdTime = 700 * time.Millisecond
	// catchUpTime is how long a record still waits after backpressure, during which its further lines could not be read.
	catchUpTime = 200 * time.Millisecond
)

// A parsingWriter implements --parse: it passes lines through a parser to a writer.
type parsingWriter struct {
	out *writer

	mu          virtual.Mutex // gives the input and the timer turns at the rest, and at out
	parser      logparse.Parser
	timer       *time.Timer // nil while no record is held
	resumedAt   time.Time   // when backpressure last ended
	hasOldLines bool        // the user was warned about them
}

func newParsingWriter(out *writer) *parsingWriter {
	w := &parsingWriter{out: out}
	w.parser = logparse.Parser{Level: out.level, Attrs: out.attrs, Emit: w.write, ReadsStamps: out.usesOriginalTime}
	return w
}

// send delivers the records of a text from the command line.
func (w *parsingWriter) send(ctx context.Context, text string) error {
	return w.out.deliverArgument(ctx, func() {
		for line := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '\r' || r == '\n' }) {
			w.parser.Add(line, time.Now())
		}
		w.parser.Release()
	})
}

// copy delivers the records of r.
func (w *parsingWriter) copy(ctx context.Context, r io.Reader) error {
	return w.out.deliverInput(ctx, r, "record", w.read)
}

// read parses the lines of r. A timer releases a record while the input is idle.
func (w *parsingWriter) read(r io.Reader) error {
	err := console.EachLine(r, logparse.MaxLine, func(line []byte, _ bool) bool {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.parser.Add(string(line), time.Now())
		if w.timer == nil {
			w.timer = time.AfterFunc(holdTime, w.releaseIfDue)
		}
		return !w.out.hasFailed()
	})
	w.mu.Lock()
	defer w.mu.Unlock()
	w.parser.Release()
	if w.timer != nil {
		w.timer.Stop()
	}
	return err
}

func (w *parsingWriter) releaseIfDue() {
	w.mu.Lock()
	defer w.mu.Unlock()
	since, isHeld := w.parser.HeldSince()
	if left := max(holdTime-time.Since(since), catchUpTime-time.Since(w.resumedAt)); isHeld && left > 0 {
		w.timer.Reset(left)
		return
	}
	w.timer = nil
	w.parser.Release()
}

func (w *parsingWriter) write(r logparse.Record) {
	at := cmp.Or(r.Stamp, r.Time)
	if r.Time.Sub(at) > logack.MaxOriginalAge && !w.hasOldLines {
		w.hasOldLines = true
		w.out.warnf("some lines are more than 30 days old: they keep their time, but searches find them under the time of their arrival")
	}
	began := time.Now()
	if hasWaited := w.out.write(at, !r.Stamp.IsZero(), r.Level, r.Text, r.Attrs); hasWaited {
		w.resumedAt = time.Now()
		w.parser.NotePause(w.resumedAt.Sub(began))
	}
}
