//go:build long

package soak

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"net/netip"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// The timing of a thirdParty, which is the default of C Zyre and libzmq.
const (
	thirdPartyEvasive   = 5 * time.Second
	thirdPartyExpired   = 30 * time.Second
	thirdPartyHandshake = 30 * time.Second
	thirdPartyReconnect = 100 * time.Millisecond
	beaconPort          = 5670
)

// habits are the ways in which a thirdParty is currently slow. world.mu guards them.
type habits struct {
	readTime    time.Duration // for each whisper and shout
	pausedUntil time.Time     // it reads nothing
	mutedUntil  time.Time     // it sends no beacons
	deafUntil   time.Time     // it hears no beacons

	isConnecting bool // no session may end, although the traffic has not begun
}

// A thirdParty is a ZRE node that behaves like C Zyre on libzmq. It cannot resume a session, answers a PING
// only after it has read everything before it, and discards the unread data of a connection when the same
// identity connects again. world.mu guards its maps and peers.
type thirdParty struct {
	*member // without a node
	*habits
	ledger  *ledger
	network virtual.Network
	port    uint16
	inbox   map[zre.ID]*link.Conn // the latest connection of each identity
	peers   [maxSenders]*thirdPartyPeer
}

// A thirdPartyPeer is a go-zyre node as a thirdParty sees it.
type thirdPartyPeer struct {
	isReady   bool // its HELLO has arrived
	lastHeard time.Time
	received  uint16
	sent      uint16
	outbox    chan [][]byte
	end       context.CancelFunc
}

// run runs the node until its host stops.
func (n *thirdParty) run() error {
	cfg := link.Config{Socket: link.Router, Network: n.network, Limits: link.Limits{Handshake: thirdPartyHandshake}}
	listener, err := link.Listen(n.ctx, ":0", cfg, n.accept)
	if err != nil {
		return err
	}
	defer listener.Close()
	n.port = listener.Addr().Port()
	beacons, err := n.network.ListenPacket("udp4", fmt.Sprint(":", beaconPort))
	if err != nil {
		return err
	}
	defer beacons.Close()
	n.work.Go(func() { n.hearBeacons(beacons) })
	for ; n.ctx.Err() == nil; clock.Sleep(n.ctx, time.Second) {
		n.note(func() { n.tick(beacons) })
	}
	return nil
}

func (n *thirdParty) tick(beacons net.PacketConn) {
	if !time.Now().Before(n.mutedUntil) {
		beacon := zre.Beacon{ID: hostID(n.host), Port: n.port}
		beacons.WriteTo(beacon.Append(nil), &net.UDPAddr{IP: net.IPv4bcast, Port: beaconPort})
	}
	if time.Now().Before(n.pausedUntil) {
		return // one thread reads messages and checks timeouts
	}
	for host, p := range n.peers {
		switch {
		case p == nil:
		case time.Since(p.lastHeard) >= thirdPartyExpired:
			n.remove(host, "it has expired")
		case time.Since(p.lastHeard) >= thirdPartyEvasive:
			p.send(zre.Msg{Kind: zre.KindPing})
		}
	}
}

func (n *thirdParty) hearBeacons(beacons net.PacketConn) {
	buf := make([]byte, 256)
	for {
		size, from, err := beacons.ReadFrom(buf)
		if err != nil {
			return
		}
		beacon := check.Must(zre.ParseBeacon(buf[:size]))
		host := int(beacon.ID[0])
		n.note(func() {
			switch {
			case host == n.host || time.Now().Before(n.deafUntil):
			case beacon.Port == 0:
				n.remove(host, "it is leaving")
			case n.peers[host] == nil:
				n.greet(host, zre.Endpoint{Host: netip.MustParseAddrPort(from.String()).Addr().String(), Port: beacon.Port})
			}
		})
	}
}

// greet adds a peer, and sends it HELLO.
func (n *thirdParty) greet(host int, at zre.Endpoint) {
	const outboxSize = 10_000 // more than a trial sends
	ctx, cancel := context.WithCancel(n.ctx)
	p := &thirdPartyPeer{lastHeard: time.Now(), outbox: make(chan [][]byte, outboxSize), end: cancel}
	n.peers[host] = p
	own := zre.Endpoint{Host: n.network.Addrs()[0].Addr().String(), Port: n.port}
	p.send(zre.Msg{Kind: zre.KindHello, Status: 1, Hello: &zre.Hello{Endpoint: own.String(), Groups: []string{talkGroup}, Name: "third-party"}})
	n.work.Go(func() { n.deal(ctx, at, p.outbox) })
}

func (n *thirdParty) remove(host int, why string) {
	p := n.peers[host]
	if p == nil {
		return
	}
	if n.isConnecting || (n.ledger.lossless && !n.quiet) {
		n.broken("the third-party peer ends its session with h%d: %s", host, why)
	}
	p.end()
	n.peers[host] = nil
}

func (p *thirdPartyPeer) send(m zre.Msg) {
	p.sent++
	m.Seq = p.sent
	p.outbox <- append([][]byte{zre.AppendHead(nil, &m)}, m.Content...)
}

// deal works like a DEALER socket: it reconnects without a new HELLO, and does not resend what it has written.
func (n *thirdParty) deal(ctx context.Context, at zre.Endpoint, outbox <-chan [][]byte) {
	cfg := link.Config{Socket: link.Dealer, Identity: zre.AppendIdentity(nil, hostID(n.host)), Network: n.network}
	cfg.Limits.Handshake = thirdPartyHandshake
	for ; ctx.Err() == nil; clock.Sleep(ctx, thirdPartyReconnect) {
		conn, err := link.Dial(ctx, []zre.Endpoint{at}, cfg)
		if err != nil {
			continue
		}
		connected, disconnect := context.WithCancel(ctx)
		conn.Start(connHandler{closed: disconnect})
		for connected.Err() == nil {
			select {
			case frames := <-outbox:
				conn.Queue(frames[0], frames[1:])
				conn.Flush()
			case <-connected.Done():
			}
		}
		conn.Close()
	}
}

// accept works like a ROUTER socket with ZMQ_ROUTER_HANDOVER.
func (n *thirdParty) accept(conn *link.Conn) {
	id, err := zre.ParseIdentity(conn.PeerIdentity())
	if err != nil {
		conn.Close()
		return
	}
	var previous *link.Conn
	n.locked(func() {
		previous = n.inbox[id]
		n.inbox[id] = conn
	})
	if previous != nil {
		previous.Close()
	}
	stop := context.AfterFunc(n.ctx, conn.Close)
	n.work.Add(1)
	conn.Start(connHandler{
		receive: func(frames [][]byte) { n.read(id, conn, check.Must(zre.Parse(frames))) },
		closed: func() {
			stop()
			n.work.Done()
		},
	})
}

// read takes the time for a message, and handles it unless its connection has been taken over.
func (n *thirdParty) read(id zre.ID, conn *link.Conn, m zre.Msg) {
	var wait time.Duration
	n.note(func() {
		if n.inbox[id] == conn && len(m.Content) > 0 {
			wait = max(n.readTime, time.Until(n.pausedUntil))
		}
	})
	if wait > 0 {
		clock.Sleep(n.ctx, wait)
	}
	n.note(func() {
		if n.inbox[id] == conn {
			n.handle(int(id[0]), m)
		}
	})
}

func (n *thirdParty) handle(host int, m zre.Msg) {
	if m.Kind == zre.KindHello {
		n.hello(host, m.Hello)
	}
	p := n.peers[host]
	if p == nil || !p.isReady {
		return
	}
	p.received++
	if m.Seq != p.received {
		n.remove(host, fmt.Sprintf("message %d has the number %d", p.received, m.Seq))
		return
	}
	p.lastHeard = time.Now()
	switch m.Kind {
	case zre.KindPing:
		p.send(zre.Msg{Kind: zre.KindPingOK})
	case zre.KindWhisper:
		n.ledger.receive(n.member, hostID(host), "whisper", bytes.Join(m.Content, nil))
	case zre.KindShout:
		n.ledger.receive(n.member, hostID(host), "shout", bytes.Join(m.Content, nil))
	case zre.KindGoodbye:
		n.remove(host, "it has sent GOODBYE")
	}
}

func (n *thirdParty) hello(host int, hello *zre.Hello) {
	if p := n.peers[host]; p != nil && p.isReady {
		n.remove(host, "it has sent another HELLO")
	}
	if n.peers[host] == nil {
		n.greet(host, check.Must(zre.ParseEndpoint(hello.Endpoint)))
	}
	n.peers[host].isReady = true
}

// connHandler is a link.Handler made of functions. receive may be nil.
type connHandler struct {
	receive func(frames [][]byte)
	closed  func()
}

func (h connHandler) Receive(_ *link.Conn, b *link.Batch) {
	for i := 0; i < b.Len() && h.receive != nil; i++ {
		h.receive(b.Message(i))
	}
}

func (connHandler) Wrote(*link.Conn, int, int) {}

func (h connHandler) Closed(*link.Conn, error) { h.closed() }
