package farm

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
)

const (
	// aheadUnits bounds the lines that are read ahead, so that the progress bar knows their
	// number. A line counts once for each unitBytes that it has begun.
	aheadUnits = 16 << 10
	unitBytes  = 1 << 10
	// shownBytes is what is kept of a line that is too long.
	shownBytes = 80
)

var errLongLine = errors.New("the line has more than 1 MiB, and was not sent")

// A Job is one line of the input.
type Job struct {
	Number int // from 1; empty lines do not count
	Input  string

	isTooLong bool
	losses    int // workers that were lost while they had it
}

func (j *Job) units() int { return 1 + len(j.Input)/unitBytes }

// An input reads jobs in the background.
type input struct {
	jobs  chan *Job     // closed at the end
	ahead chan struct{} // has an element for each unit in jobs
	count atomic.Int64  // jobs that were read
	ended atomic.Bool
	err   error // set before jobs is closed
}

// readInput starts to read r. When ctx ends, reading stops after the next line.
func readInput(ctx context.Context, r io.Reader) *input {
	in := &input{jobs: make(chan *Job, aheadUnits), ahead: make(chan struct{}, aheadUnits)}
	go func() {
		defer close(in.jobs)
		err := Lines(r, cli.MaxLine, func(line []byte, isWhole bool) bool { return in.add(ctx, line, isWhole) })
		if err != nil {
			in.err = fmt.Errorf("standard input: %w", err)
		}
		in.ended.Store(err == nil && ctx.Err() == nil)
	}()
	return in
}

func (in *input) add(ctx context.Context, line []byte, isWhole bool) bool {
	if !isWhole {
		line = append(cli.Truncate(line, shownBytes), "…"...)
	}
	job := &Job{Number: int(in.count.Add(1)), Input: string(line), isTooLong: !isWhole}
	for range job.units() {
		select {
		case in.ahead <- struct{}{}:
		case <-ctx.Done():
			return false
		}
	}
	in.jobs <- job
	return ctx.Err() == nil
}

// taken makes room for the lines after a job that was received.
func (in *input) taken(job *Job) {
	for range job.units() {
		<-in.ahead
	}
}

// Lines calls see for each line that has more than blanks, until it returns false. It reads text
// as people save it: with any line ends, with a byte-order mark, and in UTF-16. Of a line with more
// than limit bytes, see gets the beginning. It must not keep the slice.
func Lines(r io.Reader, limit int, see func(line []byte, isWhole bool) bool) error {
	text := bufio.NewReader(decoded(bufio.NewReader(r)))
	var line []byte
	for {
		b, err := text.ReadByte()
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		if err == nil && b != '\n' && b != '\r' {
			if len(line) <= limit {
				line = append(line, b)
			}
			continue
		}
		if len(bytes.TrimSpace(line)) > 0 && !see(line, len(line) <= limit) || err != nil {
			return nil
		}
		line = line[:0]
	}
}

// decoded obeys a byte-order mark. The decoder waits for three bytes, so it is only used if the
// first may begin a mark.
func decoded(r *bufio.Reader) io.Reader {
	if first, _ := r.Peek(1); len(first) == 0 || first[0] < 0xef {
		return r
	}
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}
