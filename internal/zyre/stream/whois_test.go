package stream

import (
	"io"
	"net"
	"net/netip"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/zre"
)

func TestWhoIs(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, m *testMesh) {
		ann, bob, l := m.pair()
		dialed, accepted := ann.connectTo(l)
		_, second := ann.connectTo(l)
		remote := accepted.RemoteAddr().String()
		if remote != dialed.LocalAddr().String() || remote == second.RemoteAddr().String() {
			t.Errorf("addresses %s, %s, %s", dialed.LocalAddr(), remote, second.RemoteAddr())
		}
		if want := l.Addr().String(); dialed.RemoteAddr().String() != want || accepted.LocalAddr().String() != want {
			t.Errorf("addresses %s, %s, want %s", dialed.RemoteAddr(), accepted.LocalAddr(), want)
		}
		if got, ok := ann.WhoIs(dialed.RemoteAddr().String()); !ok || got != bob.cfg.Self {
			t.Errorf("the server is %+v", got)
		}
		accepted.abort(io.EOF)
		host, port, _ := net.SplitHostPort(remote)
		for address, want := range map[string]bool{
			remote: true, host: true, "[" + host + "]:80": false, "[fd00::1]:" + port: false, "fd00::1": false, "ann:" + port: false, "": false,
		} {
			if got, ok := bob.WhoIs(address); ok != want || ok && got != ann.cfg.Self {
				t.Errorf("WhoIs(%q) = %+v, %t", address, got, ok)
			}
		}
	})
}

// imitate gives n an ID that has the address of other.
func (n *testNode) imitate(other *testNode) {
	n.cfg.Self.ID = other.id()
	n.cfg.Self.ID[14] ^= 1
	n.cfg.Self.ID[15] ^= 1
}

// wantWhoIs checks the name that WhoIs returns, which is empty if it fails.
func (n *testNode) wantWhoIs(address, want string) {
	n.mesh.t.Helper()
	if got, ok := n.WhoIs(address); got.Name != want || ok != (want != "") {
		n.mesh.t.Errorf("WhoIs(%q) = %q, %t, want %q", address, got.Name, ok, want)
	}
}

func hostOf(n *testNode) string { return addressOf(n.id(), 0).Addr().String() }

func TestAnAddressOfTwoIDsIsAmbiguous(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, m *testMesh) {
		ann, bob, l := m.pair()
		annsListener, _ := ann.Listen("tcp", ":80")
		eve := m.add("eve")
		eve.imitate(ann)
		_, fromAnn := ann.connectTo(l)
		_, fromEve := eve.connectTo(l)
		for _, step := range []func(){func() {}, eve.leave, func() { fromEve.abort(io.EOF) }} {
			step()
			bob.wantWhoIs(hostOf(ann), "")
			bob.wantWhoIs(fromAnn.RemoteAddr().String(), "ann")
			bob.wantWhoIs(fromEve.RemoteAddr().String(), "eve")
			wantError(t, "Dial", bob.try(annsListener.Addr().String()), errAmbiguous)
			if err := bob.try(ann.id().String() + ":80"); err != nil {
				t.Errorf("Dial by ID: %v", err)
			}
		}
	})
}

func TestAnAddressOfTwoNodesWithOneKeyIsAmbiguous(t *testing.T) {
	runMesh(t, true, func(t *testing.T, m *testMesh) {
		ann, bob, l := m.pair()
		bob.addSibling().imitate(bob)
		wantError(t, "Dial", ann.try(l.Addr().String()), errAmbiguous)
	})
}

func TestWhoIsOfADialedStreamAtTheAddressOfAnother(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, m *testMesh) {
		ann, bob, l := m.pair()
		_, first := ann.connectTo(l)
		eve := m.add("eve")
		eve.imitate(ann)
		for _, port := range []string{":32768", ":32769"} { // the source ports that ann has, and would get next
			eve.Listen("tcp", port)
			dialed, err := bob.Dial(t.Context(), "tcp", "eve"+port)
			if err != nil {
				t.Fatal(err)
			}
			dialed.(*Conn).abort(io.EOF)
		}
		_, second := ann.connectTo(l)
		bob.wantWhoIs(first.RemoteAddr().String(), "")
		bob.wantWhoIs(second.RemoteAddr().String(), "ann")
		bob.wantWhoIs(addressOf(eve.id(), 32769).String(), "eve")
	})
}

func TestAnIDOfTwoKeysIsAmbiguous(t *testing.T) {
	runMesh(t, true, func(t *testing.T, m *testMesh) {
		ann, bob, l := m.pair()
		ann.leave()
		eve := m.add("eve")
		eve.cfg.Self.ID = ann.id()
		evesListener, _ := eve.Listen("tcp", ":80")
		toEve, _ := bob.connectTo(evesListener)
		_, fromEve := eve.connectTo(l)
		eve.leave()

		ann.hiddenTill = bob.hiddenTill
		annsListener, _ := ann.Listen("tcp", ":80")
		bob.connectTo(annsListener)
		bob.wantWhoIs(hostOf(ann), "")
		bob.wantWhoIs(toEve.RemoteAddr().String(), "")
		bob.wantWhoIs(fromEve.RemoteAddr().String(), "eve")
	})
}

// openAndClose leaves the record of an inbound stream from client, and returns its remote address.
func (n *testNode) openAndClose(client Peer) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	s := &slot{peer: client, owner: fairshare.OwnerOf(client.Key, netip.Addr{})}
	port := n.nextSourcePort(client)
	n.remember(s, port)
	n.retire(s)
	return addressOf(client.ID, port).String()
}

func TestAFloodOfStreamsHidesNobody(t *testing.T) {
	runMesh(t, true, func(t *testing.T, m *testMesh) {
		ann, bob, _ := m.pair()
		eve := m.add("eve")
		eve.imitate(ann)
		eve.leave()
		fromCarol := bob.openAndClose(Peer{ID: zre.ID{8}, Name: "carol", Key: curve.Key{8}})
		fromEve := bob.openAndClose(eve.cfg.Self)
		for range maxRetired {
			bob.openAndClose(Peer{ID: zre.ID{9}, Key: eve.cfg.Self.Key})
		}
		bob.wantWhoIs(fromCarol, "carol")
		bob.wantWhoIs(fromEve, "")
		bob.wantWhoIs(hostOf(ann), "")

		for i := range 2 * maxRetired {
			bob.openAndClose(Peer{ID: zre.ID{10, byte(i), byte(i >> 8)}, Key: curve.Key{10}})
		}
		bob.wantWhoIs(fromCarol, "carol")
		bob.wantWhoIs(hostOf(ann), "")
		if streams, nodes := len(bob.knownStreams.byAddr), len(bob.knownNodes.byAddr); streams != maxRetired || nodes != maxRetired {
			t.Errorf("%d streams and %d nodes are remembered", streams, nodes)
		}
	})
}

func TestSourcePortsAreNotReusedWhileKnown(t *testing.T) {
	runMesh(t, false, func(t *testing.T, m *testMesh) {
		ann, bob, l := m.pair()
		_, open := ann.connectTo(l)
		first := bob.openAndClose(ann.cfg.Self)
		for i := 1; i <= 4097; i++ {
			if _, ok := bob.WhoIs(first); ok != (i <= 4096) {
				t.Fatalf("after %d closed streams, the first is known: %t", i, ok)
			}
			bob.openAndClose(ann.cfg.Self)
		}
		bob.lastSourcePort = 65535
		if got := bob.openAndClose(ann.cfg.Self); got != first {
			t.Errorf("assigned %s, want the address after that of the open stream, %s", got, open.RemoteAddr())
		}
	})
	if got := NewHost(Config{Inbound: 1 << 20}).cfg.Inbound; got != 16384 {
		t.Errorf("%d inbound streams would exhaust the ports", got)
	}
}
