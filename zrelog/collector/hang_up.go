package collector

import (
	"sync"
	"time"
)

// Most reporters consider a record delivered once TCP has acknowledged it, so closing a connection with unread
// data would lose records silently.
const (
	// drainPoll is how often a closing Collector checks its connections.
	drainPoll = 10 * time.Millisecond
	// drainQuiet is how long a connection must be idle, in addition to two round trips, to count as empty.
	drainQuiet = 100 * time.Millisecond
	// maxDrainWait limits the total time spent waiting for a reporter that keeps sending. The time spent
	// waiting for the Sink does not count.
	maxDrainWait = 2 * time.Second
	// maxDrainBytes limits what is read from such a reporter. It exceeds the socket buffers of both hosts.
	maxDrainBytes = 64 << 20
)

// hangUp closes all connections, once the records that have reached this host are read.
func (c *Collector) hangUp() {
	var draining sync.WaitGroup
	c.mu.Lock()
	c.closing = true
	for in := range c.conns {
		draining.Go(in.drain)
	}
	c.mu.Unlock()
	draining.Wait()
}

// drain cancels the subscriptions, and closes the connection when it is empty and acknowledged. The reporter
// keeps its later records for the next collector.
func (in *reporterConn) drain() {
	defer in.c.acks.closeConn(in)
	for _, prefix := range in.c.prefixes() {
		in.conn.Unsubscribe(prefix)
	}
	in.conn.Flush()
	first, _ := in.conn.Moved()
	last := first
	// Counting polls instead of reading the clock keeps a pause of this process from looking like silence.
	var quiet, waited time.Duration
	for quiet < drainQuiet+2*in.conn.RoundTrip() && waited < maxDrainWait && last-first < maxDrainBytes {
		isAbandoned := in.c.ctx.Err() != nil
		in.c.queue.hurry()
		time.Sleep(drainPoll)
		read, _ := in.conn.Moved()
		awaitsCommit := read == last && in.c.acks.isAwaited(in) // A reporter that keeps sending uses up its time.
		isReceiving := in.isReceiving.Load() || awaitsCommit
		quiet += drainPoll
		if isReceiving || read != last {
			quiet = 0
		}
		switch {
		case isAbandoned:
			waited += maxDrainWait / 10 // The rest is read only to count it.
		case !isReceiving:
			waited += drainPoll
		}
		last = read
	}
}
