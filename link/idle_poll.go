package link

import "time"

// warmWindow is the time between two arrivals below which the reader waits for the next.
// Polling sooner costs extra system calls; waiting longer keeps a goroutine's stack.
const warmWindow = 100 * time.Millisecond

// epoch is the start of the times that a Conn stores.
var epoch = time.Now()

// noteArrival records that data has arrived after a wait. It reports whether that was soon after
// the last time, so that more is likely to follow soon.
func (s *readState) noteArrival() bool {
	now := time.Since(epoch)
	gap := now - s.wokenAt
	s.wokenAt = now
	return gap < warmWindow
}
