package service

import (
	"context"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// extraRoundTrips is how many round trips are added to a timeout.
	extraRoundTrips = 4
	// A message that is sent in one piece shows no progress, so it is allowed timePerByte per byte,
	// which corresponds to 64 kbit/s. The next message of an answer is assumed to have
	// assumedAnswerSize bytes.
	timePerByte       = 125 * time.Microsecond
	assumedAnswerSize = 64 << 10
)

// Patience sets an idle timeout: the call fails if its request or response makes no progress for d,
// plus an allowance for the round-trip latency. Unlike a deadline, it lets a large call take as long
// as a slow link needs. The error matches context.DeadlineExceeded.
//
// The timeout runs while the call waits for an instance, and while the handler runs without sending
// anything. It does not run while your code processes a chunk from [Mesh.Stream], or while other
// calls saturate the link to the instance.
//
// Some instances, such as third-party implementations, cannot split large messages, so the caller
// cannot observe their progress. For these instances, the timeout is extended by an estimated
// transfer time. The estimate assumes that the request and 64 KiB of the response are sent at 64
// kbit/s.
func Patience(d time.Duration) CallOption { return func(o *callOptions) { o.idleTimeout = d } }

// watchdog cancels a call whose idle timeout has expired. The Mesh's mu guards it.
type watchdog struct {
	idleTimeout time.Duration
	request     int       // bytes
	since       mono.Time // when the caller began to wait; Never while it handles a piece
	timer       *time.Timer
	cancel      context.CancelCauseFunc
}

// stalledError is the error of a call whose idle timeout has expired.
type stalledError struct{ idleTimeout time.Duration }

func (e stalledError) Error() string { return fmt.Sprintf("no progress for %v", e.idleTimeout) }
func (stalledError) Unwrap() error   { return context.DeadlineExceeded }

// watch gives a call a watchdog. The caller must hold mu.
func (m *Mesh) watch(c call, idleTimeout time.Duration, request int) call {
	c.watchdog = &watchdog{idleTimeout: idleTimeout, request: request, since: m.clock.Now()}
	c.ctx, c.watchdog.cancel = context.WithCancelCause(c.ctx)
	c.watchdog.timer = time.AfterFunc(idleTimeout, func() { m.checkProgress(c) })
	return c
}

// checkProgress cancels a stalled call, or schedules the next check.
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
	allowance := extraRoundTrips * max(rtt, peer.RTT)
	if remote && !paced {
		allowance += time.Duration(c.watchdog.request+assumedAnswerSize) * timePerByte
	}
	now := m.clock.Now()
	still := now.Sub(max(moved, c.Moved(), c.watchdog.since.Min(now)))
	if still-allowance >= c.watchdog.idleTimeout {
		c.watchdog.cancel(stalledError{c.watchdog.idleTimeout})
		return
	}
	c.watchdog.timer.Reset(c.watchdog.idleTimeout - max(still-allowance, 0))
}

// roundTrip returns the latest round trip to a peer; zero if none is known.
func (m *Mesh) roundTrip(id zyre.ID) time.Duration {
	peer, _ := m.node.Peer(id)
	m.mu.Lock()
	defer m.mu.Unlock()
	_, rtt, _ := m.pacer.Progress(id)
	return max(rtt, peer.RTT)
}
