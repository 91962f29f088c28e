//go:build interop

package interop

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

// These tests cover features that C Zyre has and pyre lacks.

func TestCZyreWithCURVE(t *testing.T) {
	peer := loadDraftCZyre(t)
	ctx := within(t, stepTimeout)
	theirs := newKeys(t)
	own := newKeys(t)
	certFile := filepath.Join(t.TempDir(), "theirs")
	admitted := t.TempDir()
	secret, err := theirs.AppendSecret(nil)
	check.NoError(t, err)
	check.NoError(t, os.WriteFile(certFile, secret, 0o600))
	check.NoError(t, own.SavePublic(filepath.Join(admitted, "ours")))
	peer.do("secure", "cert", certFile, "allow", admitted)
	peer.do("join", "group", "CHAT")
	peer.start(ctx)

	security := &zyre.Security{Cert: own.Cert, Allow: allowed(t, theirs)}
	us := startOurs(t, zyre.Config{Security: security, Groups: []string{"CHAT"}, Relay: true})
	peer.meet(ctx, us)
	if who, _ := us.Identity(peer.id); who.Key != theirs.PublicKey() {
		t.Errorf("the peer has authenticated as %v, want %v", who.Key, theirs.public)
	}
	us.await(ctx, zyre.Join, peer.id, inGroup("CHAT"))
	peer.await(ctx, "JOIN", sees(us), of("CHAT"))
	peer.whispersBothWays(ctx, us, []byte("secret"), bulk(nil, 1, 1<<20))
	peer.shoutsBothWays(ctx, us, "CHAT", []byte("for members"))
	us.close()
	peer.await(within(t, beforeExpiry), "EXIT", sees(us))
}

// The other host is a namespace of this test run, so these ports are free.
const (
	cZyreInbox = "tcp://" + thereAddr + ":7001"
	cZyreHub   = "tcp://" + thereAddr + ":7002"
)

func TestCZyreAsAGossipHub(t *testing.T) {
	peer := loadCZyre(t)
	ctx := within(t, stepTimeout)
	peer.do("endpoint", "endpoint", cZyreInbox)
	peer.do("gossip-bind", "endpoint", cZyreHub)
	peer.start(ctx)
	one := startOurs(t, gossipOnly(cZyreHub))
	two := startOurs(t, gossipOnly(cZyreHub))
	for _, us := range []*ours{one, two} {
		peer.meet(ctx, us)
		peer.whispersBothWays(ctx, us, []byte("found you"))
	}
	one.await(ctx, zyre.Enter, two.ID())

	// The C node survives the gossip update by which ours withdraws its endpoint.
	one.close()
	peer.await(within(t, beforeExpiry), "EXIT", sees(one))
	peer.whispersBothWays(ctx, two, []byte("still here"))
}

func TestCZyreAsAGossipClient(t *testing.T) {
	peer := loadCZyre(t)
	ctx := within(t, stepTimeout)
	hub := startOurs(t, zyre.Config{BeaconPort: -1, GossipBind: []string{"tcp://" + hereAddr + ":*"}})
	leaf := startOurs(t, gossipOnly(hub.GossipEndpoints()[0]))
	hub.await(ctx, zyre.Enter, leaf.ID())
	peer.do("endpoint", "endpoint", cZyreInbox)
	peer.do("gossip-connect", "endpoint", hub.GossipEndpoints()[0])
	peer.start(ctx)
	for _, us := range []*ours{hub, leaf} {
		peer.meet(ctx, us)
		peer.whispersBothWays(ctx, us, []byte("found you"))
	}
	peer.refute("ENTER")
	peer.refute("EXIT")
}

// The contender with the lowest ID wins. The C node's ID is random, so ours decides the outcome.
func TestCZyreElectsTheSameLeader(t *testing.T) {
	highestID := zyre.ID{0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF}
	for winner, id := range map[string]zyre.ID{"ours": lowID, "C": highestID} {
		t.Run(winner, func(t *testing.T) {
			peer := loadDraftCZyre(t)
			ctx := within(t, stepTimeout)
			peer.do("contest", "group", "G")
			peer.do("join", "group", "G")
			peer.start(ctx)
			us := startOurs(t, zyre.Config{ID: id, Contest: []string{"G"}})
			peer.meet(ctx, us)
			want := peer.id
			if winner == "ours" {
				want = id
			}
			peer.await(ctx, "LEADER", of("G"), func(e *programEvent) bool { return e.Peer == want.String() })
			us.await(ctx, zyre.Leader, want, inGroup("G"))
			peer.whispersBothWays(ctx, us, []byte("agreed"))
			if got, _ := us.Leader("G"); got != want {
				t.Errorf("our node follows %v, want %v", got, want)
			}
			peer.refute("EXIT")
		})
	}
}
