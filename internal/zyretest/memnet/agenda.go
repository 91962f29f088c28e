package memnet

import "time"

// agenda contains the scheduled network events, keyed by time in nanoseconds. Events that are due at the same
// time share a timer and keep their order.
type agenda map[int64][]func()

// after calls f after d, with the mutex held.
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
