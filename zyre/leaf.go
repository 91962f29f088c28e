package zyre

import (
	"errors"

	"github.com/zyremesh/go-zyre/node"
)

// checkLeaf rejects the settings that need connections to all other nodes.
func (s *settings) checkLeaf(cfg *Config) error {
	s.engine.Leaf = cfg.Leaf
	conflict := func(reason string) error {
		return &ConfigError{"Leaf", errors.New("cannot be combined with " + reason)}
	}
	switch {
	case !cfg.Leaf:
	case cfg.Relay:
		return conflict("relaying, because other leaves cannot connect to this node: run the relay on a node that is not a leaf")
	case len(cfg.Contest) > 0:
		return conflict("contesting an election, because other leaves would not see this candidate: let nodes that are not leaves contest it")
	case cfg.Swim != nil:
		return conflict("SWIM, in which every member contacts every other: use beacons, a static peer or a gossip hub")
	case len(cfg.GossipBind) > 0:
		return conflict("running a gossip hub, to which other leaves would connect: run the hub on a node that is not a leaf")
	}
	return nil
}

// leafStatus implements hooks.Node.Leaves.
func (n *Node) leafStatus() node.LeafStatus {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.mu.engine.Leaves(n.clock.now())
}
