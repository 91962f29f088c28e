package diagnosis

import (
	"errors"
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// mismatchOf returns the most informative kind for a peer whose dial has failed, or "".
func (r *Evidence) mismatchOf(peer zre.ID, d *Dial) Mismatch {
	kind := r.Setup.OfDial(d.Error)
	if d.IsUnlisted || errors.Is(d.Cause, link.ErrUnauthorized) {
		kind = Unlisted
	}
	if kind == "" {
		return ""
	}
	for _, k := range Mismatches {
		isNoted := slices.ContainsFunc(r.Troubles, func(t Trouble) bool { return t.Peer == peer && t.Text == string(k) })
		if isNoted || k == kind {
			return k
		}
	}
	return kind
}

// unauthorized explains why this node and a peer refuse each other.
func (r *Evidence) unauthorized(p *Peer, host string) {
	kind := r.mismatchOf(p.ID, &p.Dial)
	f := Finding{Code: findUnauthorized, Peer: p.ID, Advice: r.Setup.Advice(kind)}
	f.Text = fmt.Sprintf("%s at %s cannot connect to this node: %s.", p.title(), host, r.Setup.Reason(kind))
	severity := r.outsiderSeverity(p.ID)
	hasOnlyKeyList := r.HasKeyList && !r.Setup.Passphrase
	dialsOnlyListedKeys := r.Setup.Roster || hasOnlyKeyList
	if kind == RefusedKey && dialsOnlyListedKeys {
		severity = Problem // The peer belongs to this mesh.
	}
	if r.Setup.Roster && r.hasPeers() && kind == TheirPassphrase {
		severity = Remark // The nodes of an invitation use its code as their passphrase.
	}
	r.add(severity, f)
}

// hasPeers reports whether any peer is connected.
func (r *Evidence) hasPeers() bool {
	return slices.ContainsFunc(r.Peers, func(p Peer) bool { return p.ReachesUs && p.Reached })
}

// outsiderSeverity returns the severity of a finding about a node whose settings differ. Once this
// node has peers, the other probably belongs to an unrelated mesh, unless it is a static peer.
func (r *Evidence) outsiderSeverity(id zre.ID) Severity {
	isStatic := slices.ContainsFunc(r.Static, func(s Static) bool { return s.Peer == id })
	if r.hasPeers() && !isStatic {
		return Warning
	}
	return Problem
}

// adviceOn returns the advice for a mismatch with a roster, and otherwise the given advice.
func (r *Evidence) adviceOn(kind Mismatch, withoutRoster string) string {
	if r.Setup.Roster {
		return r.Setup.Advice(kind)
	}
	return withoutRoster
}
