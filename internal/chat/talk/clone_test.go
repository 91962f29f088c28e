package talk

import (
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/people"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestOnlyAFreshClaimWithTheOwnKeyProvesAClone(t *testing.T) {
	f := newFixture(t)
	f.enter(bobID, "bob", version, flagClones)
	claim := func(key string, run digest, later ...digest) *runClaim {
		f.signer = signingKey(key[0])
		f.signClaim(&runClaim{Run: run, Later: later})
		return f.clones.own
	}
	earlier := digest{1}
	own := digest{5}
	edited := claim("ann", earlier)
	edited.Later = []digest{own}
	harmless := map[string]*runClaim{
		"another key":         claim("bob", earlier, own),
		"before this run":     claim("ann", earlier, digest{2}),
		"from this run":       claim("ann", own, own),
		"from a later run":    claim("ann", digest{9}),
		"edited":              edited,
		"without a signature": {Node: f.node.ID(), Run: earlier, Later: []digest{own}},
	}
	proof := claim("ann", earlier, own)
	claim("ann", own)
	for name, in := range harmless {
		f.receive(bobID, packet{Run: in})
		check.Equal(t, name, f.clones.isProven, false)
	}
	check.Equal(t, "lists only the later run", slices.Equal(f.clones.own.Later, []digest{{9}}), true)
	f.receive(bobID, packet{Run: proof})
	f.receive(bobID, packet{Run: proof})
	check.Equal(t, "a proof", f.clones.isProven, true)
	f.clones.isProven = false // the fixture has no identity to delete

	for i := range people.MaxContacts + 1 {
		f.receiveRun(f.peers[bobID], &runClaim{Node: zyre.ID{1, byte(i), byte(i >> 8)}, Signature: proof.Signature})
	}
	check.Equal(t, "stored claims", len(f.clones.latest), people.MaxContacts)
}

func TestAProbeIsNoMoreReachableThanItsChat(t *testing.T) {
	cfg := probeConfig(zyre.Config{Interface: "lo", BeaconPort: -1, Listen: "127.0.0.1:41000-41010", NoReverse: true}, "", false)
	check.Equal(t, "address", cfg.Listen, "127.0.0.1:0")
	check.Equal(t, "NoReverse", cfg.NoReverse, true)
	node, err := zyre.Start(t.Context(), cfg)
	check.NoError(t, err)
	check.Equal(t, "closing", node.Close(t.Context()), nil)
}

func TestAChatInAnotherClusterIsSentNoClaims(t *testing.T) {
	f := newFixture(t)
	f.signer = signingKey(1)
	f.signClaim(&runClaim{})
	f.enter(bobID, "bob", version, flagClones)
	f.handle(&zyre.Event{Kind: zyre.Enter, Peer: carolID, Headers: map[string]string{Header: version + " " + flagClones, clusterHeader: "other"}})
	due := f.takeDuePackets()
	check.Equal(t, "packets for the same cluster", len(due[bobID]), 2)
	check.Equal(t, "packets for another cluster", len(due[carolID]), 0)
}
