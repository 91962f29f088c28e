package zyre

import (
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

const noteFalseName = "a peer claimed a name that belongs to another key, and is shown under its own name"

// Identity is the authenticated identity of a peer. In contrast, Peer.ID and Peer.Name are
// chosen by the peer, and are not verified.
type Identity struct {
	Key   curve.Key
	Name  string   // from the roster, or from a keyring that names its keys; otherwise empty
	Roles []string // from the roster
}

// Identity returns the authenticated identity of a peer, or of this node for its own
// ID. It returns false without Config.Security, for an unknown ID, and for a key that
// was removed from the roster.
//
// Identity also works for the last 4096 peers that have left, because their messages may still be
// waiting for Recv. If another peer has since taken over the ID, Identity describes that peer.
// Identity may be called from an Observer or a Handle function.
func (n *Node) Identity(peer ID) (Identity, bool) {
	return n.identityOf(n.auth.guardOrNil().Key(peer))
}

// identityOf returns the identity of a key according to the current roster or keyring.
func (n *Node) identityOf(key curve.Key) (Identity, bool) {
	policy := n.auth.guardOrNil().Policy()
	m, listed := policy.Member(key)
	isOutsider := policy.IsRoster() && !listed
	if key.IsZero() || isOutsider {
		return Identity{}, false
	}
	return Identity{Key: key, Name: m.Name, Roles: slices.Clone(m.Roles)}, true
}

// Owners returns the members to which the roster or keyring assigns the given name, whether
// or not they are online. The comparison ignores case and invisible characters. The result
// reserved is true if the name has an owner. It is also true if the name belonged to a
// member that was removed, in which case owners is empty. Use Owners to validate names that
// users choose within your application.
func (n *Node) Owners(name string) (owners []Identity, reserved bool) {
	policy := n.auth.guardOrNil().Policy()
	for _, m := range policy.Owners(name) {
		owners = append(owners, Identity{Key: m.Key, Name: m.Name, Roles: slices.Clone(m.Roles)})
	}
	return owners, policy.IsReserved(name)
}

// guardOrNil returns the guard, or nil if g is nil.
func (g *authorizer) guardOrNil() *access.Guard {
	if g == nil {
		return nil
	}
	return g.guard
}

// trackPeer keeps the guard's table of keys up to date. g may be nil.
func (g *authorizer) trackPeer(ev *Event) {
	switch {
	case g == nil:
	case ev.Kind == Enter:
		g.guard.Entered(ev.Peer, authenticatedKey(ev.Headers))
	case ev.Kind == Exit:
		g.guard.Exited(ev.Peer)
	}
}

// authenticatedKey returns the key in the headers of a secure peer. The engine has compared it with
// that of the connection.
func authenticatedKey(headers map[string]string) curve.Key {
	key, _ := curve.ParseKey(headers[zre.KeyHeader])
	return key
}

// correctNames replaces the name in each HELLO that claims the name of another key. So no
// event, layer or log ever has the false name. The caller must hold mu.
func (w *peerConn) correctNames(msgs []zre.Msg) {
	for i := range msgs {
		if msgs[i].Kind != zre.KindHello {
			continue
		}
		hello := msgs[i].Hello
		text, _ := hello.Headers.Get(zre.KeyHeader)
		key, _ := curve.ParseKey(text) // the engine refuses a HELLO without the key of its connection
		shown := w.n.auth.guard.Policy().ShownName(key, hello.Name)
		if shown != hello.Name {
			note := node.Note{Text: noteFalseName, Info: fmt.Sprintf("%q claims to be %q", shown, hello.Name)}
			w.n.mu.deferred.notes = append(w.n.mu.deferred.notes, note)
			hello.Name = shown
		}
	}
}

// applyPolicy closes the connections of keys that are no longer listed, and of peers whose name now
// belongs to another key. The latter reconnect under their own name.
func (n *Node) applyPolicy() {
	if streams := n.activeStreams(); streams != nil {
		streams.ApplyPolicy()
	}
	for _, key := range n.auth.takeDelisted() {
		n.Revoke(key)
	}
	n.mu.Lock()
	greeted := n.mu.engine.Known()
	n.mu.waiters.changed.Broadcast() // a condition of WaitFor may depend on the policy
	n.mu.Unlock()
	policy := n.auth.guard.Policy()
	for _, p := range greeted {
		key := authenticatedKey(p.Headers)
		if !key.IsZero() && policy.ShownName(key, p.Name) != p.Name {
			n.Revoke(key)
		}
	}
}
