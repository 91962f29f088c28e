package service

import (
	"context"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// patientTrips is how many round trips are added to a time to wait.
	patientTrips = 4
	// A message that travels whole shows no progress. It gets byteTime for each byte, which
	// is 64 kbit/s. The next message of an answer is expected to have wholeAnswer bytes.
	byteTime    = 125 * time.Microsecond
	wholeAnswer = 64 << 10
)

// Patience sets an idle timeout: the call fails if its request or response makes no progress for d,
// plus an allowance for the round-trip latency. Unlike a deadline, it lets a large call take as long
// as a slow link needs. The error matches context.DeadlineExceeded.
//
// Waiting for an instance and the handler's work count as idle time. Time spent in the loop of Stream
// does not, nor does time in which other calls saturate the link to the instance. An instance that
// does not support pieces also gets the time that the request and 64 KiB of the response take at
// 64 kbit/s.
func Patience(d time.Duration) CallOption { return func(o *callOptions) { o.patience = d } }

// watchdog ends a call that has run out of patience. The Mesh's mu guards it.
type watchdog struct {
	patience time.Duration
	request  int       // bytes
	since    mono.Time // when the caller began to wait; Never while it handles a piece
	timer    *time.Timer
	cancel   context.CancelCauseFunc
}

// stalledError is the error of a call that has run out of patience.
type stalledError struct{ patience time.Duration }

func (e stalledError) Error() string { return fmt.Sprintf("no progress for %v", e.patience) }
func (stalledError) Unwrap() error   { return context.DeadlineExceeded }

// watch gives a call a watchdog. The caller must hold mu.
func (m *Mesh) watch(c call, patience time.Duration, request int) call {
	c.dog = &watchdog{patience: patience, request: request, since: m.clock.Now()}
	c.ctx, c.dog.cancel = context.WithCancelCause(c.ctx)
	c.dog.timer = time.AfterFunc(patience, func() { m.checkProgress(c) })
	return c
}

// checkProgress ends a call that stands still, or schedules the next check.
func (m *Mesh) checkProgress(c call) {
	m.mu.Lock()
	instance := c.Instance()
	m.mu.Unlock()
	peer, remote := m.node.Peer(instance)
	m.mu.Lock()
	defer m.mu.Unlock()
	if c.ctx.Err() != nil {
		return
	}
	moved, rtt, paced := m.pacer.Progress(instance)
	allowance := patientTrips * max(rtt, peer.RTT)
	if remote && !paced {
		allowance += time.Duration(c.dog.request+wholeAnswer) * byteTime
	}
	now := m.clock.Now()
	still := now.Sub(max(moved, c.Moved(), c.dog.since.Min(now)))
	if still-allowance >= c.dog.patience {
		c.dog.cancel(stalledError{c.dog.patience})
		return
	}
	c.dog.timer.Reset(c.dog.patience - max(still-allowance, 0))
}

// roundTrip returns the latest round trip to a peer; zero if none is known.
func (m *Mesh) roundTrip(id zyre.ID) time.Duration {
	peer, _ := m.node.Peer(id)
	m.mu.Lock()
	defer m.mu.Unlock()
	_, rtt, _ := m.pacer.Progress(id)
	return max(rtt, peer.RTT)
}
