package zyre

import (
	"errors"
	"net/netip"
	"slices"

	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/internal/zyre/diagnosis"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

const noteOtherMechanism = "the peer uses a different security mechanism"

// setup describes the security of the node.
func (n *Node) setup() diagnosis.Setup {
	return diagnosis.SetupOf(n.auth.guardOrNil(), n.auth != nil && n.auth.secret != nil)
}

// noteMismatch records for Diagnose that a security mismatch blocks a peer. The caller must hold mu.
func (n *Node) noteMismatch(peer ID, kind diagnosis.Mismatch, address string) {
	n.mu.diag.noted(n.clock.now(), []node.Note{{Peer: peer, Text: string(kind), Info: address}})
}

// noteHandshake records why this node has refused a handshake with err, or why its peer will.
func (n *Node) noteHandshake(c *link.Candidate, peer ID, err error) {
	_, hasProof := c.Property(proofProperty)
	hasSecret := n.auth.secret != nil
	var kind diagnosis.Mismatch
	switch {
	case errors.Is(err, access.ErrOtherKey):
		kind = diagnosis.OtherKey
	case hasProof && n.setup().Roster: // The key of a device that is joining may be listed already.
		kind = diagnosis.TheirPassphrase
	case !errors.Is(err, errUnlisted) && !errors.Is(err, errNoProof):
		return // The peer is admitted, or Security.Authorize has its own reasons.
	case hasProof && hasSecret:
		kind = diagnosis.OtherPassphrase
	case hasProof:
		kind = diagnosis.TheirPassphrase
	case n.auth.list == nil:
		kind = diagnosis.OurPassphrase
	default:
		kind = diagnosis.Unlisted
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.noteMismatch(peer, kind, c.Remote.String())
}

// noteUnlisted records a beacon whose key this node would refuse. The caller must hold mu.
func (n *Node) noteUnlisted(b *zre.Beacon, from netip.Addr) {
	if b.Secure && b.Port != 0 && n.auth.refusesKey(b.Key) != nil {
		n.noteMismatch(b.ID, diagnosis.Unlisted, netip.AddrPortFrom(from.Unmap(), b.Port).String())
	}
}

// noteFailedDial records a failed dial, and a mismatch if the cause is security. The caller must hold mu.
func (n *Node) noteFailedDial(peer ID, eps []zre.Endpoint, err error) {
	n.mu.dialed.failed(eps, err)
	kind := n.setup().OfDial(err.Error())
	// Dialing an unlisted key fails locally, even long after the peer has gone, so only the first
	// failure shows that the peer is online.
	isNoted := func(t noteRecord) bool { return t.note.Peer == peer && t.note.Text == string(diagnosis.Unlisted) }
	if errors.Is(err, errUnlisted) && !slices.ContainsFunc(n.mu.diag.notes, isNoted) {
		kind = diagnosis.Unlisted
	}
	switch {
	case kind == "" || len(eps) == 0:
	case kind == diagnosis.OnlyPeerSecure || kind == diagnosis.OnlyPeerPlain: // Their messages refer to beacons.
		n.noteMismatch(peer, noteOtherMechanism, eps[0].Local()+": "+err.Error())
	default:
		n.noteMismatch(peer, kind, eps[0].Local())
	}
}
