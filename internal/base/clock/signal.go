package clock

// A Signal wakes all goroutines that wait for a condition to change. Its methods require the lock that
// guards the condition. The zero value is ready to use.
type Signal struct {
	next chan struct{} // nil if nobody waits
}

// Next returns a channel that the next Broadcast closes.
func (s *Signal) Next() <-chan struct{} {
	if s.next == nil {
		s.next = make(chan struct{})
	}
	return s.next
}

// IsAwaited reports whether Next was called since the last Broadcast.
func (s *Signal) IsAwaited() bool { return s.next != nil }

// Broadcast wakes the goroutines that have called Next.
func (s *Signal) Broadcast() {
	if s.next != nil {
		close(s.next)
		s.next = nil
	}
}

// IsClosed reports whether a channel on which nothing is ever sent has been closed. It never blocks.
func IsClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
