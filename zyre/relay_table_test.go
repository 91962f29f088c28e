package zyre

import (
	"net/netip"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// nodeOf returns the node with that number among those of a key.
func nodeOf(key byte, number int) relayedNode {
	return relayedNode{ID{key, byte(number), byte(number >> 8)}, fairshare.OwnerOf(curve.Key{key}, netip.Addr{})}
}

func TestRelayLimitsCountForOwners(t *testing.T) {
	limits, _ := Limits{}.resolve()
	for name, c := range map[string]struct {
		ends func(i int) (origin, target relayedNode)
		want int
	}{
		"from one node to another":     {func(int) (_, _ relayedNode) { return nodeOf(1, 0), nodeOf(2, 0) }, 256},
		"from many nodes of one key":   {func(i int) (_, _ relayedNode) { return nodeOf(1, i), nodeOf(2, 0) }, 2048},
		"from one to many of one key":  {func(i int) (_, _ relayedNode) { return nodeOf(1, 0), nodeOf(2, i) }, 128},
		"from many to many of one key": {func(i int) (_, _ relayedNode) { return nodeOf(byte(2+i%64), 0), nodeOf(1, i) }, 2048},
		"from many keys to one node":   {func(i int) (_, _ relayedNode) { return nodeOf(byte(2+i%64), 0), nodeOf(1, 0) }, 4096},
		"among 64 keys":                {func(i int) (_, _ relayedNode) { return nodeOf(byte(1+i/64%64), 0), nodeOf(byte(1+i%64), 0) }, 4096},
	} {
		if c.want > long.Pick(256, 4096) {
			continue // filling the table takes quadratic time
		}
		var table relayTable
		for {
			origin, target := c.ends(len(table.conns))
			if !table.hasRoom(origin, target, &limits) {
				break
			}
			table.add(&relayedConn{origin: relayedEnd{relayedNode: origin}, target: relayedEnd{relayedNode: target}})
		}
		if got := len(table.conns); got != c.want {
			t.Errorf("%s: %d connections, want %d", name, got, c.want)
		}
	}
}
