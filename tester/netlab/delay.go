package netlab

import (
	"fmt"
	"math/rand/v2"
	"time"
)

const (
	// maxDelayedFrames limits the frames that a radio holds back for Host.Delay.
	maxDelayedFrames = 1 << 15
	maxLatency       = time.Hour
)

// Delay adds latency to every packet that an interface on a [Radio] sends or receives. The latency
// varies uniformly by up to jitter in either direction, but packets are not reordered. Between two
// delayed interfaces, the larger latency applies. A latency of 0 removes the delay.
//
// A radio holds at most 32768 delayed packets, and drops further ones. Delay returns an error if the
// interface is not on a radio, or unless 0 <= jitter <= latency <= 1 hour.
func (h *Host) Delay(iface string, latency, jitter time.Duration) error {
	if jitter < 0 || jitter > latency || latency > maxLatency {
		return fmt.Errorf("netlab: invalid latency %v with jitter %v: expected 0 <= jitter <= latency <= 1h", latency, jitter)
	}
	r := h.radio(iface)
	if r == nil {
		return fmt.Errorf("netlab: cannot delay %s: the interface is not attached to a simulated radio", iface)
	}
	port := h.port(iface)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.delayed.delays[port] = delay{latency, jitter}
	return nil
}

type delay struct{ latency, jitter time.Duration }

func (d delay) sample() time.Duration { return d.latency - d.jitter + rand.N(2*d.jitter+1) }

// A delayQueue holds back the frames of delayed ports. It has no clock, and is not safe for concurrent
// use.
type delayQueue struct {
	delays map[string]delay            // by port
	frames map[portPair][]delayedFrame // in the order of sending; no slice is empty
	count  int
}

type delayedFrame struct {
	due     time.Time
	deliver func()
}

func newDelayQueue() *delayQueue {
	return &delayQueue{delays: map[string]delay{}, frames: map[portPair][]delayedFrame{}}
}

// add delivers a frame immediately if its path has no delay and no backlog, and queues it otherwise.
func (q *delayQueue) add(now time.Time, path portPair, deliver func()) {
	d := q.delays[path.from]
	if other := q.delays[path.to]; other.latency > d.latency {
		d = other
	}
	switch {
	case d.latency == 0 && len(q.frames[path]) == 0:
		deliver()
	case q.count < maxDelayedFrames:
		q.frames[path] = append(q.frames[path], delayedFrame{now.Add(d.sample()), deliver})
		q.count++
	}
}

// advance delivers the frames that are due. It returns when the next one is due, or false if the queue
// is empty.
func (q *delayQueue) advance(now time.Time) (next time.Time, waiting bool) {
	for path, frames := range q.frames {
		for len(frames) > 0 && !frames[0].due.After(now) {
			frames[0].deliver()
			frames = frames[1:]
			q.count--
		}
		if len(frames) == 0 {
			delete(q.frames, path)
			continue
		}
		q.frames[path] = frames
		if next.IsZero() || frames[0].due.Before(next) {
			next = frames[0].due
		}
	}
	return next, q.count > 0
}
