package memnet

import "time"

// agenda has what the network does next, by the time in nanoseconds. Everything that is due at
// one time shares a timer and keeps its order.
type agenda map[int64][]func()

// after calls f after d, with the mutex.
func (n *Net) after(d time.Duration, f func()) {
	at := time.Now().Add(d).UnixNano()
	n.agenda[at] = append(n.agenda[at], f)
	if len(n.agenda[at]) > 1 {
		return
	}
	time.AfterFunc(d, func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		due := n.agenda[at]
		delete(n.agenda, at)
		for _, f := range due {
			f()
		}
	})
}
