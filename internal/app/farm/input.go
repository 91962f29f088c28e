package farm

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/internal/app/console"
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
		err := console.Lines(r, console.MaxLine, func(line []byte, isWhole bool) bool { return in.add(ctx, line, isWhole) })
		if err != nil {
			in.err = fmt.Errorf("standard input: %w", err)
		}
		in.ended.Store(err == nil && ctx.Err() == nil)
	}()
	return in
}

func (in *input) add(ctx context.Context, line []byte, isWhole bool) bool {
	if !isWhole {
		line = append(console.Truncate(line, shownBytes), "…"...)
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
