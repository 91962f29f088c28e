package console

import (
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// Identity is a peer's authenticated key, member name and roles, as --json prints them. It is empty
// without security.
type Identity struct {
	Key    string   `json:"key,omitempty"`
	Member string   `json:"member,omitempty"`
	Roles  []string `json:"roles,omitempty"`
}

// IdentityOf looks up key in the node's roster or keyring.
func IdentityOf(node *zyre.Node, key curve.Key) Identity {
	if key.IsZero() {
		return Identity{}
	}
	member, _ := hooks.Guard(node).Policy().Member(key)
	return Identity{Key: key.String(), Member: member.Name, Roles: member.Roles}
}

// PeerIdentity returns the authenticated identity of a peer of node.
func PeerIdentity(node *zyre.Node, p zyre.Peer) Identity {
	return IdentityOf(node, KeyOf(node, p.Headers))
}

// Remark formats the member and its roles as a suffix for a node's name and ID. It returns "" if
// there is no member.
func (p Identity) Remark() string {
	switch {
	case p.Member == "":
		return ""
	case len(p.Roles) == 0:
		return " (member " + Escape(p.Member) + ")"
	}
	return " (member " + Escape(p.Member) + ": " + Escape(strings.Join(p.Roles, ", ")) + ")"
}

// OfMember is like Identity.Remark, but returns "" if the node has the name of its member.
func OfMember(name, member string) string {
	if name == member {
		return ""
	}
	return Identity{Member: member}.Remark()
}

// eventKeys tracks the peers' keys as of the event being handled. The node's own state may be
// further ahead, and a departed peer's ID may already belong to another key there.
type eventKeys struct {
	node *zyre.Node

	mu     sync.Mutex
	keys   map[zyre.ID]curve.Key
	exited zyre.ID // the peer of the last event, if that was an Exit
}

// TrackKeys makes p track the keys of node's peers from the events that it is given.
func (p *Printer) TrackKeys(node *zyre.Node) {
	if guard := hooks.Guard(node); guard != nil {
		p.keys = &eventKeys{node: node, keys: map[zyre.ID]curve.Key{node.ID(): guard.Self().Key}}
	}
}

// Track records the node's next event. Follow and Event call it; calling it twice for one event is
// harmless.
func (p *Printer) Track(ev *zyre.Event) {
	k := p.keys
	if k == nil {
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.exited != ev.Peer {
		delete(k.keys, k.exited)
	}
	k.exited = zyre.ID{}
	switch ev.Kind {
	case zyre.Enter:
		k.keys[ev.Peer] = KeyOf(k.node, ev.Headers)
	case zyre.Exit:
		k.exited = ev.Peer
	}
}

// KeyOf returns the key that a peer had at the last event, or the zero key.
func (p *Printer) KeyOf(peer zyre.ID) curve.Key {
	if p.keys == nil {
		return curve.Key{}
	}
	p.keys.mu.Lock()
	defer p.keys.mu.Unlock()
	return p.keys.keys[peer]
}

// IdentityOf returns the authenticated identity that a peer had at the last event.
func (p *Printer) IdentityOf(peer zyre.ID) Identity {
	if p.keys == nil {
		return Identity{}
	}
	return IdentityOf(p.keys.node, p.KeyOf(peer))
}

// KeyOf returns the authenticated key of a peer of node with these headers. Without security, the
// header is only a claim, and the key is zero.
func KeyOf(node *zyre.Node, headers map[string]string) curve.Key {
	if hooks.Guard(node) == nil {
		return curve.Key{}
	}
	key, _ := curve.ParseKey(headers[zre.KeyHeader]) // The node admits no peer without it.
	return key
}
