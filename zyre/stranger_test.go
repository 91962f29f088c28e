package zyre

import (
	"encoding/binary"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/beacon"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// opening returns what a DEALER with that identity sends first: the greeting of ZMTP 3.0
// and READY.
func opening(identity []byte) []byte {
	b := make([]byte, 64)
	b[0], b[9], b[10] = 0xFF, 0x7F, 3
	copy(b[12:], "NULL")
	ready := []byte("\x05READY\x0bSocket-Type\x00\x00\x00\x06DEALER\x08Identity")
	ready = binary.BigEndian.AppendUint32(ready, uint32(len(identity)))
	ready = append(ready, identity...)
	b = append(b, 4, byte(len(ready)))
	return append(b, ready...)
}

// onWire returns a message as ZMTP frames.
func onWire(m zre.Msg) []byte {
	frames := append([][]byte{zre.AppendHead(nil, &m)}, m.Content...)
	var b []byte
	for i, f := range frames {
		flags := byte(2) // LONG
		if i < len(frames)-1 {
			flags |= 1 // MORE
		}
		b = binary.BigEndian.AppendUint64(append(b, flags), uint64(len(f)))
		b = append(b, f...)
	}
	return b
}

// stranger is a host on the network without a node.
type stranger struct {
	host *memHost
	id   ID
	in   *memInbox // where its HELLO says it can be reached
}

// stranger returns a stranger whose inbox passes connections to accept. If accept is nil,
// they get no answer, as if every packet were dropped.
func (l *lan) stranger(t *testing.T, accept func(*link.Conn)) *stranger {
	t.Helper()
	s := &stranger{host: l.host(), id: randomID()}
	in, err := s.host.listen(t.Context(), ":0", link.Config{
		Socket: link.Router, Accept: []link.SocketType{link.Dealer},
	}, accept)
	send(t, err)
	s.in = in.(*memInbox)
	t.Cleanup(func() { send(t, s.in.Close()) })
	return s
}

// sends connects to n and sends b.
func (s *stranger) sends(t *testing.T, n *Node, b []byte) net.Conn {
	t.Helper()
	ep, err := zre.ParseEndpoint(n.Endpoints()[0])
	send(t, err)
	nc := s.host.connect(ep)
	if _, err := nc.Write(b); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = nc.Close() })
	return nc
}

// hello returns the HELLO of s.
func (s *stranger) hello() zre.Msg {
	at := zre.Endpoint{Host: s.in.at.Addr().String(), Port: s.in.at.Port()}
	return zre.Msg{Kind: zre.KindHello, Seq: 1, Hello: &zre.Hello{
		Endpoint: at.String(), Groups: []string{"G"}, Name: "stranger", Headers: zre.Headers{{Name: "k", Value: "v"}},
	}, Status: 1}
}

// greets connects to n, and sends HELLO and more.
func (s *stranger) greets(t *testing.T, n *Node, more []byte) net.Conn {
	t.Helper()
	return s.sends(t, n, slices.Concat(opening(zre.AppendIdentity(nil, s.id)), onWire(s.hello()), more))
}

// beacon makes n hear a beacon of s.
func (s *stranger) beacon(n *Node, b zre.Beacon) {
	b.ID, b.Port = s.id, s.in.at.Port()
	beaconHandler{n}.Heard(beacon.Packet{Data: b.Append(nil), From: netip.AddrPortFrom(s.host.addr, 5670)})
}

// beaconRecorder records when the beacons of one host arrived.
type beaconRecorder struct {
	of    netip.Addr
	beats chan time.Time
}

func (m *beaconRecorder) Changed([]beacon.Path, []netip.Prefix) {}
func (m *beaconRecorder) Heard(p beacon.Packet) {
	if p.From.Addr() == m.of {
		m.beats <- time.Now()
	}
}

// check fails if there was no beacon for longer than an interval of 1 s.
func (m *beaconRecorder) check(t *testing.T) {
	t.Helper()
	last, n := time.Time{}, len(m.beats)
	if n < 5 {
		t.Fatalf("%d beacons", n)
	}
	for range n {
		at := <-m.beats
		if gap := at.Sub(last); !last.IsZero() && gap > time.Second {
			t.Errorf("no beacon for %s", gap)
		}
		last = at
	}
}

// three starts two members of group G and one node that is not a member, and waits until they have
// connected.
func (l *lan) three(t *testing.T) (alice, bob, carol *Node) {
	t.Helper()
	alice = l.start(t, Config{Name: "alice", Groups: []string{"G"}})
	bob = l.start(t, Config{Name: "bob", Groups: []string{"G"}})
	carol = l.start(t, Config{Name: "carol"})
	awaitConnected(t, alice, bob, carol)
	return alice, bob, carol
}

// undisturbed fails if n has received anything but messages since it met its peers.
func undisturbed(t *testing.T, n *Node) {
	t.Helper()
	for n.Stats().Events > 0 {
		ev, err := n.Recv(t.Context())
		send(t, err)
		if ev.Kind == Exit || ev.Kind == Evasive || ev.Kind == Silent {
			t.Errorf("%s got %s", n.Name(), &ev)
		}
	}
}

// The other peers do not notice a peer whose packets are all dropped, one that accepts no
// data, one that stops within a frame, one that never sends HELLO, and one that sends
// nothing. Beacons continue.
func TestBadPeersDoNotAffectOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice, bob, carol := l.three(t)

		unreachable := l.stranger(t, nil)
		unreachable.beacon(alice, zre.Beacon{})
		taker := l.stranger(t, func(c *link.Conn) { t.Cleanup(c.Close) }) // never started, so never read
		taker.beacon(alice, zre.Beacon{})
		taker.greets(t, alice, nil)
		half := l.stranger(t, func(c *link.Conn) { c.Start(&goneHandler{make(chan error, 1)}); t.Cleanup(c.Close) })
		half.beacon(alice, zre.Beacon{})
		half.greets(t, alice, onWire(zre.Msg{Kind: zre.KindWhisper, Seq: 2, Content: [][]byte{make([]byte, 1000)}})[:500])
		mute := l.stranger(t, func(c *link.Conn) { c.Start(&goneHandler{make(chan error, 1)}); t.Cleanup(c.Close) })
		mute.beacon(alice, zre.Beacon{})
		mute.sends(t, alice, nil)
		in := map[ID]bool{}
		until(t, alice, "ENTER of both that greet", func(ev *Event) bool {
			in[ev.Peer] = in[ev.Peer] || ev.Kind == Enter
			return in[taker.id] && in[half.id]
		})
		beats := &beaconRecorder{alice.inbox.Addr().Addr(), make(chan time.Time, 1000)}
		radio, err := l.host().broadcast(beacon.Config{}, beats)
		send(t, err)

		for i := range 150 { // 7.5 s: SlowPeer is longer
			taker.beacon(alice, zre.Beacon{})
			began := time.Now()
			send(t, alice.Whisper(t.Context(), taker.id, make([]byte, 1024)))
			send(t, alice.Shout(t.Context(), "G", []byte("there")))
			awaitEvent(t, bob, Shout, alice)
			roundTrip(t, alice, bob)
			if took := time.Since(began); took != 0 {
				t.Fatalf("round %d took %s on a network without delay", i, took)
			}
			<-time.After(50 * time.Millisecond)
		}
		send(t, radio.Close())
		beats.check(t)
		if p, _ := alice.Peer(taker.id); p.Queued == 0 {
			t.Errorf("who takes nothing is %+v", p)
		}
		for range 25 { // its queue is not full, and a one-way outage would look the same
			taker.beacon(alice, zre.Beacon{})
			<-time.After(time.Second)
		}
		until(t, alice, "EXIT of who takes nothing", func(ev *Event) bool {
			return ev.Kind == Exit && ev.Peer == taker.id && ev.Reason == ReasonExpired
		})
		undisturbed(t, carol)
	})
}

// mutated returns b with some bytes changed, removed, doubled or added, or without its
// end.
func mutated(rnd *rand.Rand, b []byte) []byte {
	b = slices.Clone(b)
	for range 1 + rnd.IntN(4) {
		if len(b) == 0 {
			break
		}
		from := rnd.IntN(len(b))
		to := min(from+1+rnd.IntN(8), len(b))
		switch rnd.IntN(6) {
		case 0, 1:
			b[from] = byte(rnd.Uint32())
		case 2:
			b[from] ^= 1 << rnd.IntN(8)
		case 3:
			b = slices.Delete(b, from, to)
		case 4:
			b = slices.Insert(b, from, slices.Clone(b[from:to])...)
		case 5:
			b = b[:from]
		}
	}
	return b
}

// Changed bytes on a peer's connection end that connection or make a valid message. Other
// peers do not notice.
func TestMutatedConnectionsDoNotAffectOthers(t *testing.T) {
	const seed = 1
	connections := long.Pick(500, 3000)
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice, bob, carol := l.three(t)
		eve := l.stranger(t, func(c *link.Conn) { c.Start(&goneHandler{make(chan error, 1)}); t.Cleanup(c.Close) })
		text := [][]byte{[]byte("some"), {}, []byte("text")}
		said := slices.Concat(opening(zre.AppendIdentity(nil, eve.id)), onWire(eve.hello()),
			onWire(zre.Msg{Kind: zre.KindWhisper, Seq: 2, Content: text}),
			onWire(zre.Msg{Kind: zre.KindShout, Seq: 3, Group: "G", Content: text}),
			onWire(zre.Msg{Kind: zre.KindJoin, Seq: 4, Group: "H", Status: 2}),
			onWire(zre.Msg{Kind: zre.KindLeave, Seq: 5, Group: "G", Status: 3}),
			onWire(zre.Msg{Kind: zre.KindPing, Seq: 6}), onWire(zre.Msg{Kind: zre.KindPingOK, Seq: 7}),
			onWire(zre.Msg{Kind: zre.KindElect, Seq: 8, Group: "G", Node: eve.id.String()}),
			onWire(zre.Msg{Kind: zre.KindLeader, Seq: 9, Group: "G", Node: eve.id.String()}),
			onWire(zre.Msg{Kind: zre.KindGoodbye, Seq: 10}))

		// The unchanged bytes are a valid session.
		nc := eve.sends(t, alice, said)
		for _, kind := range []EventKind{Enter, Join, Whisper, Shout, Join, Leave, Exit} {
			until(t, alice, kind.String()+" of eve", func(ev *Event) bool { return ev.Kind == kind && ev.Peer == eve.id })
		}
		send(t, nc.Close())

		rnd := rand.New(rand.NewPCG(seed, seed))
		for i := range connections {
			nc := eve.sends(t, alice, mutated(rnd, said))
			if i%100 == 0 {
				roundTrip(t, alice, bob)
			}
			synctest.Wait()
			send(t, nc.Close())
		}
		roundTrip(t, alice, bob)
		<-time.After(2 * time.Minute)
		if p := alice.Peers(); len(p) != 2 || p[0].State != Ready || p[1].State != Ready {
			t.Errorf("seed %d: peers at the end: %+v", seed, p)
		}
		undisturbed(t, carol)
	})
}

// A node without security ignores beacons of secure nodes.
func TestSecureBeaconsAreIgnored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		n := l.start(t, Config{})
		s := l.stranger(t, func(*link.Conn) { t.Error("a secure node was dialled") })
		for range 3 {
			s.beacon(n, zre.Beacon{Secure: true, Key: [32]byte{1}})
			<-time.After(time.Second)
		}
		if stats := n.Stats(); stats.Connections != 0 || stats.Beacons != 3 {
			t.Errorf("%+v", stats)
		}
	})
}

func randomID() ID { return virtual.UUID(nil) }
