//go:build interop

package interop

import "testing"

// The network carries no UDP, not even within a host. It is enough if one of two nodes knows
// the other's endpoint.
func TestNamedPeerWhereThereIsNoUDP(t *testing.T) {
	a, b := lan(t)
	for _, h := range []*cableHost{a, b} {
		h.drop("meta l4proto udp")
	}
	ctx := within(t, stepTimeout)
	bob := b.listen("bob", "--listen", "41000")
	alice := a.listen("alice", "--peer", "tcp://10.98.0.2:41000")
	alice.await(ctx, "ENTER", "bob")
	bob.await(ctx, "ENTER", "alice")
	// A third node that knows only bob connects only to bob.
	carol := a.listen("carol", "--peer", "tcp://10.98.0.2:41000")
	carol.await(ctx, "ENTER", "bob")
	bob.await(ctx, "ENTER", "carol")
	carol.refute("ENTER")
	alice.refute("ENTER")
	for _, l := range []*listener{alice, bob, carol} {
		l.refute("EXIT")
	}
}
