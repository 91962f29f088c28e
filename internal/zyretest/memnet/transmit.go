package memnet

import (
	"bytes"
	"net"
	"syscall"
	"time"
)

// The TCP timeouts that package link sets on Linux.
const (
	minRetransmit = 200 * time.Millisecond
	maxRetransmit = time.Second
	ackTimeout    = 15 * time.Minute // for unacknowledged data
)

// acceptedProbes are the keep-alives that package link sets on the connections that it accepts.
var acceptedProbes = net.KeepAliveConfig{Enable: true, Idle: 15 * time.Second, Interval: 5 * time.Second, Count: 3}

// segment is a number of bytes in flight. A segment without bytes ends the stream.
type segment struct {
	size    int
	arrival time.Time
}

// sender is the sending half of a conn.
type sender struct {
	out    bytes.Buffer // the bytes of flight, and then the unsent ones
	unsent int
	flight []segment

	inTurn  bool // a segment is waiting because of the link's rate limit
	stalled bool // the path is down, so nothing more is sent
	broken  bool // nothing arrives anymore
	ending  bool // the program writes nothing more
	ended   bool // the last segment has been sent

	unconfirmedSince time.Time // zero while the peer acknowledges what it receives
}

// send transmits unsent bytes. Connections take turns to share the bandwidth of a link.
func (c *conn) send() {
	if c.inTurn || c.stalled || c.broken {
		return
	}
	if p := c.host.pathTo(c.peer.host); p.Rate > 0 && c.unsent > 0 {
		size, wait := p.takeTurn(c.unsent)
		c.inTurn = true
		c.net.after(wait, func() {
			c.inTurn = false
			c.launch(size)
			c.send()
		})
		return
	}
	if c.unsent > 0 {
		c.launch(c.unsent)
	}
	if c.ending && !c.ended {
		c.ended = true
		c.launch(0)
	}
}

func (c *conn) launch(size int) {
	kind, what := dataPacket, "sends"
	if size == 0 {
		kind = finPacket
		what = "sends FIN"
	}
	late := c.host.lossDelay(c.peer.host, c.flow, kind)
	c.note(late, what, c.out.Bytes()[c.out.Len()-c.unsent:][:size])
	c.unsent -= size
	delay := c.host.delay(c.peer.host, c.flow) + late
	c.flight = append(c.flight, segment{size, time.Now().Add(delay)})
	if len(c.flight) == 1 {
		c.net.after(delay, c.arrive)
	}
}

// arrive delivers the segments that are due, or tries again later. One call is pending while
// there are segments in flight.
func (c *conn) arrive() {
	if c.broken {
		return
	}
	if c.unconfirmedSince.IsZero() {
		c.unconfirmedSince = time.Now()
	}
	to := c.peer
	waited := time.Since(c.unconfirmedSince)
	there := c.reachesPeer()
	back := to.reachesPeer()
	passes := there && !c.host.loses(to.host, c.flow)
	sendsDataAfterClose := to.err == nil && to.closed && c.flight[0].size > 0
	refused := to.err != nil || sendsDataAfterClose
	switch {
	case waited >= ackTimeout:
		c.fail(syscall.ETIMEDOUT)
	case passes && !refused && back:
		c.unconfirmedSince = time.Time{}
		to.heardAt = time.Now()
		c.deliver()
	case passes && !refused && waited < minRetransmit:
		c.deliver() // the acknowledgment is not overdue yet
	default:
		if passes && refused {
			to.abort()
		}
		c.stalled = !there || !back
		c.net.after(min(minRetransmit+waited, maxRetransmit), c.arrive)
	}
}

func (c *conn) deliver() {
	now := time.Now()
	for len(c.flight) > 0 && !c.flight[0].arrival.After(now) {
		size := c.flight[0].size
		c.flight = c.flight[1:]
		data := c.out.Next(size)
		c.noteDelivery(data)
		c.peer.in.Write(data)
		c.peer.eof = size == 0
	}
	c.peer.readers.Broadcast()
	if len(c.flight) > 0 {
		c.net.after(c.flight[0].arrival.Sub(now), c.arrive)
	} else if !c.unconfirmedSince.IsZero() {
		c.awaitConfirmation()
	}
	c.stalled = false
	c.send()
	c.forgetIfDone()
}

// awaitConfirmation retransmits bytes that arrived while the return path is down. If more bytes follow, arrive takes over.
func (c *conn) awaitConfirmation() {
	c.net.after(maxRetransmit, func() {
		switch {
		case c.broken || len(c.flight) > 0 || c.unconfirmedSince.IsZero():
		case c.connected():
			c.unconfirmedSince = time.Time{}
		case time.Since(c.unconfirmedSince) >= ackTimeout:
			c.fail(syscall.ETIMEDOUT)
		default:
			c.awaitConfirmation()
		}
	})
}

// connected reports whether packets pass in both directions.
func (c *conn) connected() bool { return c.reachesPeer() && c.peer.reachesPeer() }

// reachesPeer reports whether packets pass to the other end.
func (c *conn) reachesPeer() bool {
	return c.host.reaches(c.peer.host) && !c.isStranded() && !c.peer.isStranded()
}

// isStranded reports whether the host has given up the address of c.
func (c *conn) isStranded() bool { return !c.host.has(c.addr.Addr()) }

// keepAlive begins to probe a connection that may have lost its other end. Healthy
// connections are not probed, which saves their timers.
func (c *conn) keepAlive() {
	if c.probes.Enable && !c.probing && !c.closed {
		c.probing = true
		c.net.after(c.probes.Idle+c.host.delay(c.host, c.flow), func() { c.probe(0) })
	}
}

func (c *conn) probe(unanswered int) {
	idle := time.Since(c.heardAt)
	seemsDead := unanswered >= c.probes.Count || !c.connected()
	switch {
	case seemsDead && idle < c.probes.Idle:
		// The connection has recovered from the fault that began these probes.
		c.net.after(c.probes.Idle-idle, func() { c.probe(0) })
	case unanswered >= c.probes.Count:
		c.fail(syscall.ETIMEDOUT)
	case !c.connected():
		c.net.after(c.probes.Interval, func() { c.probe(unanswered + 1) })
	case c.peer.err != nil:
		c.fail(syscall.ECONNRESET)
	default:
		c.probing = false
	}
}
