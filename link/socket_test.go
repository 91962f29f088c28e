package link

import (
	"testing"

	"github.com/go-zeromq/zmq4"
)

// zmq4.Open checks the pair of socket types too, and panics on unknown types.
func TestSocketCompatibilityMatchesZmq4(t *testing.T) {
	types := []SocketType{Dealer, Router, Req, Rep, Pub, Sub, XPub, XSub}
	if len(types) != len(compatibleWith) {
		t.Fatalf("%d types are tested, there are %d", len(types), len(compatibleWith))
	}
	for _, own := range types {
		for _, peer := range types {
			theirs := zmq4.SocketType(peer).IsCompatible(zmq4.SocketType(own))
			if own.Compatible(peer) != theirs {
				t.Errorf("%s and %s: %v, zmq4 says %v", own, peer, own.Compatible(peer), theirs)
			}
			if own.Compatible(peer) != peer.Compatible(own) {
				t.Errorf("%s and %s depends on who asks", own, peer)
			}
		}
	}
	for _, unknown := range []SocketType{"", "STREAM", "dealer"} {
		if Router.Compatible(unknown) || unknown.Compatible(Router) {
			t.Errorf("%q goes with ROUTER", unknown)
		}
	}
}
