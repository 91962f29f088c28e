package verdict

import "time"

// Peer is a connected node.
type Peer struct {
	Identity
	Name  string
	Inbox string // the value of naming.InboxHeader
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

	mostReceivers int       // the largest number of known receivers in a view
	grew          time.Time // when that was reached
}

// Look records a view. Call it before Judge.
func (t *Table) Look(now time.Time, view View) {
	invited := make(map[Identity]time.Time, len(view.Peers))
	receivers := 0
	for _, p := range view.Peers {
		if p.IsReceiver {
			receivers++
		}
		since, isKnown := t.mesh.invited[p.Identity]
		if !isKnown {
			since = now
		}
		invited[p.Identity] = since
		t.SetName(p.Identity, p.Name)
		if r := t.rows[rowID{Identity: p.Identity}]; r != nil {
			r.inbox = p.Inbox
		}
	}
	if receivers > t.mesh.mostReceivers {
		t.mesh.mostReceivers = receivers
		t.mesh.grew = now
	}
	if view.PieceBytes != t.mesh.PieceBytes {
		t.mesh.piecesMoved = now
	}
	t.mesh.View = view
	t.mesh.invited = invited
}

// Announced records that a server has been announced, so that all peers need time to subscribe.
func (t *Table) Announced() {
	t.mesh.invited = nil
	t.mesh.mostReceivers = 0
}

// lastInvitation returns since when all peers that matter have been able to subscribe. After a while, only
// a growing number of receivers matters, so that nodes that come and go cannot prolong a wait forever.
func (m *mesh) lastInvitation(w *Wait) time.Time {
	last := m.grew
	for _, p := range m.Peers {
		since := m.invited[p.Identity]
		matters := since.Sub(w.Began) < w.Discovery
		if matters && since.After(last) {
			last = since
		}
	}
	return last
}
