package zyre

import "testing"

func TestConnectionsToOneNodeDoNotBlockItsSiblings(t *testing.T) {
	limits, _ := Limits{}.resolve()
	var table relayTable
	connectAll := func(origin, target relayedNode) (count int) {
		for table.hasRoom(origin, target, &limits) {
			table.add(&relayedConn{origin: relayedEnd{relayedNode: origin}, target: relayedEnd{relayedNode: target}})
			count++
		}
		return count
	}
	for i := range 9 {
		connectAll(nodeOf(9, i), nodeOf(1, 0))
	}
	if got := len(table.conns); got != limits.Relayed/2 {
		t.Fatalf("one key has %d connections, want half of %d", got, limits.Relayed)
	}
	if got := connectAll(nodeOf(2, 0), nodeOf(1, 1)); got != limits.RelayedPerPeer {
		t.Errorf("another key got %d connections to the target's sibling, want %d", got, limits.RelayedPerPeer)
	}
}
