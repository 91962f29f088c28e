package collector

import (
	"context"
	"maps"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
)

const (
	// unverifiedSuffix is appended to a member name that the Collector could not authenticate, because it has
	// not connected to that node.
	unverifiedSuffix = "?"
	// peerWaitTimeout is how long an Enter record waits for the Collector to connect to that peer too.
	peerWaitTimeout = time.Second
	// peerWaitBackoff is how long such waits are skipped for a reporter after one has timed out.
	peerWaitBackoff = 10 * time.Second
)

// nameAuthenticator rewrites names in one reporter's records that belong to other keys, and adds the
// authenticated names. It is not safe for concurrent use.
type nameAuthenticator struct {
	guard *access.Guard // nil without security
	key   curve.Key     // the reporter's public key

	// These fields cache the result for the reporter's own name, which rarely changes.
	policy       *access.Policy
	claim, shown string
	member       string
}

// correct rewrites the names in r. It modifies r.Attrs.
func (p *nameAuthenticator) correct(r *zrelog.Record) {
	if len(r.Attrs) > 0 { // Only a collector sets them.
		delete(r.Attrs, zrelog.AttrMember)
		delete(r.Attrs, zrelog.AttrPeerMember)
	}
	policy := p.guard.Policy()
	if policy == nil {
		return
	}
	if policy != p.policy || r.Name != p.claim {
		p.policy = policy
		p.claim = r.Name
		p.shown = shownName(policy, p.key, r.Name)
		p.member = memberName(policy, p.key)
	}
	r.Name = p.shown
	setAttr(r, zrelog.AttrMember, p.member)
	if !namesNode(r) {
		return
	}
	key := p.guard.Key(r.Peer)
	if _, hasPeerHash := r.Attrs[zrelog.AttrPeerHash]; r.Peer.IsZero() && !hasPeerHash {
		key = p.key
	}
	r.Text = shownName(policy, key, r.Text)
	if r.Event == zrelog.Enter && !r.Peer.IsZero() {
		setAttr(r, zrelog.AttrPeerMember, memberName(policy, key))
	}
}

// namesNode reports whether the text of r is the name of its peer, or of its own node.
func namesNode(r *zrelog.Record) bool {
	return r.Event != zrelog.Text && r.Event != zrelog.Send && r.Event != zrelog.Recv
}

// shownName returns the name to store for a node that has key. The zero key is an unknown one.
func shownName(policy *access.Policy, key curve.Key, claim string) string {
	shown := policy.ShownName(key, claim)
	switch {
	case shown == claim:
		return claim
	case key.IsZero():
		return storable(claim) + unverifiedSuffix
	}
	return storable(shown)
}

func memberName(policy *access.Policy, key curve.Key) string {
	member, _ := policy.Member(key)
	return storable(member.Name)
}

// storable sanitizes and truncates a name for a record, leaving room for unverifiedSuffix. This is
// needed because a keyring allows any name.
func storable(name string) string {
	name = usertext.Line(name)
	return strings.ToValidUTF8(name[:min(len(name), zrelog.MaxName-len(unverifiedSuffix))], "")
}

func setAttr(r *zrelog.Record, name, value string) {
	if value == "" {
		return
	}
	if r.Attrs == nil {
		r.Attrs = map[string]any{}
	}
	r.Attrs[name] = value
}

// correctOwn is like correct, for a record of the Collector's own node. It copies the attributes first,
// because they are shared.
func (c *Collector) correctOwn(r *zrelog.Record) {
	guard := hooks.Guard(c.node)
	r.Attrs = maps.Clone(r.Attrs)
	names := nameAuthenticator{guard: guard, key: guard.Self().Key}
	names.correct(r)
}

// awaitPeer briefly waits for the Collector's node to connect to a peer that a reporter saw first.
func (in *reporterConn) awaitPeer(id zre.ID) {
	guard := in.names.guard
	isConnected := func() bool { return !guard.Key(id).IsZero() }
	if guard.Policy() == nil || isConnected() || time.Now().Before(in.skipWaitUntil) {
		return
	}
	ctx, cancel := context.WithTimeout(in.c.ctx, peerWaitTimeout)
	defer cancel()
	if in.c.node.WaitFor(ctx, isConnected) != nil {
		in.skipWaitUntil = time.Now().Add(peerWaitBackoff)
	}
}
