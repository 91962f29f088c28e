package tester

import (
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	// dialLimit is the connection timeout. TCP tries immediately and a second later; further attempts come too
	// late for three beacon intervals.
	dialLimit = 2 * time.Second
	// handshakeLimit is how long the handshake may take.
	handshakeLimit = 5 * time.Second
)

// broadcast sends a beacon to all hosts. For each receiver, loss, delay and repetition
// are random.
func (h *host) broadcast(port uint16) {
	air := &h.sc.Air
	in := &node.Heard{Beacon: zre.Beacon{ID: h.id, Port: port}, From: h.addr}
	h.report.Beacons++
	for _, to := range h.hosts {
		switch {
		case !to.alive, to.suspended:
			continue
		case to.addr == h.addr: // loopback loses nothing, and includes the sender
			h.schedule(simEvent{at: h.now.Add(50 * time.Microsecond), host: to, kind: eventBeacon, heard: in})
			continue
		case h.blockedUntil[h.n][to.n] > h.now, h.loss > 0 && h.rng.Float64() < h.loss:
			h.report.BeaconsLost++
			continue
		}
		h.schedule(simEvent{at: h.now.Add(between(h.rng, air.Beacon[0], air.Beacon[1])), host: to, kind: eventBeacon, heard: in})
		if air.Twice > 0 && h.rng.Float64() < air.Twice {
			h.schedule(simEvent{at: h.now.Add(between(h.rng, air.Beacon[0], 3*air.Beacon[1])), host: to, kind: eventBeacon, heard: in})
		}
	}
}

// dial starts to connect. What happens is decided when the packet arrives.
func (h *host) dial(link node.Link, eps []zre.Endpoint) {
	giveUp := h.now.Add(dialLimit)
	h.at(h.now.Add(between(h.rng, h.sc.Air.Delay[0], h.sc.Air.Delay[1])), h, func() { h.connect(link, eps, giveUp) })
}

// connect tries the endpoints, and takes the first that answers.
func (h *host) connect(link node.Link, eps []zre.Endpoint, giveUp mono.Time) {
	if w := h.links[link]; w == nil || w.conn != nil {
		return // the dial was canceled in the meantime
	}
	refused := true
	for _, ep := range eps {
		addr, ok := ep.Addr()
		if !ok {
			refused = false
			continue
		}
		at := netip.AddrPortFrom(addr, ep.Port)
		to := h.listener(at)
		there := h.owner(addr)
		switch {
		case to != nil && h.reaches(to) && to.refuseUntil <= h.now:
			h.connected(link, to, at)
			return
		case there == nil || !h.reaches(there):
			refused = false // an unreachable host does not refuse, so the dial times out
		}
	}
	switch again := h.now.Add(time.Second); {
	case refused:
		h.lose(link, "refused")
	case again < giveUp: // as TCP does
		h.at(again, h, func() { h.connect(link, eps, giveUp) })
	default:
		h.at(giveUp, h, func() { h.lose(link, "timeout") })
	}
}

// reaches reports whether packets pass in both directions.
func (h *host) reaches(to *host) bool {
	return !to.suspended && max(h.blockedUntil[h.n][to.n], h.blockedUntil[to.n][h.n]) <= h.now
}

// connected begins the handshake of a new connection.
func (h *host) connected(link node.Link, to *host, at netip.AddrPort) {
	c := &conn{
		World: h.World, from: h, to: to, fromID: h.id, toID: to.id,
		fromAddr: h.addr, toAddr: at.Addr(), toPort: at.Port(), out: link,
		fromOpen: true, toOpen: true,
	}
	h.links[link].conn = c
	h.trackConn(c)
	to.trackConn(c)
	h.report.Connections++
	h.at(h.now, to, c.accept)
	h.at(h.now.Add(handshakeLimit), h, func() {
		if w := h.links[link]; w != nil && w.conn == c && !w.seen.up {
			c.closeFrom(false)
			h.lose(link, "handshake: timeout")
		}
	})
}

// trackConn remembers a connection until the process ends, and forgets closed ones.
func (h *host) trackConn(c *conn) {
	if len(h.conns) == cap(h.conns) {
		h.conns = slices.DeleteFunc(h.conns, func(o *conn) bool { return !o.fromOpen && !o.toOpen })
	}
	h.conns = append(h.conns, c)
}

// accept handles the receiver's part of the handshake.
func (c *conn) accept() {
	if !c.fromOpen || !c.toOpen || c.dead || c.silentlyDead {
		return
	}
	c.checkTakeover()
	c.to.lastIn += 2
	c.in = c.to.lastIn
	c.to.links[c.in] = &linkState{conn: c, seen: sentState{up: true}}
	c.to.step(&node.Accepted{Link: c.in, Peer: c.fromID, Remote: netip.AddrPortFrom(c.fromAddr, uint16(32768+c.out%16384))})
	c.at(c.now.Add(between(c.rng, c.sc.Air.Delay[0], c.sc.Air.Delay[1])), c.from, c.ready)
}

// ready handles the sender's part of the handshake.
func (c *conn) ready() {
	w := c.from.links[c.out]
	if w == nil || w.conn != c || c.dead || c.silentlyDead {
		return
	}
	up := &node.Up{
		Link: c.out, Local: netip.AddrPortFrom(c.fromAddr, uint16(32768+c.out%16384)),
		Remote: netip.AddrPortFrom(c.toAddr, c.toPort),
	}
	if c.to.engine != nil && !c.unnamed {
		up.Peer = c.toID // our ROUTER names its node, that of libzmq does not
	}
	w.seen.up = true
	c.from.step(up)
}
