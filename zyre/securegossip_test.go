package zyre

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/gossip"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// A hub lets secure nodes discover each other: connections to it are secure, and its tuples have
// the keys that dialing needs.
func TestSecureGossip(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		hub := l.start(t, Config{
			Name: "hub", BeaconPort: -1, GossipBind: []string{"tcp://*:*"}, Security: &Security{Secret: "s"},
		})
		at := strings.Replace(hub.GossipEndpoints()[0], "*", hub.inbox.Addr().Addr().String(), 1)
		leaf := func(name, secret string) *Node {
			return l.start(t, Config{
				Name: name, BeaconPort: -1, GossipConnect: []string{at + "|" + hub.auth.cert.String()},
				Security: &Security{Secret: secret},
			})
		}
		alice, bob, eve := leaf("alice", "s"), leaf("bob", "s"), leaf("eve", "not s")
		awaitConnected(t, hub, alice, bob)
		strangers(t, eve)
		if peers := hub.Peers(); len(peers) != 2 {
			t.Errorf("the hub has met %v", peers)
		}
	})
}

// A leaf whose key is removed from the list loses its connection, although it is not a
// peer.
func TestRevokedLeavesAreClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		own, dir := newCert(t), t.TempDir()
		send(t, own.SavePublic(filepath.Join(dir, "leaf")))
		hub := l.start(t, Config{Name: "hub", BeaconPort: -1, GossipBind: []string{"tcp://*:*"}, Security: &Security{Allow: dir}})
		at, err := zre.ParseEndpoint(strings.Replace(hub.GossipEndpoints()[0], "*", hub.inbox.Addr().Addr().String(), 1))
		send(t, err)
		conn, err := link.Open(l.host().connect(at), false, link.Config{
			Socket: link.Dealer, Curve: &link.Curve{Cert: own}, PeerKey: hub.auth.cert.PublicKey(),
		})
		send(t, err)
		leaf := newRawGossip(conn)
		defer conn.Close()
		leaf.queue(&gossip.Msg{Kind: gossip.KindHello})
		if !leaf.settle(t) {
			t.Fatal("the hub closes a leaf that is on the list")
		}
		send(t, os.Remove(filepath.Join(dir, "leaf")))
		select {
		case <-leaf.end:
		case <-time.After(2 * time.Second):
			t.Error("the leaf is still connected")
		}
	})
}
