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
	// readAheadUnits limits the memory for jobs that are read ahead, which lets the progress bar show
	// a total. A job costs one unit, plus one for every unitBytes of its line.
	readAheadUnits = 16 << 10
	unitBytes      = 1 << 10
	// longLinePrefix is how many bytes of an overlong line are kept to identify it.
	longLinePrefix = 80
)

var errLongLine = errors.New("the line exceeds 1 MiB and was not sent")

// A Job is one line of the input.
type Job struct {
	Number int // from 1; empty lines do not count
	Input  string

	isTooLong bool
	losses    int // workers that were lost while running it
}

func (j *Job) units() int { return 1 + len(j.Input)/unitBytes }

// An input reads jobs in the background.
type input struct {
	jobs       chan *Job     // closed at the end
	ahead      chan struct{} // semaphore: one element for each unit queued in jobs
	count      atomic.Int64  // jobs that were read
	reachedEOF atomic.Bool   // neither an error nor cancellation stopped the reading
	err        error         // set before jobs is closed
}

// readInput starts reading r. After ctx is canceled, reading stops at the next line.
func readInput(ctx context.Context, r io.Reader) *input {
	in := &input{jobs: make(chan *Job, readAheadUnits), ahead: make(chan struct{}, readAheadUnits)}
	go func() {
		defer close(in.jobs)
		err := console.Lines(r, console.MaxLine, func(line []byte, isWhole bool) bool { return in.add(ctx, line, isWhole) })
		if err != nil {
			in.err = fmt.Errorf("standard input: %w", err)
		}
		in.reachedEOF.Store(err == nil && ctx.Err() == nil)
	}()
	return in
}

func (in *input) add(ctx context.Context, line []byte, isWhole bool) bool {
	if !isWhole {
		line = append(console.Truncate(line, longLinePrefix), "…"...)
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

// release returns the units of a job that was received from the channel.
func (in *input) release(job *Job) {
	for range job.units() {
		<-in.ahead
	}
}
