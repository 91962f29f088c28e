package pipe

import "sync"

// lanes keep tasks that act on the same thing in the order of their lines.
type lanes struct {
	mu   sync.Mutex
	last map[string]chan struct{} // closed when the last task of that lane has ended
}

// lastOf returns a function that waits for the tasks that a lane has now.
func (l *lanes) lastOf(lane string) (await func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	last := l.last[lane]
	return func() {
		if last != nil {
			<-last
		}
	}
}

// enqueue takes the last place in a lane. Only one goroutine calls it.
func (l *lanes) enqueue(lane string) (awaitTurn, endTurn func()) {
	if lane == "" {
		return func() {}, func() {}
	}
	awaitTurn = l.lastOf(lane)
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
