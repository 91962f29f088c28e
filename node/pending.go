package node

import (
	"cmp"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// Limits on messages of peers that have not entered: a peer can send before this node has
// reached it, as fast as it likes.
const (
	maxPending      = 8192 // messages of one peer
	maxPendingBytes = 4 << 20
	maxPendingTotal = 64 << 20 // bytes of all peers together

	// Thresholds at which the driver should stop reading.
	pauseAtPending      = 1024
	pauseAtPendingBytes = 1 << 20

	messageOverhead = 160 // bytes that a message uses in addition to its strings and frames
	frameOverhead   = 24  // bytes that a frame uses in addition to its content
)

// keepPending keeps a message until p enters. The application must not see p yet, as this
// node cannot send to it.
func (e *Engine) keepPending(now mono.Time, p *peer, m *zre.Msg, fx *Effects) {
	if len(p.recv.pending) >= maxPending || p.recv.pendingBytes >= maxPendingBytes {
		e.closeUnreachable(now, p, fx)
		return
	}
	size := messageOverhead + len(m.Group) + len(m.Node) + framing.Size(m.Content) + frameOverhead*len(m.Content)
	p.recv.pending = append(p.recv.pending, *m)
	p.recv.pendingBytes += size
	e.pendingBytes += size
	if e.pendingBytes <= maxPendingTotal {
		return
	}
	e.closeUnreachable(now, e.peers.largestPendingSender(), fx)
}

// largestPendingSender returns the peer with the most pending bytes, among those of the owner with
// the most. Spreading messages over many nodes thus cannot get another owner's peer closed.
func (t *peerTable) largestPendingSender() *peer {
	byOwner := map[fairshare.Owner]int{}
	for _, p := range t.sorted {
		byOwner[p.charge.owner] += p.recv.pendingBytes
	}
	return slices.MaxFunc(t.sorted, func(a, b *peer) int {
		return cmp.Or(
			cmp.Compare(byOwner[a.charge.owner], byOwner[b.charge.owner]),
			cmp.Compare(a.recv.pendingBytes, b.recv.pendingBytes),
		)
	})
}

func (e *Engine) closeUnreachable(now mono.Time, p *peer, fx *Effects) {
	fx.note(p.id, "peer is sending messages, but this node cannot connect to it", "")
	e.removePeer(now, p, ReasonProtocol, fx)
}

// takePending removes and returns the messages buffered for p.
func (e *Engine) takePending(p *peer) []zre.Msg {
	msgs := p.recv.pending
	e.pendingBytes -= p.recv.pendingBytes
	p.recv.pending = nil
	p.recv.pendingBytes = 0
	return msgs
}

// ShouldPauseReading reports whether the driver should stop reading a link, because many
// messages wait for its peer to enter. A peer that is never reached is closed once
// maxPending messages wait.
func (e *Engine) ShouldPauseReading(in Link) bool {
	l := e.links.inbound[in]
	if l == nil || l.peer == nil {
		return false
	}
	p := l.peer
	hasManyPending := len(p.recv.pending) >= pauseAtPending || p.recv.pendingBytes >= pauseAtPendingBytes
	return !p.visible() && p.mailbox != nil && hasManyPending
}
