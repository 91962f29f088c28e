package zyre

import (
	"context"
	"slices"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/link/budget"
	"github.com/zyremesh/go-zyre/internal/link/tunnel"
)

// relayedToSiblings is how many connections a peer can always have to the other nodes of a target's
// owner. It is the size of the largest mesh that the default limits are meant for.
const relayedToSiblings = 64

// relayTable lists the connections that a relay forwards, the oldest first. Guarded by Node.mu.
type relayTable struct {
	conns []*relayedConn
}

// relayedConn is a connection that origin has requested to target.
type relayedConn struct {
	origin, target relayedEnd
	cancel         context.CancelFunc // closes it
}

type relayedEnd struct {
	relayedNode
	side tunnel.Side
}

// relayedNode includes the owner, because an ID can pass to another key.
type relayedNode struct {
	id    ID
	owner fairshare.Owner
}

// hasRoom reports whether the limits allow another connection from origin to target.
//
// Peers connect to every node that is introduced to them. An owner could therefore fill the relay,
// or the part of one peer, just by running many nodes. So its nodes also count as targets.
// An owner does not choose who connects to it, so no single origin can use up that part.
func (t *relayTable) hasRoom(origin, target relayedNode, limits *Limits) bool {
	var fromNode, fromOwner, toSiblings, fromNodeToSiblings int
	toSiblingsFrom := map[fairshare.Owner]int{}
	for _, c := range t.conns {
		isFromNode := c.origin.relayedNode == origin
		isToSibling := c.target.owner == target.owner && c.target.id != target.id
		if isFromNode {
			fromNode++
		}
		if c.origin.owner == origin.owner {
			fromOwner++
		}
		if isToSibling && toSiblingsFrom[c.origin.owner] < limits.RelayedPerPeer {
			toSiblingsFrom[c.origin.owner]++
			toSiblings++
		}
		if isFromNode && isToSibling {
			fromNodeToSiblings++
		}
	}
	free := limits.Relayed - len(t.conns)
	freeForNode := limits.RelayedPerPeer - fromNode
	return budget.MayTake(fromOwner, limits.RelayedPerPeer, free) &&
		budget.MayTake(toSiblings, limits.RelayedPerPeer, free) &&
		budget.MayTake(fromNodeToSiblings, relayedToSiblings, freeForNode)
}

func (t *relayTable) add(c *relayedConn) { t.conns = append(t.conns, c) }

func (t *relayTable) remove(c *relayedConn) {
	t.conns = slices.DeleteFunc(t.conns, func(other *relayedConn) bool { return other == c })
}

// peerExited makes the connections of a peer close once they have carried its last data.
func (t *relayTable) peerExited(id ID) {
	for _, c := range t.conns {
		if c.origin.id == id {
			c.origin.side.Orphan()
		}
		if c.target.id == id {
			c.target.side.Orphan()
		}
	}
}

// revoke closes the connections from and to the owner of key, even if its sessions have ended.
func (t *relayTable) revoke(key curve.Key) {
	for _, c := range t.conns {
		if c.origin.owner.HasKey(key) || c.target.owner.HasKey(key) {
			c.cancel()
		}
	}
}
