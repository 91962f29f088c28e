package node

import (
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// State is a peer's liveness: Ready, Evasive or Silent. It has the same type as the events of those names.
type State = EventKind

// The states of an entered peer.
const (
	StateReady   = Ready   // heard within Config.Evasive
	StateEvasive = Evasive // silent, and a PING unanswered for half a second
	StateSilent  = Silent  // still unanswered after a second
)

// peer is another node that this node has discovered. It has two independent halves: the mailbox on
// which this node sends, and the session in which the peer sends. The peer enters when both are
// complete: the mailbox is open, and the peer's HELLO has arrived.
type peer struct {
	id             zre.ID
	phase          peerPhase
	key            curve.Key // to dial it with; zero unless secure
	bound          bool      // the ID is pinned to key, which a connection has authenticated: see bind
	dialUnanswered bool      // the last dial got no answer: see congestionPause

	box    *mailbox // nil while there is neither a connection nor a dial
	newBox *mailbox // a dial to a newer endpoint, beside box

	addrs   addresses
	dial    dialState
	hello   helloState
	recv    recvState
	profile profile
	charge  charge
	live    liveness
	link    linkState
	path    pathState
	due     deadlines
	held    *heldShouts // nil unless messages of ShoutLatest wait
}

// dialState records when a peer was last dialed, and when the next dial is due.
type dialState struct {
	backoff time.Duration // minimum time between two dials
	last    mono.Time
	at      mono.Time // mono.Never if no dial is due
	attempt Attempt   // the last dial that failed
}

// helloState tracks the HELLOs that this node has sent to a peer.
type helloState struct {
	unanswered  int // HELLOs that the peer has not answered with its own: see answerWindow
	last        mono.Time
	backoff     time.Duration
	unconfirmed bool // a PING has to confirm that the last one was accepted: see markHelloUnconfirmed
}

// recvState is the session in which a peer sends to this node.
type recvState struct {
	helloReceived bool      // its HELLO has arrived, and the session lasts
	paused        bool      // the driver does not read link: the application is slow
	link          Link      // the connection that carries it; 0 for none
	lostAt        mono.Time // when the last connection ended; mono.Never while there is one

	lastSeq uint16 // the last sequence number received
	seqWrap seqWrap
	pings   int // PINGs received by link

	token      uint64 // names the session, from its HELLO; 0 if another connection cannot resume it
	box        Link   // the peer's number for the mailbox that carries the session
	count      int64  // whispers and shouts received
	resentLeft int64  // how many of the next whispers and shouts are duplicates

	pending      []zre.Msg // received before the peer entered
	pendingBytes int
}

// profile holds the details that a peer announces, and what its messages reveal about its implementation.
type profile struct {
	name         string
	headers      zre.Headers
	groups       []string // sorted
	status       byte     // counts its changes of groups
	endpoint     string   // where its inbox was reached
	cluster      string
	limits       messageLimits // what it accepts and this node sends
	sameLib      bool          // it runs this library, the only one that announces an ID in READY
	votesInWaves bool          // it runs another library that has elections: it has sent ELECT or LEADER
}

// liveness records when a peer was last heard from, and which PINGs it has not answered.
type liveness struct {
	state       State
	lastHeard   mono.Time // its last message
	lastBeacon  mono.Time
	keepAliveAt mono.Time // when to PING a peer that is not read; mono.Never if it is

	openPings       int           // PINGs without PING-OK
	firstPingAt     mono.Time     // when the first of them was sent; mono.Never if that is not known
	lastPingAt      mono.Time     // when the last PING was sent
	quietBeforePing time.Duration // the silence before the first of them: see silentSince
	allAnsweredAt   mono.Time     // when the last outstanding PING was answered

	mailboxSuspectAt mono.Time // when the peer lost its mailbox, so ours may be broken too; or mono.Never
}

// deadlines holds the times at which a peer exits, and at which a tick next checks it.
type deadlines struct {
	leave          mono.Time // deadline for EXIT after a leaving beacon
	reconnect      mono.Time // deadline for EXIT after the mailbox broke
	reportedGoneAt mono.Time // when a source said that the peer has gone
	goneCheck      mono.Time // deadline for EXIT, unless the peer has sent something since reportedGoneAt
	check          mono.Time // when a tick looks at the peer; longAgo if every tick does

	flushTime time.Duration // how long progress can extend a flush
}

// longAgo is before any time that a driver reports, and far from an overflow.
const longAgo = mono.Time(-1 << 62)

func newPeer(id zre.ID) *peer {
	return &peer{
		id:    id,
		dial:  dialState{backoff: dialBackoff, last: longAgo, at: mono.Never},
		hello: helloState{backoff: helloTimeout, last: longAgo},
		recv:  recvState{lostAt: mono.Never},
		live:  liveness{lastBeacon: longAgo, keepAliveAt: mono.Never, mailboxSuspectAt: mono.Never},
		link:  linkState{receivingAt: longAgo, ackedAt: longAgo, reportedAt: longAgo},
		path:  pathState{reverse: reverseState{offeredAt: longAgo}},
		due:   deadlines{leave: mono.Never, reconnect: mono.Never, goneCheck: mono.Never, check: longAgo},
	}
}

// setInLink sets the link that carries p's session, 0 for none. It resets the state of the previous link.
func (p *peer) setInLink(link Link) {
	p.recv.link, p.recv.lostAt = link, mono.Never
	p.recv.paused, p.live.keepAliveAt = false, mono.Never
}

// restarted reports whether h comes from another run of p's process than the current session.
// It is false for nodes that get a new ID with each run.
func (p *peer) restarted(h *zre.Hello) bool {
	if !p.recv.helloReceived {
		return false
	}
	was, ok := p.profile.headers.Get(incarnationHeader)
	is, still := h.Headers.Get(incarnationHeader)
	return was != is || ok != still
}
