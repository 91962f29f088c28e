package node

import (
	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/zre"
)

// pathState records how a peer is connected, and any attempt in progress to find a better path.
type pathState struct {
	lastOpened *mailbox // our last mailbox that was open, which may have broken since; nil before the first
	inbound    Path     // the path of the last connection on which the peer sent
	// preambleToken authenticates the peer's preambles. It is the token in its last HELLO, or 0.
	preambleToken uint64
	reverse       reverseState // when we may offer the peer a reverse connection
	extra         *pathExtra   // nil until it is needed

	introduced          bool // this node is a relay, and has introduced the peer to others
	isQueued            bool // the peer is in introducer.queued
	isPostponed         bool // the peer is in introducer.postponed
	introductionRevised bool // this node has repeated the introduction with a better address, which it does only once
	mayBeAlive          bool // its last session has ended without a sign of a crash: in an outage, or for a new session
}

// pathExtra is the part of pathState that a direct session does not need. It is allocated on
// demand, because memory per peer limits the size of a mesh.
type pathExtra struct {
	inboundRelay  zre.ID          // the node that forwards the peer's connection; valid if pathState.inbound is Relayed
	handover      handoverState   // the search for a more direct mailbox
	replayWindow  preamble.Window // the counters of preambles accepted with preambleToken
	listenerPorts []uint16        // the listeners that the peer's inbox serves; at most maxListeners
	introductions []introduction  // what the peer has introduced as a relay, sorted by ID
}

// extra returns p.path.extra, and allocates it if necessary.
func (p *peer) extra() *pathExtra {
	if p.path.extra == nil {
		p.path.extra = new(pathExtra)
	}
	return p.path.extra
}

// route returns the route of p's last open mailbox, or the zero Route if there was none.
func (p *peer) route() Route {
	b := p.path.lastOpened
	if b == nil {
		return Route{}
	}
	return Route{Path: b.path, Local: b.local, Remote: b.remote, Relay: b.relay, Preambles: b.acceptsPreambles}
}

// introductions returns the peers that p has introduced as a relay, sorted by ID.
func (p *peer) introductions() []introduction {
	if p.path.extra == nil {
		return nil
	}
	return p.path.extra.introductions
}
