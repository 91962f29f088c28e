package bridge

import (
	"context"
	"sync"
)

// maxQueue limits the bytes queued in one direction. Above it, the bridge stops reading from the source.
const maxQueue = 16 << 20

// jobSize is the overhead, in bytes, charged for each job.
const jobSize = 128

// job is a queued action.
type job struct {
	do   func()
	size int
}

type queue struct {
	mu      sync.Mutex
	changed sync.Cond
	jobs    []job
	bytes   int
	closed  bool
	done    chan struct{} // closed once run has ended
}

func newQueue() *queue {
	q := &queue{done: make(chan struct{})}
	q.changed.L = &q.mu
	return q
}

func (q *queue) put(size int, do func()) {
	q.mu.Lock()
	q.jobs = append(q.jobs, job{do, size + jobSize})
	q.bytes += size + jobSize
	q.mu.Unlock()
	q.changed.Broadcast()
}

// awaitRoom waits until the queue has room.
func (q *queue) awaitRoom() {
	q.mu.Lock()
	for q.bytes > maxQueue && !q.closed {
		q.changed.Wait()
	}
	q.mu.Unlock()
}

// wait waits until the jobs that are queued now are done.
func (q *queue) wait(ctx context.Context) error {
	reached := make(chan struct{})
	q.put(0, func() { close(reached) })
	select {
	case <-reached:
	case <-q.done:
	case <-ctx.Done():
		return ctx.Err()
	}
	return nil
}

// run does all jobs until the queue is closed and empty.
func (q *queue) run() {
	defer close(q.done)
	q.mu.Lock()
	defer q.mu.Unlock()
	for !q.closed || len(q.jobs) > 0 {
		if len(q.jobs) == 0 {
			q.changed.Wait()
			continue
		}
		jobs := q.jobs
		q.jobs = nil
		q.mu.Unlock()
		done := 0
		for _, j := range jobs {
			j.do()
			done += j.size
		}
		q.mu.Lock()
		q.bytes -= done
		q.changed.Broadcast()
	}
}

// close makes run end after the waiting jobs.
func (q *queue) close() {
	q.mu.Lock()
	q.closed = true
	q.mu.Unlock()
	q.changed.Broadcast()
}
