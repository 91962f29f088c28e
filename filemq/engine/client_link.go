package engine

import (
	"errors"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// linkState is the state of the connection to the server.
type linkState uint8

const (
	offline  linkState = iota // waits until dialAt
	dialing                   // waits for Up or Lost
	greeting                  // waits for the answer to OHAI
	open
)

// server is the state of the server and the connection to it.
type server struct {
	state      linkState
	link       Link
	dialAt     mono.Time
	backoff    time.Duration // time before the next dial
	lastHeard  mono.Time
	sent       mono.Time
	lastErr    string // why the last dial failed; empty if it succeeded
	granted    bool   // credit was granted on this connection
	arrived    uint64
	unanswered int  // HUGZ without an answer on this connection
	isDormant  bool // nothing is in progress, and nothing was sent or received since the last HUGZ-OK
	flow       flowControl
	batch      storedBatch
	pendingSub *subscription // the subscription whose ICANHAZ has not been answered
	pendingKiB int           // the size of that ICANHAZ
	unlisted   Prepared      // the files of pendingSub that have yet to be listed

	// These outlast a connection.
	lostSubscription bool // a connection has ended after a subscription
	resyncs          bool // the server has sent headers, so it is not a C server, which ignores RESYNC
}

// tickServer dials the server, checks that it answers, and reconnects.
func (c *Client) tickServer(now mono.Time, busy bool, fx *Effects) {
	s := &c.server
	switch s.state {
	case offline:
		if now < s.dialAt {
			c.wake(s.dialAt)
			return
		}
		s.state = dialing
		s.link = c.nextLink
		c.nextLink++
		fx.Dials = append(fx.Dials, Dial{Link: s.link})
	case greeting, open:
		if dueAt := s.sent.Add(dormantInterval); s.isDormant && now < dueAt {
			c.wake(dueAt)
			return
		}
		c.endDormancy(now)
		if busy {
			s.lastHeard = now
		}
		if now >= c.silentAt() {
			c.disconnect(now, "silent", fx)
			return
		}
		if s.state == open && now >= s.sent.Add(c.cfg.Interval) {
			c.sendHeartbeat(now, fx)
			c.grant(now, fx)
		}
		c.wake(c.silentAt())
		if s.state == open {
			c.wake(s.sent.Add(c.cfg.Interval))
		}
	}
}

// silentAt returns when a server that sends nothing counts as gone. A long ICANHAZ may still be in the
// socket's buffer, whose progress not every system reports, so it gets a second for each KiB.
func (c *Client) silentAt() mono.Time {
	s := &c.server
	timeout := silentIntervals * c.cfg.Interval
	if s.pendingSub != nil {
		timeout += min(time.Duration(s.pendingKiB)*time.Second, DefaultTimeout)
	}
	return s.lastHeard.Add(timeout)
}

func (c *Client) send(now mono.Time, m wire.Msg, fx *Effects) {
	c.endDormancy(now)
	c.server.sent = now
	fx.Sends = append(fx.Sends, Send{Link: c.server.link, Msg: m})
}

// up sends OHAI.
func (c *Client) up(now mono.Time, in *Up, fx *Effects) {
	s := &c.server
	if s.state != dialing || in.Link != s.link {
		return
	}
	s.state = greeting
	s.lastHeard = now
	s.granted = false
	s.unanswered = 0
	s.pendingSub = nil
	s.flow = newFlowControl(c.cfg.Limits.Window)
	s.flow.askedAt = now
	c.send(now, wire.Hello(), fx)
	c.wake(now.Add(silentIntervals * c.cfg.Interval))
}

// lost handles the end of a connection, or a failed dial.
func (c *Client) lost(now mono.Time, in *Lost, fx *Effects) {
	if in.Link != c.server.link || c.server.state == offline {
		return
	}
	c.connLost(now, in.Why, fx)
}

// disconnect closes the connection.
func (c *Client) disconnect(now mono.Time, why string, fx *Effects) {
	fx.Closes = append(fx.Closes, Close{Link: c.server.link, Reason: why})
	c.connLost(now, why, fx)
}

// connLost schedules the next dial.
func (c *Client) connLost(now mono.Time, why string, fx *Effects) {
	s := &c.server
	if s.state != dialing || why != s.lastErr {
		// Report only once that a server cannot be reached.
		fx.Events = append(fx.Events, Event{Kind: Disconnected, Link: s.link, Err: errors.New(why)})
	}
	s.lostSubscription = s.lostSubscription || s.granted
	s.resyncs = s.resyncs || s.flow.windowed
	s.lastErr = ""
	if s.state == dialing {
		s.lastErr = why
	}
	c.suspendFile(fx)
	// Add jitter, so that the clients of a restarted server do not all reconnect simultaneously.
	wait := s.backoff/2 + time.Duration(c.rng.Int64N(int64(s.backoff/2)+1))
	s.state = offline
	s.batch = storedBatch{} // the next subscription lists these files
	s.dialAt = now.Add(wait)
	s.pendingSub = nil
	s.unlisted = Prepared{}
	s.backoff = max(s.backoff, dialBackoff.Next(s.backoff))
	for _, w := range c.subs {
		w.state = idle
		w.repairAt = mono.Never
		w.plain = false
	}
	c.wake(s.dialAt)
}

// suspendFile stops the incoming file, so that it can be resumed later.
func (c *Client) suspendFile(fx *Effects) {
	if c.incoming != nil && !c.incoming.skip {
		fx.Keeps = append(fx.Keeps, Keep{Op: KeepStop, Serial: c.incoming.serial, Sub: c.incoming.sub})
	}
	c.incoming = nil
	c.last = finished{}
}

// read handles a batch of messages.
func (c *Client) read(now mono.Time, in *Read, fx *Effects) {
	for i := range in.Msgs {
		s := &c.server
		isConnected := s.state == greeting || s.state == open
		if in.Link != s.link || !isConnected {
			return // the connection is closed, possibly by one of these messages
		}
		c.endDormancy(now)
		s.lastHeard = now
		if c.receiveChanging(&in.Msgs[i], fx) {
			continue // It must not keep the client from becoming idle.
		}
		c.noteForWatch(now, &in.Msgs[i])
		c.handleMessage(now, &in.Msgs[i], fx)
	}
}

// handleMessage handles a message of the server.
func (c *Client) handleMessage(now mono.Time, m *wire.Msg, fx *Effects) {
	s := &c.server
	switch m.Kind {
	case wire.OHAIOK:
		if s.state == greeting {
			s.state = open
			s.flow.rtt = now.Sub(s.flow.askedAt)
			c.stats.Connects++
			c.setChanging(nil)
			fx.Events = append(fx.Events, Event{Kind: Connected, Link: s.link})
			for _, w := range c.subs {
				c.prepare(w, fx)
			}
			c.wake(s.sent.Add(c.cfg.Interval))
		}
	case wire.ICANHAZOK:
		if s.state == open && s.pendingSub != nil {
			c.subscribed(now, fx)
		}
	case wire.CHEEZBURGER:
		if s.state == open && !c.receiveMore(now, m, fx) {
			c.receiveChunk(now, m, fx)
		}
	case wire.SRSLY:
		fx.Events = append(fx.Events, Event{Kind: Refused, Link: s.link, Err: errors.New(m.Reason)})
		s.backoff = refusedBackoff
		c.disconnect(now, "refused", fx)
	case wire.RTFM:
		// The server has forgotten this client, for example after a restart.
		c.disconnect(now, strings.TrimSuffix("the server does not know this client: "+m.Reason, ": "), fx)
	case wire.HUGZ:
		// RFC 35 allows servers to send HUGZ too. C servers never do.
		c.send(now, wire.Msg{Kind: wire.HUGZOK}, fx)
	case wire.KTHXBAI:
		c.disconnect(now, "goodbye", fx)
	case wire.HUGZOK:
		s.unanswered = max(0, s.unanswered-1)
		c.beginDormancy(now)
	default:
		fx.note("ignored a message that only clients may send", m.Kind.String())
	}
}
