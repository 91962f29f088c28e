package farm

import (
	"cmp"
	"math"
	"slices"
	"time"
)

const (
	// sortWindow is how long a job waits for further lines to be sorted with. The input may be a pipe
	// that stays open, so its end cannot be awaited.
	sortWindow = 250 * time.Millisecond
	// sortResolution keeps jobs of about the same duration in the order of the input.
	sortResolution = 100 * time.Millisecond
)

// An Estimate returns how long a job took in an earlier run. It is called from another goroutine
// than the Observer.
type Estimate func(input string) (took time.Duration, isKnown bool)

// slowestFirst reorders jobs, so that a long one does not start last and delay the end of the run.
// Unknown jobs come first, because they may be the longest.
func slowestFirst(jobs <-chan *Job, estimate Estimate) <-chan *Job {
	sorted := make(chan *Job, cap(jobs)) // The reader's limit ensures that sends never block.
	go func() {
		defer close(sorted)
		for first := range jobs {
			batch := gather(first, jobs)
			for _, job := range batch {
				job.expected = math.MaxInt64 / 2 // An Estimate can still put a job ahead of it.
				if took, isKnown := estimate(job.Input); isKnown {
					job.expected = took.Truncate(sortResolution)
				}
			}
			slices.SortStableFunc(batch, func(a, b *Job) int { return cmp.Compare(b.expected, a.expected) })
			for _, job := range batch {
				sorted <- job
			}
		}
	}()
	return sorted
}

// gather returns first and the jobs that arrive within sortWindow.
func gather(first *Job, jobs <-chan *Job) []*Job {
	batch := []*Job{first}
	for timeout := time.After(sortWindow); ; {
		select {
		case job, ok := <-jobs:
			if !ok {
				return batch
			}
			batch = append(batch, job)
		case <-timeout:
			return batch
		}
	}
}
