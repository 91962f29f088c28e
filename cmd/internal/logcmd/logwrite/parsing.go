package logwrite

import (
	"context"
	"io"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/logcmd/logparse"
)

const (
	// holdTime is how long after its first line a record waits for more. It leaves time to send it within a second.
	holdTime = 700 * time.Millisecond
	// catchUpTime is how long a record still waits after backpressure, during which its further lines could not be read.
	catchUpTime = 200 * time.Millisecond
)

// A parsingWriter implements --parse: it passes lines through a parser to a writer.
type parsingWriter struct {
	out    *writer
	parser logparse.Parser

	resumedAt time.Time // when backpressure last ended
}

func newParsingWriter(out *writer) *parsingWriter {
	w := &parsingWriter{out: out}
	w.parser = logparse.Parser{Level: out.level, Attrs: out.attrs, Emit: w.write}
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

// read reads in a goroutine, so that it can release a record while the input is idle.
func (w *parsingWriter) read(r io.Reader) error {
	lines := make(chan string)
	failed := make(chan struct{})
	readErr := make(chan error, 1)
	go func() {
		defer close(lines)
		readErr <- console.EachLine(r, logparse.MaxLine, func(line []byte, _ bool) bool {
			select {
			case lines <- string(line): // Even after a signal, the lines that were read are sent.
				return true
			case <-failed:
				return false
			}
		})
	}()
	w.parse(lines)
	w.parser.Release()
	if w.out.hasFailed() {
		close(failed)
		return nil
	}
	return <-readErr
}

// parse runs the parser until lines is closed or the delivery fails.
func (w *parsingWriter) parse(lines <-chan string) {
	timer := time.NewTimer(holdTime)
	defer timer.Stop()
	for !w.out.hasFailed() {
		if since, isHeld := w.parser.HeldSince(); isHeld {
			timer.Reset(max(holdTime-time.Since(since), catchUpTime-time.Since(w.resumedAt)))
		}
		select {
		case line, ok := <-lines:
			if !ok {
				return
			}
			w.parser.Add(line, time.Now())
		case <-timer.C:
			w.parser.Release()
		}
	}
}

func (w *parsingWriter) write(r logparse.Record) {
	if hasWaited := w.out.write(r.Time, r.Level, r.Text, r.Attrs); hasWaited {
		w.resumedAt = time.Now()
	}
}
