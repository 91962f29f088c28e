package pipe

import "sync"

// lanes serializes the tasks that act on the same thing, in the order in which they were started. A lane has one
// goroutine while it is busy, and none otherwise.
type lanes struct {
	mu   sync.Mutex
	busy map[string]*lane
}

type lane struct {
	waiting []func()
	barrier chan struct{} // closed by the newest job, if that is a barrier
}

// start calls job in the background, after the earlier jobs of a lane. Without a lane, it waits for none.
func (l *lanes) start(name string, job func()) {
	if name == "" {
		go job()
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	own := l.busy[name]
	if own == nil {
		own = new(lane)
		l.busy[name] = own
		go l.work(name, own)
	}
	own.waiting = append(own.waiting, job)
	own.barrier = nil
}

// work runs the jobs of a lane until there are no more.
func (l *lanes) work(name string, own *lane) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for len(own.waiting) > 0 {
		jobs := own.waiting
		own.waiting = nil
		l.mu.Unlock()
		for i, job := range jobs {
			jobs[i] = nil // Its memory no longer counts toward a budget once it has finished.
			job()
		}
		l.mu.Lock()
	}
	delete(l.busy, name)
}

// barrier returns a function that waits for the jobs that are currently in a lane.
func (l *lanes) barrier(name string) (await func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	own := l.busy[name]
	if own == nil {
		return func() {}
	}
	reached := own.barrier
	if reached == nil { // Barriers have no budget, so consecutive ones share a job.
		reached = make(chan struct{})
		own.barrier = reached
		own.waiting = append(own.waiting, func() { close(reached) })
	}
	return func() { <-reached }
}
