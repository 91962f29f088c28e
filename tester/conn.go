package tester

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// conn is a connection from a mailbox to an inbox: a stream with a buffer, a bandwidth
// and a delay. It can break in many ways.
type conn struct {
	*World
	from, to         *host
	fromID, toID     zre.ID
	fromAddr, toAddr netip.Addr // the addresses at the start
	toPort           uint16
	out, in          node.Link

	fromOpen, toOpen bool // not closed by the process at that end
	dead             bool // nothing passes anymore, and both ends will notice
	silentlyDead     bool // nothing passes anymore, and neither end knows
	closing          bool // the sender has closed, and queued messages still arrive
	stalledUntil     mono.Time
	retry            time.Duration

	queue         fifo[packet] // messages that the network has not accepted
	flight        fifo[packet] // messages in flight
	bytes         int          // in flight
	idle          mono.Time    // when the next packet can leave
	last          mono.Time    // when the last packet arrives
	lastReport    mono.Time    // when the last report of the receiver arrives
	arrivalQueued bool         // an arrival is scheduled
	paused        bool         // the receiver does not read

	wroteSoFar   node.Wrote // not yet reported
	acceptedSome bool
}

type packet struct {
	msg  zre.Msg
	size int
	at   mono.Time // when it arrives
}

// sessionHeader is the header of HELLO with which our nodes resume a session.
const sessionHeader = "X-ZYRE-SESSION"

// send queues a copy of a message.
func (c *conn) send(m *zre.Msg, seq uint16) {
	p := packet{msg: *m, size: zre.HeadSize(m)}
	p.msg.Seq = seq
	for _, f := range m.Content {
		p.size += len(f)
	}
	if p.msg.Hello != nil {
		hello := *p.msg.Hello
		hello.Headers = slices.Clone(hello.Headers)
		p.msg.Hello = &hello
	}
	c.queue.push(p)
	c.pump()
}

// hasRoom reports whether the network's buffer accepts size more bytes. An empty buffer accepts any size.
func (c *conn) hasRoom(size int) bool { return c.bytes == 0 || c.bytes+size <= c.sc.Air.Buffer }

// pump moves queued messages to the network while its buffer has room.
func (c *conn) pump() {
	air := &c.sc.Air
	for c.queue.len() > 0 && c.hasRoom(c.queue.at(0).size) {
		p := c.queue.pop()
		c.idle = max(c.now, c.idle).Add(time.Duration(p.size) * time.Second / time.Duration(air.Rate))
		c.last = max(c.last, c.idle.Add(between(c.rng, air.Delay[0], air.Delay[1])))
		p.at = c.last
		c.flight.push(p)
		c.bytes += p.size
		c.wroteSoFar.Msgs++
		c.wroteSoFar.Bytes += p.size
		c.report.Sent++
	}
	if c.wroteSoFar.Msgs > 0 && !c.acceptedSome {
		c.acceptedSome = true
		c.schedule(simEvent{at: c.now, host: c.from, kind: eventWrote, conn: c})
	}
	c.scheduleArrival()
}

// wrote tells the sender what the network accepted.
func (c *conn) wrote() {
	in := c.wroteSoFar
	in.Link = c.out
	c.wroteSoFar = node.Wrote{}
	c.acceptedSome = false
	if c.fromOpen {
		c.from.step(&in)
	}
}

// scheduleArrival schedules the next arrival: that of the first packet, or of the end.
func (c *conn) scheduleArrival() {
	if c.arrivalQueued || c.paused {
		return
	}
	switch {
	case c.flight.len() > 0:
		c.arriveAt(c.flight.at(0).at)
	case c.closing && c.queue.len() == 0 && c.toOpen:
		c.arriveAt(max(c.last, c.now.Add(c.sc.Air.Delay[0])))
	}
}

// arriveAt schedules an arrival, or another attempt, as TCP retransmits unacknowledged data.
func (c *conn) arriveAt(at mono.Time) {
	c.arrivalQueued = true
	c.schedule(simEvent{at: at, kind: eventArrive, conn: c})
}

// arrive delivers the next packet or the end to the receiver.
func (c *conn) arrive() {
	c.arrivalQueued = false
	until := max(c.blockedUntil[c.from.n][c.to.n], c.stalledUntil)
	switch {
	case c.dead:
	case until > c.now:
		c.arriveAt(until.Add(between(c.rng, 0, min(cmp.Or(c.sc.Air.Retry, 2*time.Second), until.Sub(c.now)))))
	case c.to.suspended:
		c.arriveAt(c.to.asleepUntil.Add(between(c.rng, 0, time.Second)))
	case c.blackholed():
		if !c.fromOpen {
			return // the sender has closed, so nothing is retransmitted
		}
		c.retry = min(2*c.retry+200*time.Millisecond, 5*time.Second)
		c.arriveAt(c.now.Add(c.retry))
	case c.silentlyDead || !c.toOpen:
		c.reset()
	case c.to.isBlocked():
		c.arrivalQueued = true
		c.to.postpone(simEvent{at: c.now, host: c.to, run: c.to.run, kind: eventRead, conn: c})
	default:
		c.read()
		c.to.chargeCost()
	}
}

// blackholed reports whether packets vanish, because one end has changed its address and
// no running host has the old one.
func (c *conn) blackholed() bool {
	if c.from.addr != c.fromAddr {
		return true
	}
	if c.to.addr == c.toAddr {
		return c.to.off
	}
	c.silentlyDead = c.owner(c.toAddr) != nil // a host at that address answers that it does not know the connection
	return !c.silentlyDead
}

// reset ends the connection because the receiver's system does not know it.
func (c *conn) reset() {
	c.flight.clear()
	c.queue.clear()
	c.bytes = 0
	c.dead = true
	c.notifyEnd(c.from, c.out, "reset")
}

// maxBatch is the largest number of messages in one read.
const maxBatch = 32

// read gives the receiver what has arrived, unless its application is full.
func (c *conn) read() {
	c.arrivalQueued = false
	if c.dead || !c.toOpen || c.paused {
		return
	}
	batch := c.to.batch[:0]
	full := c.to.talkerApp.queueFull()
	for n := c.flight.len(); n > 0 && len(batch) < maxBatch && c.flight.at(0).at <= c.now; n-- {
		k := c.flight.at(0).msg.Kind
		isUserMessage := k == zre.KindWhisper || k == zre.KindShout
		if full && isUserMessage {
			c.paused = true
			break
		}
		p := c.flight.pop()
		c.bytes -= p.size
		batch = append(batch, p.msg)
	}
	c.to.batch = batch[:0]
	c.retry = 0
	if len(batch) > 0 {
		c.report.Arrived += len(batch)
		c.to.reading.Link = c.in
		c.to.reading.Msgs = batch
		c.to.step(&c.to.reading)
		clear(batch)
	}
	if c.paused {
		if c.toOpen {
			c.to.step(&node.Paused{Link: c.in, On: true})
		}
	} else if c.closing && c.flight.len() == 0 && c.queue.len() == 0 && c.toOpen {
		c.to.lose(c.in, "eof")
		return
	}
	c.pump()
}

// resume continues to read.
func (c *conn) resume() {
	c.paused = false
	if c.toOpen {
		c.to.step(&node.Paused{Link: c.in})
	}
	c.scheduleArrival()
}

// flushTimeout is how long a closed mailbox may take to send its queue.
const flushTimeout = time.Second

// closeFrom closes the sender's end. Data in the network still arrives; with flush, so do
// queued messages.
func (c *conn) closeFrom(flush bool) {
	c.fromOpen = false
	if !flush {
		c.queue.clear()
	} else if c.queue.len() > 0 {
		c.at(c.now.Add(flushTimeout), nil, func() {
			c.queue.clear()
			c.scheduleArrival()
		})
	}
	c.closing = true
	if c.in != 0 {
		c.scheduleArrival()
	}
}

// closeTo closes the receiver's end. Data in flight is lost.
func (c *conn) closeTo() {
	c.toOpen = false
	c.flight.clear()
	c.bytes = 0
	if !c.dead {
		c.dead = true
		c.notifyEnd(c.from, c.out, "eof")
	}
}

// sever breaks the connection and loses the data in flight. Both ends notice at some time or, if quiet, the
// sender when it sends.
func (c *conn) sever(quiet bool) {
	c.flight.clear()
	c.queue.clear()
	c.bytes = 0
	if quiet {
		c.silentlyDead = true
		return
	}
	c.dead = true
	c.notifyEnd(c.from, c.out, "reset")
	c.notifyEnd(c.to, c.in, "reset")
}

// notifyEnd tells one end, after some time, that the connection has ended, unless its
// address has changed.
func (c *conn) notifyEnd(h *host, link node.Link, why string) {
	other, addr, open := c.to, c.fromAddr, c.fromOpen
	if h == c.to {
		other = c.from
		addr = c.toAddr
		open = c.toOpen
	}
	if !open {
		return
	}
	when := max(c.now, c.blockedUntil[other.n][h.n]).Add(between(c.rng, c.sc.Air.Delay[0], c.sc.Air.Delay[1]))
	c.at(when, h, func() {
		if h.addr == addr {
			h.lose(link, why)
		}
	})
}
