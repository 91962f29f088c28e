package lookup

import (
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

// CallerName returns the name of the peer that sent a request with this ID and key. If the peer has
// left, it returns the member's name, because the ID may now belong to another key.
func CallerName(node *zyre.Node, id zyre.ID, key curve.Key) string {
	if peer, isHere := node.Peer(id); isHere && console.KeyOf(node, peer.Headers) == key {
		return peer.Name
	}
	member, _ := hooks.Guard(node).Policy().Member(key)
	return member.Name
}

// CheckOwnService rejects reserved service names, which the roster's rules would not protect.
func CheckOwnService(node *zyre.Node, name string) error {
	if hooks.Guard(node).Policy().IsRoster() && access.IsReservedService(name) {
		return console.Usagef("the service name %q is reserved by zyre, so the roster's rules would not protect it: "+
			"choose another name", name)
	}
	return nil
}

// Servers returns those of peers that are permitted to serve a request. If any is not, refusal
// explains why for the first one.
func Servers(node *zyre.Node, peers []zyre.Peer, name string, body []byte) (_ []zyre.Peer, refusal error) {
	policy := hooks.Guard(node).Policy()
	servers := FilterPeers(peers, func(p zyre.Peer) bool {
		key := console.KeyOf(node, p.Headers)
		allowed := access.AllowsService(policy, key, access.Serve, name, body)
		if !allowed && refusal == nil {
			refusal = access.ServiceRefusal(policy, key, access.Serve, name)
		}
		return allowed
	})
	return servers, refusal
}
