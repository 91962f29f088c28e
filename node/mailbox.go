package node

import (
	"net/netip"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// mailbox is a DEALER of this node that is connected, or connecting, to a peer's inbox: the
// only way to send to that peer. RFC 36, "Interconnection Model". After an error it is never
// used again, and the next one starts with its own HELLO.
type mailbox struct {
	link       Link
	eps        []zre.Endpoint
	since      mono.Time      // when the dial began
	remote     netip.AddrPort // the address that it is connected to
	local      netip.Addr     // this node's address on the connection
	localOwned bool           // local has appeared in Addrs since the connection was opened
	up         bool           // the handshake is done, and HELLO sent
	key        curve.Key      // the peer's key; zero unless secure
	seq        uint16         // the last sequence number sent

	relay     zre.ID // zero unless path is Relayed
	path      Path
	preambles bool // the peer's inbox accepts preambles
	hasRelays bool // the dial falls back to relays
	failed    bool // the dial has failed

	// The queue of messages that the network has not accepted yet.
	msgs, bytes int
	progressAt  mono.Time // when the network last accepted something, or the queue began
	queuedAt    mono.Time // when the last message was queued
	// The number of queued messages up to the first unanswered PING, and when the network
	// accepted that PING.
	queuedBeforePing int
	askedAt          mono.Time
	// A shout of fullNeed bytes has waited for room, and no message has left the queue, since fullAt.
	fullAt      mono.Time
	fullNeed    int
	fullTimeout time.Duration // SlowPeer, or less: see slowPeers

	bulkAt           mono.Time // when the network last accepted bulkBytes, or a part of a message
	confirmedAt      mono.Time // when the peer last reported that bytes arrive
	readingAt        mono.Time // when the peer last reported that its application receives events
	outageExtendedAt mono.Time // see extendForOutage
	window           *window   // nil before the first ShoutLatest

	credit credit

	sendState
	pingsSent int // PINGs sent by this mailbox

	// The peer has not confirmed yet that it resumes the session over this mailbox. Until
	// then, PING-OKs answer PINGs of the mailbox before.
	resumePending bool
	drained       bool // see Engine.drained
	repeatsHello  bool // repeatHello has dialed it
}

func newMailbox(now mono.Time, link Link, eps []zre.Endpoint) *mailbox {
	return &mailbox{
		link: link, eps: eps, since: now, fullAt: mono.Never, credit: noLimit,
		askedAt: longAgo, bulkAt: longAgo, confirmedAt: longAgo, readingAt: longAgo, outageExtendedAt: longAgo,
	}
}

// port returns the peer's port, or that of the first endpoint during a dial. It is 0 if
// the peer is reached only by a relay.
func (b *mailbox) port() uint16 {
	if b.remote.IsValid() || len(b.eps) == 0 {
		return b.remote.Port()
	}
	return b.eps[0].Port
}

// room reports whether size more bytes may be queued. An empty queue accepts one message of
// any size.
func (b *mailbox) room(size int, l *Limits) bool {
	return b.msgs == 0 || (b.msgs < l.QueueMsgs && b.bytes+size <= l.QueueBytes)
}

// overLimit reports whether even control messages exceed the queue.
func (b *mailbox) overLimit(l *Limits) bool {
	return b.msgs > controlFactor*l.QueueMsgs || b.bytes > controlFactor*l.QueueBytes+l.Message
}

// wrote removes the messages that the network has accepted from the queue.
func (b *mailbox) wrote(msgs, bytes int, now mono.Time, l *Limits) {
	b.msgs = max(0, b.msgs-msgs)
	b.bytes = max(0, b.bytes-bytes)
	b.progressAt = now
	b.unconfirmedBytes += int64(bytes)
	if msgs == 0 || bytes >= bulkBytes {
		b.bulkAt = now
	}
	if b.queuedBeforePing > 0 {
		if b.queuedBeforePing = max(0, b.queuedBeforePing-msgs); b.queuedBeforePing == 0 {
			b.askedAt = now
		}
	}
	if b.room(b.fullNeed, l) {
		b.fullAt = mono.Never
	} else if msgs > 0 && b.fullAt != mono.Never {
		b.fullAt = now // a large shout may need more room than one write frees
	}
}

// pingSentAt returns when the first unanswered PING was sent. While the PING waits in the
// queue, that is the time when the network last accepted something.
func (b *mailbox) pingSentAt() mono.Time {
	if b.queuedBeforePing > 0 {
		return b.progressAt
	}
	return b.askedAt
}

// pingQueued reports whether a PING is queued behind data that the network is still accepting.
func (b *mailbox) pingQueued(now mono.Time, grace time.Duration) bool {
	return b.queuedBeforePing > 0 && now.Sub(b.progressAt) < grace
}

// overflowAt returns when to close the mailbox unless it makes progress. A report from a slow
// application restarts SlowPeer. An acknowledgment that bytes arrive extends it up to Expired, and
// so does an outage, unless the peer blocks a shout. Lack of credit counts like a full queue.
func (b *mailbox) overflowAt(cfg *Config) mono.Time {
	at := mono.Never
	limit := b.progressAt.Add(cfg.Expired)
	if b.fullAt != mono.Never {
		at = max(b.fullAt.Add(b.fullTimeout), b.confirmedAt.Add(b.fullTimeout).Min(limit))
	}
	stalledAt := b.credit.refusedAt
	if b.msgs > 0 {
		stalledAt = stalledAt.Min(b.progressAt)
	}
	if stalledAt != mono.Never {
		extended := max(b.confirmedAt, b.outageExtendedAt).Add(cfg.SlowPeer).Min(stalledAt.Add(cfg.Expired))
		at = at.Min(max(stalledAt.Add(cfg.SlowPeer), extended))
	}
	return max(at.Min(b.credit.shoutDeadline), b.readingAt.Add(cfg.SlowPeer))
}
