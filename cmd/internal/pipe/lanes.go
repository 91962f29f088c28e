package pipe

import "sync"

// lanes serializes the tasks that act on the same thing, in input order. Each task waits for a channel
// that its predecessor closes.
type lanes struct {
	mu   sync.Mutex
	last map[string]chan struct{} // for each busy lane, closed when its newest task has finished
}

// barrier returns a function that waits for the tasks that are currently in a lane.
func (l *lanes) barrier(lane string) (await func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	last := l.last[lane]
	return func() {
		if last != nil {
			<-last
		}
	}
}

// enqueue appends a task to a lane. The task calls awaitTurn before it runs, and endTurn afterwards.
// Only the goroutine that reads the input calls enqueue.
func (l *lanes) enqueue(lane string) (awaitTurn, endTurn func()) {
	if lane == "" {
		return func() {}, func() {}
	}
	awaitTurn = l.barrier(lane)
	own := make(chan struct{})
	l.mu.Lock()
	defer l.mu.Unlock()
	l.last[lane] = own
	endTurn = func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		close(own)
		if l.last[lane] == own {
			delete(l.last, lane)
		}
	}
	return awaitTurn, endTurn
}
