package node

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// A contact is any sign that TCP works between this node and a peer: a message, a report or a completed
// handshake. It ends an outage, even if the next one begins before both mailboxes have been replaced.

// turnDownWindow is how soon after its handshake a connection must end to count as turned down by the peer.
const turnDownWindow = time.Second

// maxContactExtension limits extendForContact, in multiples of Config.Expired. A direction that never recovers,
// for example because of a firewall, must still end the session.
const maxContactExtension = 3

// noteContact records a contact other than a message.
func (l *liveness) noteContact(now mono.Time) {
	l.lastContact = now
	l.isTurnedDown = false
}

// noteHandshake is noteContact, except while the peer turns down one connection after another. Such a peer must
// still exit after Expired.
func (l *liveness) noteHandshake(now mono.Time) {
	if !l.isTurnedDown || now.Sub(l.lastContact) > 2*dialBackoff.Max {
		l.noteContact(now)
	}
}

// plausibleSender returns the peer that a connection without a HELLO probably comes from, or nil. Without a key,
// its ID is only a claim, and another host must not keep a dead peer alive with it.
func (e *Engine) plausibleSender(l *inbound) *peer {
	p := e.peers.get(l.id)
	if p == nil || p.key != l.key {
		return nil
	}
	if e.cfg.secure() || l.path == Relayed || p.claimsAddr(l.remote.WithZone(""), e.statics) {
		return p
	}
	return nil
}

// noteUnusedConnection is called when a connection ends before it has carried anything of p's.
func (p *peer) noteUnusedConnection(now, handshakeAt mono.Time, ticks *tickSchedule) {
	if now.Sub(handshakeAt) < p.scaledTimeout(turnDownWindow, 2) {
		p.liveness.lastContact = now
		p.liveness.isTurnedDown = true
		ticks.markActive(p, mono.Never)
	}
}

// contactAt returns the time of the last contact with p.
func (p *peer) contactAt() mono.Time {
	at := longAgo
	if !p.liveness.isTurnedDown {
		at = p.liveness.lastContact
	}
	if p.recv.paused {
		return at // lastHeard advances by itself
	}
	return max(at, p.liveness.lastHeard)
}

// extendForContact postpones the deadline of one direction of a lossless session while the network works now and
// then. Between two fades, there may be time for only a handshake, or for the other direction.
func (p *peer) extendForContact(deadline mono.Time, cfg *Config) mono.Time {
	return extendUpTo(deadline, p.contactAt().Add(p.outageTimeout(cfg)), cfg)
}

// extendUpTo returns deadline, or until if that is later, within the limit of maxContactExtension.
func extendUpTo(deadline, until mono.Time, cfg *Config) mono.Time {
	return max(deadline, until.Min(deadline.Add(maxContactExtension*cfg.Expired)))
}
