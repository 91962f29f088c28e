package gossip

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/zre"
)

// hub is one of Config.Hubs.
type hub struct {
	ep      zre.Endpoint
	dialAt  mono.Time
	backoff time.Duration
	link    Link // the dial or connection; 0 for none

	// The state of the connection.
	conn          *conn // nil until it is up
	sameLib       bool  // it runs this library, and does not forget leaves
	lowPowerPings bool  // sameLib, and this node has LowPower
	awaitsList    bool  // the first PONG will end its list of tuples
	lastHeard     mono.Time
	lastSent      mono.Time // time of the last PING, HELLO or PUBLISH
	pinged        mono.Time
	republishAt   mono.Time // when to publish this node's tuple again
	relistDue     bool      // send HELLO as soon as relistInterval allows
	greetDue      bool      // send HELLO as soon as helloInterval allows

	lastErr   string // why the last connection has ended, or the last dial failed
	lastErrAt mono.Time
}

// ownHub is the reason why a connection to this node itself is closed.
const ownHub = "our own hub"

// pingInterval returns the interval of PINGs to the hub.
func (h *hub) pingInterval() time.Duration {
	switch {
	case h.lowPowerPings:
		return pingLowPower
	case h.sameLib:
		return pingSlow
	}
	return pingFast
}

// silentAt returns when to close the connection if the hub stays silent.
func (h *hub) silentAt() mono.Time {
	if h.lowPowerPings {
		return h.lastHeard.Add(lowPowerSilence)
	}
	return h.lastHeard.Add(silentPings * h.pingInterval())
}

// connLost schedules the next dial. The backoff doubles each time, and is reset after a
// connection that lasted.
func (h *hub) connLost(e *Engine, now mono.Time, why string) {
	h.lastErr = why
	h.lastErrAt = now
	if h.conn != nil && now.Sub(h.conn.since) > 2*dialBackoff.Max {
		h.backoff = dialBackoff.First
	}
	h.link = 0
	h.conn = nil
	h.dialAt = now.Add(h.backoff - time.Duration(e.rng.Int64N(int64(h.backoff/4)+1)))
	h.backoff = dialBackoff.Next(h.backoff)
	e.wake(h.dialAt)
}

// tickHub handles the expired timers of a hub.
func (e *Engine) tickHub(now mono.Time, h *hub, fx *Effects) {
	switch {
	case h.link == 0 && now >= h.dialAt:
		h.link = e.nextLink
		e.nextLink += 2
		e.dials[h.link] = h
		fx.Dials = append(fx.Dials, Dial{Link: h.link, Endpoint: h.ep})
	case h.link == 0:
		e.wake(h.dialAt)
	case h.conn != nil:
		e.keepAlive(now, h, fx)
	}
}

// keepAlive sends PINGs, so that the hub does not forget this node, and closes the
// connection if the hub is silent.
func (e *Engine) keepAlive(now mono.Time, h *hub, fx *Effects) {
	ln := h.conn
	if now >= h.silentAt() {
		e.note("gossip hub is not responding", h.ep.String(), fx)
		e.close(now, ln, "silent", fx)
		return
	}
	switch {
	case !h.sameLib && now.Sub(h.lastSent) > leafForgottenAfter:
		e.greet(now, h, fx) // this process did not run, so the hub has forgotten this node
	case h.greetDue && now >= ln.hello.Add(helloInterval):
		e.greet(now, h, fx)
	case h.relistDue && now >= ln.hello.Add(relistInterval):
		e.greet(now, h, fx)
	case now >= h.republishAt && e.own != "":
		e.send(now, ln, e.ownMsg(), fx)
		h.lastSent = now
		h.republishAt = now.Add(republishInterval)
	}
	if now >= h.pinged.Add(h.pingInterval()) && h.conn == ln {
		e.send(now, ln, Msg{Kind: KindPing}, fx)
		h.lastSent = now
		h.pinged = now
	}
	if h.conn == nil {
		return // the connection was closed because its queue was full
	}
	at := h.silentAt().Min(h.pinged.Add(h.pingInterval()))
	if h.greetDue {
		at = at.Min(ln.hello.Add(helloInterval))
	}
	if e.own != "" {
		at = at.Min(h.republishAt)
	}
	e.wake(at)
}

// relist asks the hubs for their tuples again, with one of the next PINGs. A hub sends a tuple
// only once, so a node that was forgotten would otherwise never be dialed again.
func (e *Engine) relist() {
	for _, h := range e.hubs {
		h.relistDue = true
	}
}

// greet sends HELLO and publishes all tuples.
func (e *Engine) greet(now mono.Time, h *hub, fx *Effects) {
	h.greetDue = false
	h.relistDue = false
	h.lastSent = now
	h.pinged = now
	h.republishAt = now.Add(republishInterval)
	e.send(now, h.conn, e.helloMsg(h), fx)
	if h.conn != nil {
		e.subscribe(now, h.conn, fx)
	}
}

// up handles a finished handshake with a hub.
func (e *Engine) up(now mono.Time, in *Up, fx *Effects) {
	h := e.dials[in.Link]
	if h == nil {
		return // the dial was dropped, and its Close is in flight
	}
	delete(e.dials, in.Link)
	ln := &conn{link: in.Link, hub: h, since: now, local: in.Local}
	e.conns[in.Link] = ln
	h.conn = ln
	if in.Own {
		e.note("gossip hub is this node itself", h.ep.String(), fx)
		e.close(now, ln, ownHub, fx)
		h.dialAt = now.Add(ownHubRetry)
		return
	}
	h.sameLib = !in.Hub.IsZero()
	h.lastHeard = now
	h.lowPowerPings = h.sameLib && e.cfg.LowPower
	e.greet(now, h, fx)
	// A hub does not mark the end of its list, but it answers in order. "zyre gossip show" needs that end.
	h.awaitsList = !e.isPeer()
	if h.awaitsList {
		e.send(now, ln, Msg{Kind: KindPing}, fx)
	}
	e.wake(now)
}

// fromHub handles a message of a hub.
func (e *Engine) fromHub(now mono.Time, ln *conn, m *Msg, fx *Effects) {
	h := ln.hub
	h.lastHeard = now
	switch m.Kind {
	case KindPublish:
		e.published(now, ln, m, fx)
	case KindInvalid:
		// The hub has forgotten this node, and answers every message with INVALID, so send only one
		// HELLO. Then republish this node's tuple as a check: the hub answers it with INVALID only
		// if the HELLO did not arrive.
		switch {
		case now >= ln.hello.Add(helloInterval):
			e.greet(now, h, fx)
		case e.own != "":
			h.republishAt = h.republishAt.Min(ln.hello.Add(helloInterval))
		default:
			h.greetDue = true
		}
		e.wake(ln.hello.Add(helloInterval))
	case KindHello:
		e.extensionAccepted(now, ln, m, fx)
	case KindPong:
		if h.awaitsList {
			h.awaitsList = false
			e.note(naming.NoteHubListed, h.ep.String(), fx)
		}
	default:
		e.stats.Ignored++
	}
}

// lost handles the end of a link, or a failed dial.
func (e *Engine) lost(now mono.Time, in *Lost, fx *Effects) {
	if h := e.dials[in.Link]; h != nil {
		delete(e.dials, in.Link)
		e.note("cannot reach gossip hub", h.ep.String()+": "+in.Why, fx)
		h.connLost(e, now, in.Why)
		return
	}
	if ln := e.conns[in.Link]; ln != nil {
		if ln.hub != nil {
			e.note("connection to gossip hub lost", ln.hub.ep.String()+": "+in.Why, fx)
		}
		e.forgetConn(now, ln, in.Why, fx)
	}
}
