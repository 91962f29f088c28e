package hooks

import (
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/peerwait"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// Discovery is a snapshot of how far a node has come in finding its peers.
type Discovery struct {
	Uptime time.Duration
	// RTT is the longest round-trip time to a peer that is not reached over loopback.
	RTT      time.Duration
	HasPeers bool // a peer has entered
	HasRelay bool // a peer is a relay
	// Pending omits the nodes that have left and, unless they are in Config.Peers, those of other meshes.
	Pending []Pending
}

// PendingKind says what has not answered.
type PendingKind uint8

// The kinds of Pending.
const (
	PendingNode      PendingKind = iota // a node that has not entered, or the address of one
	PendingHub                          // a gossip hub that has not listed its nodes
	PendingSeed                         // a SWIM seed that has not listed its members
	PendingHandshake                    // an incoming connection that has not identified itself
	PendingFilters                      // a peer that has not sent its topic filters
)

// Pending is something that a node knows of, and that a message sent now would miss. Fields that are not
// known yet are zero. Name and Address come from the network, and are not escaped.
type Pending struct {
	Kind    PendingKind
	ID      zre.ID
	Key     curve.Key // the key that it is dialed with; only a claim
	Address string

	HasHello bool // Name and Groups are known
	Name     string
	Groups   []string

	IsConfigured bool          // the address is in Config.Peers
	MayBeOffline bool          // it is a hub, seed or remembered address from which nothing has arrived
	HasRefused   bool          // waiting for it is pointless
	Silence      time.Duration // how long it has owed an answer
}

// IsRemembered reports whether p is only an address from an earlier run, from which nothing has arrived.
func (p *Pending) IsRemembered() bool { return p.Kind == PendingNode && p.MayBeOffline }

// maxAddressSilence is how long packet loss can explain the silence of an address at which no node is known.
const maxAddressSilence = 12 * time.Second

// seemsSwitchedOff reports whether p is an address, such as one of Config.Peers, that has had its time to answer.
func (p *Pending) seemsSwitchedOff() bool {
	return p.Kind == PendingNode && p.ID.IsZero() && p.Silence >= maxAddressSilence
}

// Evidence returns the argument of peerwait.Decide. It scans all peers.
func (n *Node) Evidence() peerwait.Evidence { return n.EvidenceWith(n.Leaves()) }

// EvidenceWith is like Evidence for a caller that has adjusted the result of Leaves.
func (n *Node) EvidenceWith(status node.LeafStatus) peerwait.Evidence {
	evidence := peerwait.None
	if status.IsIncomplete {
		evidence = peerwait.Possible
	}
	for _, p := range n.Discovery(false).Pending {
		switch {
		case p.HasRefused:
		case p.MayBeOffline || p.seemsSwitchedOff():
			evidence = peerwait.Possible
		default:
			return peerwait.Connecting
		}
	}
	return evidence
}

// IsConnecting reports whether there is any Evidence that a peer will enter.
func (n *Node) IsConnecting() bool { return n.Evidence() != peerwait.None }
