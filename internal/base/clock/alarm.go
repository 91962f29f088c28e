package clock

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// A Clock is the monotonic time of one driver. On most systems it stops while the host is
// suspended. SinceBoot does not.
type Clock struct{ start time.Time }

// Start returns a Clock whose epoch is the current time.
func Start() Clock { return Clock{start: time.Now()} }

// Now returns the current time.
func (c Clock) Now() mono.Time { return mono.Time(time.Since(c.start)) }

// At converts a result of time.Now.
func (c Clock) At(t time.Time) mono.Time { return mono.Time(t.Sub(c.start)) }

// Wake sends to a channel of capacity 1, unless it is full or nil. It never blocks.
func Wake(waiter chan<- struct{}) {
	select {
	case waiter <- struct{}{}:
	default:
	}
}

// Alarm calls back at the deadline of an engine. It is reset only when the deadline moves earlier.
// If the deadline moves later, the alarm fires early, which costs an occasional call instead of a
// timer operation for each message. The caller of each method must hold the lock that the callback
// acquires.
type Alarm struct {
	timer *time.Timer
	armed atomic.Int64 // the mono.Time of the next ring; mono.Never if there is none
	ended bool
	rings *sync.WaitGroup // counts rings to come and those in progress
}

// NewAlarm returns an unset Alarm that calls ring. Each running or scheduled call is counted in rings.
// ring must call Set, even if it is called before the deadline according to the driver's clock.
func NewAlarm(ring func(), rings *sync.WaitGroup) *Alarm {
	a := &Alarm{rings: rings}
	a.armed.Store(int64(mono.Never))
	a.timer = time.AfterFunc(time.Hour, func() {
		defer rings.Done()
		a.armed.Store(int64(mono.Never))
		ring()
	})
	a.timer.Stop()
	return a
}

// Set ensures that the alarm fires no later than next.
func (a *Alarm) Set(now, next mono.Time) {
	if int64(next) >= a.armed.Load() || a.ended {
		return
	}
	a.armed.Store(int64(next))
	if !a.timer.Reset(max(0, next.Sub(now))) {
		a.rings.Add(1)
	}
}

// Stop cancels the alarm. A call of ring that is already running is still counted in rings.
func (a *Alarm) Stop() {
	a.ended = true
	if a.timer.Stop() {
		a.rings.Done()
	}
}
