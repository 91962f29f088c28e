package logwrite

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/logcmd/logparse"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zrelog"
)

const (
	// holdTime is how long after its first line a record waits for more. It leaves time to send it within a second.
	holdTime = 700 * time.Millisecond
	// catchUpTime is how long a record still waits after a flush, during which its further lines could not be read.
	catchUpTime = 200 * time.Millisecond
)

// A parsingWriter implements --parse: it passes lines through a parser to a writer.
type parsingWriter struct {
	out    *writer
	parser logparse.Parser

	encoded   []byte    // reused for measuring records
	flushedAt time.Time // when the latest flush ended
	flushErr  error
}

// newParsingWriter returns a parsingWriter that stops waiting for a collector when ctx is done.
func newParsingWriter(ctx context.Context, out *writer) *parsingWriter {
	w := &parsingWriter{out: out}
	w.parser = logparse.Parser{Level: out.level, Attrs: out.attrs, Emit: func(r logparse.Record) { w.write(ctx, r) }}
	return w
}

// send writes the records of a text from the command line.
func (w *parsingWriter) send(ctx context.Context, text string) error {
	for line := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '\r' || r == '\n' }) {
		w.parser.Add(line, time.Now())
	}
	return w.finish(ctx)
}

// copy is like writer.copy. It reads in a goroutine, so that it can release a record while the input is idle.
func (w *parsingWriter) copy(ctx context.Context, r io.Reader) error {
	reading, stopReading := context.WithCancel(ctx)
	defer stopReading()
	lines := make(chan string)
	failed := make(chan struct{})
	readErr := make(chan error, 1)
	go func() {
		defer close(lines)
		readErr <- console.EachLine(lifecycle.InterruptibleInput(reading, r), logparse.MaxLine, func(line []byte, _ bool) bool {
			select {
			case lines <- string(line): // Even after a signal, the lines that were read are sent.
				return true
			case <-failed:
				return false
			}
		})
	}()
	w.parse(lines)
	var err error
	if w.flushErr != nil {
		close(failed)
	} else if err = <-readErr; err != nil {
		err = fmt.Errorf("standard input: %w", err)
	}
	return w.out.withProgress(errors.Join(err, w.finish(ctx)), "record")
}

// parse runs the parser until lines is closed or a flush fails.
func (w *parsingWriter) parse(lines <-chan string) {
	timer := time.NewTimer(holdTime)
	defer timer.Stop()
	for w.flushErr == nil {
		if since, isHeld := w.parser.HeldSince(); isHeld {
			timer.Reset(max(holdTime-time.Since(since), catchUpTime-time.Since(w.flushedAt)))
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

func (w *parsingWriter) write(ctx context.Context, r logparse.Record) {
	hooks.Of(w.out.reporter).LogAt(r.Time, uint8(r.Level), r.Text, r.Attrs)
	w.encoded = new(zrelog.Encoder).Append(w.encoded[:0], &zrelog.Record{Text: r.Text, Attrs: r.Attrs})
	w.out.lines++
	w.out.total++
	w.out.bytes += len(w.encoded)
	if w.flushErr == nil && w.out.needsFlush() {
		w.flushErr = w.out.flush(ctx)
		w.flushedAt = time.Now()
	}
}

func (w *parsingWriter) finish(ctx context.Context) error {
	w.parser.Release()
	return w.out.finish(ctx, w.flushErr)
}
