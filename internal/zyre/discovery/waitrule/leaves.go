package waitrule

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/node/leaves"
)

const (
	// lostBeaconTime is how long a leaf may take to dial a new node in a small mesh.
	lostBeaconTime = 2500 * time.Millisecond
	// distantRTT is assumed for a node that has not entered, because its round trip is not known yet.
	distantRTT = time.Second
)

// ExpectsRecipient is ExpectsLeaves for a command that needs a recipient, and has none. On a leaf, it lasts for a
// whole beacon interval even if other peers have entered, because the recipient may not answer requests.
func ExpectsRecipient(node Node) bool {
	return hooks.Of(node).Leaves().AwaitsBeacons || ExpectsLeaves(node)
}

// ExpectsLeaves reports whether leaves are still arriving or, on a leaf, whether it is still listening for
// beacons. That time is limited, and grows with the round trip to the most distant peer.
func ExpectsLeaves(node Node) bool {
	status := hooks.Of(node).Leaves()
	if status.IsIncomplete || status.Connected >= status.Announced {
		return status.IsIncomplete
	}
	// The node itself allows for a fast network only.
	rtt := hooks.Of(node).LongestRTT()
	// A leaf's dial is invisible until its handshake has ended, so a missing leaf may be distant even if
	// all peers are near. This node then dials back.
	leafDial := leaves.ConnectTime(max(rtt, distantRTT))
	ownDial := leaves.ConnectTime(rtt)
	if hooks.Of(node).IsConnecting() {
		ownDial = leafDial
	}
	return hooks.Of(node).Discovery(false).Uptime < max(leaves.Window(status.Announced), lostBeaconTime)+leafDial+ownDial
}

// WarnOfMissingLeaves logs a warning if a peer has more leaves than have connected to node.
func WarnOfMissingLeaves(node Node) {
	status := hooks.Of(node).Leaves()
	if status.Connected >= status.Announced {
		return
	}
	advice := "they may have just gone offline; otherwise, run zyre doctor --leaf on one of them"
	// A relay only makes up for beacons, which do arrive if other leaves have connected.
	if status.Connected == 0 && !hooks.Of(node).Discovery(false).HasRelay {
		advice = "if they are running but receive no beacons, start their gateway with --relay"
	}
	node.Logger().Warn("some leaves have not connected to this node: "+advice, "connected", status.Connected, "expected", status.Announced)
}
