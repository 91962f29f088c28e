package netlab

import "time"

// burstSize is how many bytes a throttled port receives without delay after a pause, as in shape.
const burstSize = 8 << 10

// An inlet is a token bucket that limits what a port of a radio receives. It has no clock, and is not
// safe for concurrent use.
type inlet struct {
	rate   int            // bits a second
	fullAt time.Time      // when the bucket will be full again
	frames []delayedFrame // in the order of arrival
}

func (in *inlet) timeFor(bytes int) time.Duration {
	return time.Duration(bytes) * 8 * time.Second / time.Duration(in.rate)
}

// add queues a frame, unless more than queueTime of data plus burstSize would be waiting.
func (in *inlet) add(now time.Time, size int, deliver func()) {
	if in.fullAt.Before(now) {
		in.fullAt = now
	}
	fullAt := in.fullAt.Add(in.timeFor(size))
	burst := in.timeFor(burstSize)
	if due := fullAt.Add(-burst); due.Sub(now) <= queueTime+burst {
		in.fullAt = fullAt
		in.frames = append(in.frames, delayedFrame{due, deliver})
	}
}

// throttle limits what a port receives, or ends the limit if rate is 0. It drops the waiting frames, as
// the kernel does when a qdisc is removed.
func (r *relay) throttle(port string, rate int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.inlets, port)
	if rate > 0 {
		r.inlets[port] = &inlet{rate: rate}
	}
}

// receive delivers a frame to a port, or queues it if the port is throttled. The caller must hold mu.
func (r *relay) receive(now time.Time, port string, size int, deliver func()) {
	if in := r.inlets[port]; in != nil {
		in.add(now, size, deliver)
	} else {
		deliver()
	}
}

// advanceQueues delivers the delayed and throttled frames that are due. It returns when the next one is
// due, or false if none is waiting. The caller must hold mu.
func (r *relay) advanceQueues(now time.Time) (next time.Time, waiting bool) {
	next, waiting = r.delayed.advance(now)
	for _, in := range r.inlets {
		for len(in.frames) > 0 && !in.frames[0].due.After(now) {
			in.frames[0].deliver()
			in.frames = in.frames[1:]
		}
		if len(in.frames) > 0 && (!waiting || in.frames[0].due.Before(next)) {
			next = in.frames[0].due
			waiting = true
		}
	}
	return next, waiting
}
