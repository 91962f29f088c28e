package node

import (
	"cmp"
	"net/netip"
	"slices"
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

// peerPhase is the stage of the connection with a peer. Only these functions change it: emitEnter,
// lostMailbox, resumeSession, endSession, startSession, rejectCluster and table.remove.
type peerPhase uint8

const (
	phaseKnown        peerPhase = iota // dialed or greeted, and not visible to the application
	phaseEntered                       // ENTER was reported
	phaseReconnecting                  // still visible; its mailbox broke, and EXIT is pending
	phaseOtherCluster                  // neither dialed nor answered
	phaseRemoved                       // no longer in the table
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

// addresses holds the addresses at which a peer may be reachable.
type addresses struct {
	beacons []beaconAddr   // where its beacons came from, in the order of first arrival
	offered []zre.Endpoint // where its HELLO says that it can be dialed
	hints   []hint         // addresses reported by others, one hint per source
	hinted  bool           // a Found input has reported the peer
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

// beaconAddr is an address that a peer's beacons came from.
type beaconAddr struct {
	addr     netip.AddrPort
	key      curve.Key // the key in the beacon; zero unless secure
	last     mono.Time // when the last beacon came
	since    mono.Time // start of the current uninterrupted series of beacons
	returned bool      // beacons have resumed after a gap
}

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

// visible reports whether the application knows of p: ENTER was reported, and EXIT was not.
func (p *peer) visible() bool { return p.phase == phaseEntered || p.phase == phaseReconnecting }

// reconnecting reports whether p's mailbox broke and EXIT is pending.
func (p *peer) reconnecting() bool { return p.phase == phaseReconnecting }

// reconnectsDirectly reports whether p is reconnecting, and the mailbox that broke was direct. Only
// then does the result of a dial show whether p is still running.
func (p *peer) reconnectsDirectly() bool { return p.reconnecting() && p.route().Path == Direct }

// canSend reports whether our HELLO is sent or queued, so that messages may follow.
func (p *peer) canSend() bool { return p.box != nil && p.box.up }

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

// lastSeen returns when the last beacon or hint of p came.
func (p *peer) lastSeen() mono.Time {
	last := longAgo
	for i := range p.addrs.beacons {
		last = max(last, p.addrs.beacons[i].last)
	}
	for i := range p.addrs.hints {
		last = max(last, p.addrs.hints[i].at)
	}
	return last
}

// noteBeacon records a beacon from addr with that key, and reports whether the address was
// known. After a break longer than gap, the beacons count as returned.
func (p *peer) noteBeacon(addr netip.AddrPort, key curve.Key, now mono.Time, gap time.Duration) bool {
	c := p.beaconAddr(addr, key)
	if c == nil {
		return false
	}
	if now.Sub(c.last) > gap {
		c.since, c.returned = now, true
	}
	c.last, p.live.lastBeacon = now, now
	return true
}

// latestBeacon returns the address of p's last beacon. There must be one.
func (p *peer) latestBeacon() beaconAddr {
	best := p.addrs.beacons[0]
	for _, c := range p.addrs.beacons {
		if c.last > best.last {
			best = c
		}
	}
	return best
}

// beaconAddr returns the record for addr, or nil if no beacon with that key came from that address.
func (p *peer) beaconAddr(addr netip.AddrPort, key curve.Key) *beaconAddr {
	for i := range p.addrs.beacons {
		if p.addrs.beacons[i].addr == addr && p.addrs.beacons[i].key == key {
			return &p.addrs.beacons[i]
		}
	}
	return nil
}

// addBeaconAddr adds an address. If there are too many, it replaces the one that was least recently seen.
func (p *peer) addBeaconAddr(addr netip.AddrPort, key curve.Key, now mono.Time) {
	p.live.lastBeacon = now
	if len(p.addrs.beacons) == maxBeaconAddrs {
		oldest := 0
		for i := range p.addrs.beacons {
			if p.addrs.beacons[i].last < p.addrs.beacons[oldest].last {
				oldest = i
			}
		}
		p.addrs.beacons = slices.Delete(p.addrs.beacons, oldest, oldest+1)
	}
	p.addrs.beacons = append(p.addrs.beacons, beaconAddr{
		addr: addr, key: key, last: now, since: now, returned: p.box != nil && p.box.remote == addr,
	})
}

// forgetAddr removes an address where p could not be reached. Its next beacon from there
// restores it.
func (p *peer) forgetAddr(addr netip.AddrPort) {
	p.addrs.beacons = slices.DeleteFunc(p.addrs.beacons, func(c beaconAddr) bool { return c.addr == addr })
}

// beaconEndpoints returns where p's beacons with the key in use came from, latest first.
func (p *peer) beaconEndpoints() []zre.Endpoint {
	cands := p.addrs.beacons
	if len(cands) > 1 {
		cands = slices.Clone(cands)
		slices.SortStableFunc(cands, func(a, b beaconAddr) int { return cmp.Compare(b.last, a.last) })
	}
	eps := make([]zre.Endpoint, 0, len(cands)+1)
	for _, c := range cands {
		if c.key == p.key {
			eps = append(eps, endpointOf(c.addr))
		}
	}
	return eps
}

// mayBeAt reports whether p is, or may be, at addr. While p reconnects, that includes the
// endpoints that are dialed. The address of a reverse connection does not count, because
// several hosts behind one NAT can share it.
func (p *peer) mayBeAt(addr netip.AddrPort) bool {
	if p.box != nil && p.box.path == Direct && p.box.remote == addr {
		return true
	}
	if p.reconnectsDirectly() && p.box != nil && slices.ContainsFunc(p.box.eps, func(ep zre.Endpoint) bool { return addrOf(ep) == addr }) {
		return true
	}
	return p.beaconAddr(addr, p.key) != nil
}

// table holds the peers: in a map, and sorted by ID so that loops have a fixed order.
type table struct {
	byID   map[zre.ID]*peer
	sorted []*peer
	last   *peer // the result of the last get: the messages of a stream ask for the same peer
}

func (t *table) get(id zre.ID) *peer {
	if t.last != nil && t.last.id == id {
		return t.last
	}
	p := t.byID[id]
	if p != nil {
		t.last = p
	}
	return p
}

func (t *table) add(p *peer) {
	i, _ := slices.BinarySearchFunc(t.sorted, p.id, comparePeer)
	t.sorted = slices.Insert(t.sorted, i, p)
	t.byID[p.id] = p
}

func (t *table) remove(p *peer) {
	if i, ok := slices.BinarySearchFunc(t.sorted, p.id, comparePeer); ok {
		t.sorted = slices.Delete(t.sorted, i, i+1)
		delete(t.byID, p.id)
		p.phase = phaseRemoved
	}
	if t.last == p {
		t.last = nil
	}
}

func comparePeer(p *peer, id zre.ID) int { return p.id.Compare(id) }
