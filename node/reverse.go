package node

import (
	"cmp"
	"fmt"
	"net/netip"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// A node that has dialed a peer, and is not dialed back, opens the second connection too. It
// serves that socket as if it had accepted it, and the peer uses it as its mailbox.

// Callback requests a connection to a peer's inbox that starts with a preamble, and that the
// driver then serves as if it had accepted it. The driver reports no result.
type Callback struct {
	Peer   zre.ID
	Remote netip.AddrPort
	// Nonce comes from the peer's request: see CallbackWanted. If it is zero, the connection is
	// offered as the peer's mailbox, in place of the one numbered Replaces.
	Nonce    uint64
	Replaces Link
}

func (c *Callback) String() string {
	if c.Nonce != 0 {
		return fmt.Sprintf("callback %s at %s nonce %d", short(c.Peer), c.Remote, c.Nonce)
	}
	return fmt.Sprintf("callback %s at %s replaces %d", short(c.Peer), c.Remote, uint64(c.Replaces))
}

// Reversed is an authenticated connection that a peer offers as our mailbox. The engine accepts it
// by returning a Dial with Reverse from the same Step; otherwise the driver closes it. Its preamble must
// have passed VerifyPreamble, so the peer has sent a HELLO, and in a secure mesh its key is known.
type Reversed struct {
	Peer     zre.ID
	Remote   netip.AddrPort // its source address, with the port of the peer's inbox
	Replaces Link           // the last mailbox of ours that the peer has seen; 0 for none
}

// CallbackWanted means that the driver needs one more connection to a peer that it cannot dial. The
// engine asks the peer to open one, and to include Nonce in its preamble.
type CallbackWanted struct {
	Peer  zre.ID
	Nonce uint64
}

func (*Reversed) input()       {}
func (*CallbackWanted) input() {}

func (i *Reversed) String() string {
	return fmt.Sprintf("reversed %s remote %s replaces %d", short(i.Peer), i.Remote, uint64(i.Replaces))
}

func (i *CallbackWanted) String() string {
	return fmt.Sprintf("callback-wanted %s nonce %d", short(i.Peer), i.Nonce)
}

// reverseState paces the reverse connections that this node offers to a peer.
type reverseState struct {
	offeredAt mono.Time     // when the last one was offered; longAgo before the first
	backoff   time.Duration // minimum time until the next; 0 after the peer has connected without a relay

	// The peer's last request for one, which the next offer or a new connection of the peer fulfills.
	requestedAt  mono.Time
	requestedFor Link // the mailbox that the peer wants to replace; 0 if there is no request
}

// reverseRequestPrefix starts the report that asks for a reverse connection. The number of the
// reporter's mailbox follows.
const reverseRequestPrefix = "reverse,"

// reverseRequestDue returns when the dial that replaces p's suspect mailbox has hung for so long that we
// request a reverse connection, or mono.Never.
func (p *peer) reverseRequestDue() mono.Time {
	if p.replacement == nil || p.replacement.hasRequestedReverse || !p.isLossless() || !p.isMailboxSuspect() {
		return mono.Never
	}
	return p.replacement.dialedAt.Add(p.retryTimeout(reverseDelay, dialRoundTrips))
}

// requestReverse tells p that our mailbox seems dead, and that we cannot dial it. p cannot see that if its own
// mailbox works, and a firewall that is younger than the session may block our dial.
func (t *linkTable) requestReverse(p *peer, fx *Effects) {
	l := t.inbound[p.recv.link]
	if l == nil || l.path != Direct || l.queuedReports >= maxQueuedReports || !p.visible() || !p.isLossless() {
		return
	}
	seemsDead := p.isMailboxSuspect() || p.session == sessionResuming
	if seemsDead && !p.isReversing() {
		l.report(reverseRequestPrefix+strconv.FormatUint(uint64(p.mailbox.link), 10), fx)
	}
}

// reverseRequested handles the report of requestReverse. text follows reverseRequestPrefix.
func (p *peer) reverseRequested(now mono.Time, text string, cfg *Config, ticks *tickSchedule) {
	link, err := strconv.ParseUint(text, 10, 64)
	mayBeLossless := p.isLossless() || p.mayHaveEnteredUs()
	if err != nil || !mayBeLossless {
		return
	}
	p.liveness.noteContact(now)
	p.path.reverse.requestedAt = now
	p.path.reverse.requestedFor = Link(link)
	ticks.markActive(p, p.reverseDue(cfg))
}

// mayCallBack reports whether this node may open connections on behalf of p. It does so only
// toward an address that it has dialed itself, never one that it was given.
func (p *peer) mayCallBack(cfg *Config) bool {
	return !cfg.NoReverse && p.canSend() && p.mailbox.acceptsPreambles && p.mailbox.path == Direct && p.session != sessionClosed
}

// reverseDue returns when to offer p a reverse connection, or mono.Never.
func (p *peer) reverseDue(cfg *Config) mono.Time {
	if !p.mayCallBack(cfg) {
		return mono.Never
	}
	r := &p.path.reverse
	delay := max(dialBackoff.First, r.backoff)
	mayBeUnableToDial := p.recv.link == 0 || p.path.inbound == Reverse
	// An offer that stands in for the peer's dial is repeated as often as a dial.
	switch {
	case p.visible() && mayBeUnableToDial, r.requestedFor != 0: // a peer that asks has entered, even if this node has not
		delay = min(delay, p.scaledTimeout(dialBackoff.Max, dialRoundTrips))
	case mayBeUnableToDial: // it may only be busy with a crowd, and no session can expire yet
		delay = min(delay, p.retryTimeout(dialBackoff.Max, dialRoundTrips))
	}
	return max(p.reverseNeededAt(cfg), r.offeredAt.Add(delay))
}

// reverseNeededAt returns the time by which p should have connected on its own.
func (p *peer) reverseNeededAt(cfg *Config) mono.Time {
	delay := p.retryTimeout(reverseDelay, dialRoundTrips)
	wasReverse := p.path.inbound == Reverse
	wasLost := p.recv.linkLostAt != mono.Never
	switch {
	case wasLost && wasReverse:
		return p.recv.linkLostAt // the peer cannot dial, and soon times out
	case wasLost:
		return p.recv.linkLostAt.Add(p.scaledTimeout(reverseDelay, dialRoundTrips)) // within inboundGrace
	case p.recv.link == 0, !p.recv.helloReceived:
		return p.hello.sentAt.Add(delay)
	case p.path.reverse.requestedFor != 0:
		return p.path.reverse.requestedAt
	case p.recv.paused:
		return mono.Never // it is silent only because this node is not reading
	case p.path.inbound == Relayed:
		return p.hello.sentAt.Add(delay)
	case p.mailbox.awaitsResumeAck && p.liveness.lastHeard <= p.hello.sentAt:
		return p.hello.sentAt.Add(delay) // what broke our mailbox seems to have broken its own
	case wasReverse && p.pings.unanswered > 0:
		return max(p.liveness.lastHeard, p.pings.lastAt, p.mailbox.queue.pingSentAt()).Add(p.answerGrace(cfg))
	}
	return mono.Never
}

// tickReverse requests a reverse connection from p, or offers one, if that is due.
func (e *Engine) tickReverse(now mono.Time, p *peer, fx *Effects) {
	if now >= p.reverseRequestDue() {
		p.replacement.hasRequestedReverse = true
		e.links.requestReverse(p, fx)
	}
	if now < p.reverseDue(e.cfg) {
		return
	}
	r := &p.path.reverse
	r.offeredAt = now
	r.backoff = backoff.Policy{First: p.retryTimeout(reverseDelay, dialRoundTrips), Max: reverseBackoffMax}.Next(r.backoff)
	replaces := cmp.Or(r.requestedFor, p.recv.peerMailbox)
	r.requestedFor = 0
	fx.Callbacks = append(fx.Callbacks, Callback{Peer: p.id, Remote: p.mailbox.remote, Replaces: replaces})
}

// reversed accepts the connection that a peer offers, unless the current mailbox is as good.
func (e *Engine) reversed(now mono.Time, in *Reversed, fx *Effects) {
	p := e.peers.get(in.Peer)
	if p == nil || p.session == sessionClosed {
		return
	}
	const why = "the peer has opened a reverse connection"
	switch b := p.mailbox; {
	case p.isReversing():
		// An earlier offer is still in its handshake.
	case !p.canSend():
		// The offer takes the place of our own dial.
		e.links.dropMailbox(b, why, fx)
		p.mailbox = e.takeReverse(now, p, in, fx)
		p.dial.nextAt = mono.Never
		if p.session == sessionResuming {
			p.mailbox.takeOver(b)
		}
	case b.link != in.Replaces || !p.visible():
		// The offer has crossed our HELLO, so the peer did not know of this mailbox yet.
	case b.path == Relayed && p.isLossless():
		// The mailbox may well work, so switch with a handover.
		e.links.cancelHandover(p, why, fx)
		p.extra().handover.candidate = e.takeReverse(now, p, in, fx)
	case b.path == Reverse, p.isMailboxSuspect():
		// The mailbox is probably dead, so replace it.
		e.links.dropMailbox(p.replacement, why, fx)
		p.dial.record(now, e.rng)
		p.replacement = e.takeReverse(now, p, in, fx)
	}
	e.ticks.markActive(p, mono.Never)
}

// isReversing reports whether a reverse connection of p is in its handshake.
func (p *peer) isReversing() bool {
	for _, b := range []*mailbox{p.mailbox, p.replacement, p.handoverCandidate()} {
		if b != nil && b.path == Reverse && !b.open && !b.dialFailed {
			return true
		}
	}
	return false
}

// takeReverse starts a mailbox on an offered connection.
func (e *Engine) takeReverse(now mono.Time, p *peer, in *Reversed, fx *Effects) *mailbox {
	b, dial := e.newLink(now, []zre.Endpoint{endpointOf(in.Remote)}, &outbound{peer: p}, fx)
	b.path = Reverse
	b.remote = in.Remote
	dial.Reverse = true
	return b
}

// callbackWanted asks a peer to open a connection to this node.
func (e *Engine) callbackWanted(now mono.Time, in *CallbackWanted, fx *Effects) {
	if p := e.peers.get(in.Peer); p != nil {
		e.sendPathMsg(now, p, verbCallback+" "+strconv.FormatUint(in.Nonce, 10), fx)
	}
}

// callbackRequested handles a request sent by the peer's callbackWanted.
func (p *peer) callbackRequested(text string, cfg *Config, fx *Effects) {
	nonce, err := strconv.ParseUint(text, 10, 64)
	if err == nil && nonce != 0 && p.mayCallBack(cfg) {
		fx.Callbacks = append(fx.Callbacks, Callback{Peer: p.id, Remote: p.mailbox.remote, Nonce: nonce})
	}
}
