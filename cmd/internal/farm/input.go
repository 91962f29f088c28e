package farm

import (
	"context"
	"fmt"
	"io"
	"sync/atomic"
	"time"
)

const (
	// readAheadUnits limits the memory for jobs that are read ahead, which lets the progress bar show
	// a total. A job costs one unit, plus one for every unitBytes of its line.
	readAheadUnits = 16 << 10
	unitBytes      = 1 << 10
)

// A Job is one line of the input.
type Job struct {
	Number int // from 1; empty lines do not count
	Input  string

	invalid  error         // why the line cannot be sent, or nil
	expected time.Duration // see slowestFirst
	rank     int           // the order in which jobs were admitted

	failures []*attempt // the attempts that failed or are in doubt
	losses   int        // workers that were lost while running it
	retries  int        // how many of Config.Retries it has asked for
	mustMove bool       // it may only run again on a worker that has not tried it
	wasRerun bool       // it has run again after an attempt that is in doubt
}

func (j *Job) units() int { return 1 + len(j.Input)/unitBytes }

// An input reads jobs in the background.
type input struct {
	jobs       <-chan *Job   // closed at the end
	ahead      chan struct{} // semaphore: one element for each unit queued in jobs
	count      atomic.Int64  // jobs that were read
	reachedEOF atomic.Bool   // neither an error nor cancellation stopped the reading
	err        error         // set before jobs is closed
}

// readInput starts reading r. After ctx is canceled, reading stops at the next line.
func readInput(ctx context.Context, r io.Reader) *input {
	jobs := make(chan *Job, readAheadUnits)
	in := &input{jobs: jobs, ahead: make(chan struct{}, readAheadUnits)}
	go func() {
		defer close(jobs)
		err := readJobs(r, func(job *Job) bool { return in.add(ctx, job, jobs) })
		if err != nil {
			in.err = fmt.Errorf("standard input: %w", err)
		}
		in.reachedEOF.Store(err == nil && ctx.Err() == nil)
	}()
	return in
}

func (in *input) add(ctx context.Context, job *Job, to chan<- *Job) bool {
	in.count.Add(1)
	for range job.units() {
		select {
		case in.ahead <- struct{}{}:
		case <-ctx.Done():
			return false
		}
	}
	to <- job
	return ctx.Err() == nil
}

// release returns the units of a job that was received from the channel.
func (in *input) release(job *Job) {
	for range job.units() {
		<-in.ahead
	}
}
