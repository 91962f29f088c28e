package zyre

import (
	"net"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/internal/link/tunnel"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// stubSocket has addresses, and reports when it is closed.
type stubSocket struct {
	net.Conn
	local, remote string
	onClose       func()
}

func (s *stubSocket) LocalAddr() net.Addr  { return &net.TCPAddr{IP: net.ParseIP(s.local)} }
func (s *stubSocket) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.ParseIP(s.remote)} }

func (s *stubSocket) Close() error {
	s.onClose()
	return nil
}

func TestAMoveOrAnExitAffectsOnlyTheConnectionsOnItsPath(t *testing.T) {
	const here, hereNew, annOld, annNew = "10.0.0.1", "10.1.0.1", "10.0.0.2", "10.1.0.2"
	ann, bob, relay, secondRelay := ID{1}, ID{2}, ID{3}, ID{4}
	sockets := []struct {
		name, local, remote string
		neighbor, beyond    ID
	}{
		{"ann", here, annOld, ann, ID{}},
		{"ann's own port", here, annOld, ID{}, ID{}},
		{"ann's new address", here, annNew, ann, ID{}},
		{"our new address", hereNew, annOld, ann, ID{}},
		{"bob", here, "10.0.0.3", bob, ID{}},
		{"relay", here, "10.0.0.9", relay, ID{}},
		{"ann relayed", here, "10.0.0.9", relay, ann},
		{"bob relayed", here, "10.0.0.9", relay, bob},
		{"second relay", here, "10.0.0.8", secondRelay, ann},
	}
	direct := func(local, remote string) node.Route {
		return node.Route{Local: netip.MustParseAddr(local), Remote: netip.MustParseAddrPort(remote + ":5000")}
	}
	move := func(from, to node.Route) func(*Node) {
		m := &node.Move{Peer: ann, From: from, To: to}
		return func(n *Node) { n.tunnels.Abort(func(c tunnel.Ends) bool { return isLeftBehind(m, c) }) }
	}
	relayExits := func(reason string) func(*Node) {
		return func(n *Node) { n.abortRelayed(&Event{Kind: Exit, Peer: relay, Reason: reason}) }
	}
	before := direct(here, annOld)
	for _, c := range []struct {
		name   string
		happen func(*Node)
		want   []string
	}{
		{"this node moves", move(before, direct(hereNew, annOld)), []string{"ann", "ann's own port", "ann's new address"}},
		{"the peer moves", move(before, direct(here, annNew)), []string{"ann", "ann's own port", "our new address"}},
		{"the relay expires", relayExits(ReasonExpired), []string{"ann relayed", "bob relayed"}},
		{"the relay is revoked", relayExits(ReasonRevoked), []string{"ann relayed", "bob relayed"}},
		{"the relay says goodbye", relayExits(ReasonGoodbye), nil},
	} {
		n := new(Node)
		var got []string
		for _, s := range sockets {
			onClose := func() { got = append(got, s.name) }
			n.tunnels.Add(&stubSocket{local: s.local, remote: s.remote, onClose: onClose}, s.neighbor, s.beyond)
		}
		c.happen(n)
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: aborted %q, want %q", c.name, got, c.want)
		}
	}
}

// Limits and access rules use the address that is derived from the origin in the preamble.
func TestARelayedConnectionMustComeFromItsOrigin(t *testing.T) {
	relay, bob := pair(t, loopbackConfig(t))
	origin := ID{1}
	for _, identity := range []ID{{2}, origin} {
		bob.mu.Lock()
		refusedBefore := bob.mu.counts.refused
		bob.mu.Unlock()
		nc, err := relay.openInbox(t.Context(), bob.ID(), preamble.Preamble{Kind: preamble.Relayed, Peer: origin})
		send(t, err)
		conn, err := link.Open(nc, false, link.Config{
			Socket: link.Dealer, Accept: []link.SocketType{link.Router}, Identity: zre.AppendIdentity(nil, identity),
		})
		send(t, err)
		t.Cleanup(conn.Close)
		var accepted bool
		check.Eventually(t, "accepted or refused", func() bool {
			bob.mu.Lock()
			defer bob.mu.Unlock()
			for _, w := range bob.mu.links.byID {
				accepted = accepted || w.peer == identity
			}
			return accepted || bob.mu.counts.refused > refusedBefore
		})
		if want := identity == origin; accepted != want {
			t.Errorf("identity %s: accepted is %v, want %v", identity, accepted, want)
		}
	}
}

// Otherwise a peer could reach a listener from the address of another.
func TestAPreambleOnARelayedConnectionMustComeFromItsOrigin(t *testing.T) {
	eve, bob := pair(t, loopbackConfig(t))
	nc, err := eve.openInbox(t.Context(), bob.ID(), preamble.Preamble{Kind: preamble.Relayed, Peer: ID{1}})
	send(t, err)
	if err := eve.sendPreamble(t.Context(), nc, bob.ID(), preamble.Preamble{Kind: preamble.Listener, Port: 7000}); err != preamble.Unwanted {
		t.Errorf("%v, want %v", err, preamble.Unwanted)
	}
}

func TestAPeerThatClaimsToRelayLeavesConnectionsForOthers(t *testing.T) {
	cfg := loopbackConfig(t)
	cfg.Limits = Limits{Conns: 20, ConnsPerAddr: 5, Handshake: time.Minute}
	eve, bob := pair(t, cfg)
	open := func(origin byte) (net.Conn, error) {
		return eve.openInbox(t.Context(), bob.ID(), preamble.Preamble{Kind: preamble.Relayed, Peer: ID{origin}})
	}
	var conns []net.Conn
	for origin := range byte(10) {
		nc, err := open(origin + 1)
		send(t, err)
		t.Cleanup(func() { nc.Close() })
		conns = append(conns, nc)
	}
	if _, err := open(11); err != preamble.Full {
		t.Fatalf("%v, want %v", err, preamble.Full)
	}
	conns[0].Close()
	check.Eventually(t, "room for another", func() bool {
		nc, err := open(11)
		if err == nil {
			nc.Close()
		}
		return err == nil
	})
}
