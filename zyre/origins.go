package zyre

import (
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/link/zone"
	"github.com/zyremesh/go-zyre/node"
)

// origins implements hooks.Node.Origins.
func (n *Node) origins() hooks.Origins {
	o := hooks.Origins{Peers: map[ID]hooks.Origin{}, NodeAt: map[string]ID{}}
	for _, from := range n.handshakes() {
		o.Handshakes = append(o.Handshakes, from.String())
	}
	n.mu.Lock()
	defer n.unlock()
	for id, c := range n.mu.links.contacts {
		if c.from.IsValid() {
			o.NodeAt[c.from.String()] = id
		}
	}
	byKey := map[curve.Key]ID{}
	for _, k := range n.mu.engine.Known() {
		if !k.Entered {
			continue
		}
		isIntroduced := len(k.Hinted) > 0 || k.Path == node.Relayed // An introduction may have no endpoint.
		o.Peers[k.ID] = hooks.Origin{IsHeard: len(k.Heard) > 0, IsIntroduced: isIntroduced, IsRelay: k.IsRelay, IsLeaf: k.Leaf}
		o.NodeAt[k.Endpoint] = k.ID
		o.NodeAt[zone.Strip(k.Endpoint)] = k.ID // as in a hint
		byKey[authenticatedKey(k.Headers)] = k.ID
	}
	for _, r := range n.mu.dialed.remembered { // Such an address stands for its member, on any path.
		if id, hasEntered := byKey[r.Key]; hasEntered {
			o.NodeAt[r.Endpoint.Local()] = id
		}
	}
	for _, s := range n.mu.engine.Statics() {
		if !s.Peer.IsZero() {
			o.NodeAt[s.Endpoint] = s.Peer
		}
	}
	return o
}
