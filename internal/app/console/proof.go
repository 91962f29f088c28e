package console

import (
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// Proof is the authenticated identity of a peer, as --json prints it. It is empty without security.
type Proof struct {
	Key    string   `json:"key,omitempty"`
	Member string   `json:"member,omitempty"`
	Roles  []string `json:"roles,omitempty"`
}

// ProofOf returns what the roster or keyring of node says of key.
func ProofOf(node *zyre.Node, key curve.Key) Proof {
	if key.IsZero() {
		return Proof{}
	}
	member, _ := hooks.Guard(node).Policy().Member(key)
	return Proof{Key: key.String(), Member: member.Name, Roles: member.Roles}
}

// PeerProof returns the authenticated identity of a peer of node.
func PeerProof(node *zyre.Node, p zyre.Peer) Proof { return ProofOf(node, KeyOf(node, p.Headers)) }

// Remark returns the member and its roles as text that follows the name and ID of a node, or "".
func (p Proof) Remark() string {
	switch {
	case p.Member == "":
		return ""
	case len(p.Roles) == 0:
		return " (member " + Escape(p.Member) + ")"
	}
	return " (member " + Escape(p.Member) + ": " + Escape(strings.Join(p.Roles, ", ")) + ")"
}

// OfMember is like Proof.Remark, but returns "" if the node has the name of its member.
func OfMember(name, member string) string {
	if name == member {
		return ""
	}
	return Proof{Member: member}.Remark()
}

// eventKeys has the keys of peers as of the event that is being handled. The node itself may be
// ahead: there, the ID of a peer that has left may belong to another key already.
type eventKeys struct {
	node *zyre.Node

	mu     sync.Mutex
	keys   map[zyre.ID]curve.Key
	exited zyre.ID // the peer of the last event, if that was an Exit
}

// TrackKeys makes p follow the keys of node's peers through the events that it gets.
func (p *Printer) TrackKeys(node *zyre.Node) {
	if guard := hooks.Guard(node); guard != nil {
		p.keys = &eventKeys{node: node, keys: map[zyre.ID]curve.Key{node.ID(): guard.Self().Key}}
	}
}

// Track notes the next event of the node. Follow and Event call it, and twice does no harm.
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

// ProofOf returns the authenticated identity that a peer had at the last event.
func (p *Printer) ProofOf(peer zyre.ID) Proof {
	if p.keys == nil {
		return Proof{}
	}
	return ProofOf(p.keys.node, p.KeyOf(peer))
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
