package verdict

import "time"

// Peer is a connected node.
type Peer struct {
	Identity
	Name string
	// IsReceiver means that it has announced an inbox that accepts every sender. Others may subscribe too.
	IsReceiver bool
	Groups     []string
}

// View is the state of the mesh at one moment.
type View struct {
	Peers       []Peer
	ConnectTime time.Duration // the allowance for network latency, which is added to the timeouts
	PieceBytes  uint64        // changes while large files make progress, which causes no facts
}

// mesh is what a Table remembers of the views.
type mesh struct {
	View
	invited     map[Identity]time.Time // for each peer of the view, since when it can have known of the servers
	piecesMoved time.Time
}

// Look records a view. Call it before Judge.
func (t *Table) Look(now time.Time, view View) {
	invited := make(map[Identity]time.Time, len(view.Peers))
	for _, p := range view.Peers {
		since, isKnown := t.mesh.invited[p.Identity]
		if !isKnown {
			since = now
		}
		invited[p.Identity] = since
		t.SetName(p.Identity, p.Name)
	}
	if view.PieceBytes != t.mesh.PieceBytes {
		t.mesh.piecesMoved = now
	}
	t.mesh.View = view
	t.mesh.invited = invited
}

// Announced records that a server has been announced, so that all peers need time to subscribe.
func (t *Table) Announced() { t.mesh.invited = nil }

// lastInvitation returns since when all peers that matter have been able to subscribe. After a while, only
// known receivers matter, so that unrelated nodes cannot prolong a wait for ever.
func (m *mesh) lastInvitation(w *Wait) (last time.Time) {
	for _, p := range m.Peers {
		since := m.invited[p.Identity]
		matters := p.IsReceiver || since.Sub(w.Began) < w.Discovery
		if matters && since.After(last) {
			last = since
		}
	}
	return last
}
