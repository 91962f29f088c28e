package node

import (
	"github.com/zyremesh/go-zyre/internal/transport/preamble"
	"github.com/zyremesh/go-zyre/zre"
)

// pathState records how a peer is connected, and any attempt in progress to find a better path.
type pathState struct {
	opened  *mailbox // the last mailbox that was open, which may be closed by now; nil before the first
	token   uint64   // authenticates the peer's preambles: see useToken
	reverse reverseState
	extra   *pathExtra // nil until it is needed
	in      Path       // of the last connection that carried the peer's session

	introduced bool // this node is a relay, and has introduced the peer to others
	revised    bool // see reviseIntroduction
}

// pathExtra is the part of pathState that a direct session does not need. It is allocated on
// demand, because memory per peer limits the size of a mesh.
type pathExtra struct {
	inRelay  zre.ID // forwards the peer's connection, if pathState.in is Relayed
	handover handoverState
	window   preamble.Window
	ports    []uint16       // of the listeners that the peer's inbox serves
	intros   []introduction // what the peer has introduced as a relay, sorted by ID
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
	b := p.path.opened
	if b == nil {
		return Route{}
	}
	return Route{Path: b.path, Local: b.local, Remote: b.remote, Relay: b.relay, Preambles: b.preambles}
}

// nextBox returns the mailbox that may take over p's session, or nil: see handoverState.
func (p *peer) nextBox() *mailbox {
	if p.path.extra == nil {
		return nil
	}
	return p.path.extra.handover.next
}

// introductions returns the peers that p has introduced as a relay, sorted by ID.
func (p *peer) introductions() []introduction {
	if p.path.extra == nil {
		return nil
	}
	return p.path.extra.intros
}
