package node

import (
	"net/netip"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// mailbox is one connection, or dial, from this node to a peer's inbox: the only way to send to that
// peer. It is the DEALER of RFC 36, "Interconnection Model". A mailbox never reconnects. After an
// error, a new one takes its place, and starts with its own HELLO.
type mailbox struct {
	link Link      // identifies the mailbox to the driver, and to the peer in acknowledgments; constant
	key  curve.Key // the key that the peer must authenticate with; zero unless secure

	// The dial.
	endpoints    []zre.Endpoint // the candidates; empty if only relays are tried, or none
	dialedAt     mono.Time      // when it began
	hasRelays    bool           // it falls back to relays
	dialFailed   bool           // it has failed, and the mailbox is kept only for its ledger
	repeatsHello bool           // its purpose is to repeat a HELLO that the peer has not answered

	hasRequestedReverse bool // it hangs, so the peer has been asked for a reverse connection

	// The connection. The addresses are invalid until it is established.
	path             Path           // how it was established
	relay            zre.ID         // the node that forwards it; zero unless path is Relayed
	remote           netip.AddrPort // the peer's inbox, or a synthetic address if path is Relayed
	shownZone        int            // see Up.Zone
	local            netip.Addr     // this node's address
	localWasOurs     bool           // local has been in localHost.addrs, so its absence means that we have lost it
	acceptsPreambles bool           // the peer's inbox supports reverse connections and relays

	open       bool       // HELLO has been queued, so other messages may follow
	lastSeq    uint16     // ZRE sequence number of the last message queued; HELLO has 1
	pingsSent  int        // PINGs queued on this mailbox
	answerWait answerWait // for the HELLO of another implementation
	// awaitsResumeAck is true from a HELLO that asks to resume the session until the peer's
	// acknowledgment. Messages are sent meanwhile, but PING-OKs are ignored: they may answer PINGs
	// on an earlier mailbox. A dial that stands in for the mailbox inherits it.
	awaitsResumeAck bool

	ledger       ledger    // the session's messages; passes to the next mailbox
	queue        sendQueue // what the network has not accepted yet
	credit       credit    // what the peer's application is ready to receive
	latestWindow *window   // limits ShoutLatest; nil before the first

	// Reasons to keep waiting for a peer that accepts no data. Each is longAgo before the first.
	progressReportedAt mono.Time // when the peer last reported that our bytes are arriving
	readingReportedAt  mono.Time // when the peer last reported that its application is reading
	outageExtendedAt   mono.Time // when a tick last found the network to the peer down
	outageContactAt    mono.Time // peer.contactAt at that tick, in a lossless session

	delayedOthersAt mono.Time // when a message for other peers last had to wait for this one; longAgo before the first

	// Acknowledgments on this connection, in a lossless session.
	ackReportedAt    mono.Time // when the last one arrived; longAgo before the first
	movingReportedAt mono.Time // when the last one arrived that reported a part of a message; likewise
	ackAwaitedSince  mono.Time // since when one has been expected; valid while messages are unacknowledged
}

func newMailbox(now mono.Time, link Link, endpoints []zre.Endpoint) *mailbox {
	return &mailbox{
		link:               link,
		endpoints:          endpoints,
		dialedAt:           now,
		queue:              newSendQueue(),
		credit:             noLimit,
		progressReportedAt: longAgo,
		readingReportedAt:  longAgo,
		outageExtendedAt:   longAgo,
		outageContactAt:    longAgo,
		delayedOthersAt:    longAgo,
		ackReportedAt:      longAgo,
		movingReportedAt:   longAgo,
	}
}

// port returns the peer's port, or that of the first endpoint during a dial. It is 0 if
// the peer is reached only by a relay.
func (b *mailbox) port() uint16 {
	if b.remote.IsValid() || len(b.endpoints) == 0 {
		return b.remote.Port()
	}
	return b.endpoints[0].Port
}

// overflowAt returns when to disconnect the peer as too slow unless it makes progress, or mono.Never.
// Each report that its application is reading restarts all of these timeouts.
func (b *mailbox) overflowAt(cfg *Config) mono.Time {
	at := b.blockedShoutDeadline(cfg).Min(b.stallDeadline(cfg)).Min(b.credit.shoutDeadline)
	return max(at, b.readingReportedAt.Add(cfg.SlowPeer))
}

// blockedShoutDeadline returns how long a shout may wait for room in the queue, or mono.Never if none
// waits. Reports that bytes are arriving extend that, up to Expired.
func (b *mailbox) blockedShoutDeadline(cfg *Config) mono.Time {
	blocked := &b.queue.blocked
	extended := b.progressReportedAt.Add(blocked.timeout).Min(b.queue.progressAt.Add(cfg.Expired))
	return max(blocked.deadline(), extended)
}

// stallDeadline returns how long the peer may accept no data or grant no credit, or mono.Never if
// nothing waits. Reports that bytes are arriving extend that up to Expired, and a network outage until the
// session has had time to recover from it.
func (b *mailbox) stallDeadline(cfg *Config) mono.Time {
	stalledAt := b.credit.refusedAt
	if b.queue.msgs > 0 {
		stalledAt = stalledAt.Min(b.queue.progressAt)
	}
	afterReports := b.progressReportedAt.Add(cfg.SlowPeer).Min(stalledAt.Add(cfg.Expired))
	// The queue of a slow reader may have been stalled long before the outage.
	outageEnd := max(stalledAt, b.readingReportedAt).Add(cfg.Expired + cfg.Evasive)
	outageEnd = extendUpTo(outageEnd, b.outageContactAt.Add(cfg.Expired+cfg.Evasive), cfg)
	afterOutage := b.outageExtendedAt.Add(cfg.SlowPeer).Min(outageEnd)
	return max(stalledAt.Add(cfg.SlowPeer), afterReports, afterOutage)
}
