package lookup

import (
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/servicerules"
	"github.com/zyremesh/go-zyre/zyre"
)

// CallerName returns the name of the peer that had an ID and a key when its request arrived. If it
// has left, that is the name of its member, because the ID may belong to another key by now.
func CallerName(node *zyre.Node, id zyre.ID, key curve.Key) string {
	if peer, isHere := node.Peer(id); isHere && console.KeyOf(node, peer.Headers) == key {
		return peer.Name
	}
	member, _ := hooks.Guard(node).Policy().Member(key)
	return member.Name
}

// CheckOwnService refuses a name under which the rules of a roster would not guard a user's service.
func CheckOwnService(node *zyre.Node, name string) error {
	if hooks.Guard(node).Policy().IsRoster() && servicerules.IsReserved(name) {
		return console.Usagef("zyre uses the service %q itself, so the rules of the roster would not guard it: choose another name", name)
	}
	return nil
}

// Servers returns the peers that offer a service and may serve a request, and the refusal of one
// that may not.
func Servers(node *zyre.Node, peers []zyre.Peer, name string, body []byte) (_ []zyre.Peer, refusal error) {
	policy := hooks.Guard(node).Policy()
	servers := FilterPeers(peers, func(p zyre.Peer) bool {
		key := console.KeyOf(node, p.Headers)
		allowed := servicerules.Allows(policy, key, access.Serve, name, body)
		if !allowed && refusal == nil {
			refusal = servicerules.Refusal(policy, key, access.Serve, name)
		}
		return allowed
	})
	return servers, refusal
}
