package rules

import (
	"errors"
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/internal/diagnosis/mismatch"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// mismatchOf returns the most informative kind for a peer whose dial has failed, or "".
func (r *Evidence) mismatchOf(peer zre.ID, d *Dial) mismatch.Kind {
	kind := r.Setup.OfDial(d.Error)
	if d.IsUnlisted || errors.Is(d.Cause, link.ErrUnauthorized) {
		kind = mismatch.Unlisted
	}
	if kind == "" {
		return ""
	}
	for _, k := range mismatch.Kinds {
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
	severity := Problem
	hasPeers := slices.ContainsFunc(r.Peers, func(p Peer) bool { return p.ReachesUs && p.Reached })
	if r.Setup.Roster && hasPeers && kind == mismatch.TheirPassphrase {
		severity = Remark // The nodes of an invitation use its code as their passphrase.
	}
	r.add(severity, f)
}

// adviceOn returns the advice for a mismatch with a roster, and otherwise the given advice.
func (r *Evidence) adviceOn(kind mismatch.Kind, withoutRoster string) string {
	if r.Setup.Roster {
		return r.Setup.Advice(kind)
	}
	return withoutRoster
}
