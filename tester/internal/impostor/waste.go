package impostor

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

// Wasted counts the connections of an impostor.
type Wasted struct {
	Accepted int `json:"accepted"` // accepted, and never read
	Dialled  int `json:"dialled"`  // dialed, and stopped within a message
}

// Waste acts as a misbehaving peer until ctx ends. It sends beacons, and accepts all connections
// without reading from them. It also dials every node, completes the handshake, and stalls in the
// middle of its first message.
func Waste(ctx context.Context, w Where) (Wasted, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	n := &waster{ctx: ctx, known: map[netip.AddrPort]bool{}}
	err := n.run(w)
	return n.count(), err
}

func (n *waster) run(w Where) error {
	l, err := net.Listen("tcp4", ":0")
	if err != nil {
		return err
	}
	r, err := w.radio(n.dialBeacon)
	if err != nil {
		_ = l.Close()
		return err
	}
	n.mu.Lock()
	n.id = r.id
	n.mu.Unlock()
	n.working.Go(func() { n.accept(l) })
	r.announce(n.ctx, uint16(l.Addr().(*net.TCPAddr).Port))
	_ = r.Close() // no more dials
	_ = l.Close()
	n.working.Wait()
	return nil
}

func (n *waster) count() Wasted {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.wasted
}

// waster is the state of Waste.
type waster struct {
	ctx     context.Context
	working sync.WaitGroup

	mu     sync.Mutex
	id     zre.ID                  // guarded by mu
	known  map[netip.AddrPort]bool // guarded by mu; addresses that were dialed
	wasted Wasted                  // guarded by mu
}

// holdOpen keeps a connection open until the end, and does not use it.
func (n *waster) holdOpen(c net.Conn, count *int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	*count++
	n.working.Go(func() {
		<-n.ctx.Done()
		_ = c.Close()
	})
}

func (n *waster) accept(l net.Listener) {
	for {
		c, err := l.Accept()
		if err != nil {
			return
		}
		n.holdOpen(c, &n.wasted.Accepted)
	}
}

// dialBeacon dials every node once.
func (n *waster) dialBeacon(b zre.Beacon, from netip.Addr) {
	at := netip.AddrPortFrom(from, b.Port)
	n.mu.Lock()
	defer n.mu.Unlock()
	if b.Port == 0 || n.known[at] || n.id.IsZero() {
		return
	}
	n.known[at] = true
	id := n.id
	n.working.Go(func() { n.dial(at, id) })
}

// dial begins a connection like a correct node.
func (n *waster) dial(at netip.AddrPort, id zre.ID) {
	ctx, cancel := context.WithTimeout(n.ctx, 5*time.Second)
	defer cancel()
	var d net.Dialer
	c, err := d.DialContext(ctx, "tcp4", at.String())
	if err != nil {
		return
	}
	if err := halfHello(c, id); err != nil {
		_ = c.Close()
		return
	}
	n.holdOpen(c, &n.wasted.Dialled)
}

// halfHello performs the handshake of a DEALER of ZMTP 3.0 with the NULL mechanism (RFC
// 23), and sends a part of a long frame.
func halfHello(c net.Conn, id zre.ID) error {
	if err := c.SetDeadline(time.Now().Add(5 * time.Second)); err != nil {
		return err
	}
	greeting := make([]byte, 64)
	copy(greeting, "\xff\x00\x00\x00\x00\x00\x00\x00\x01\x7f\x03\x00NULL")
	ready := []byte("\x05READY" + "\x0bSocket-Type\x00\x00\x00\x06DEALER" + "\x08Identity\x00\x00\x00\x11")
	ready = zre.AppendIdentity(ready, id)
	out := append(greeting, 0x04, byte(len(ready)))
	out = append(out, ready...)
	if _, err := c.Write(out); err != nil {
		return err
	}
	if _, err := io.CopyN(io.Discard, c, int64(len(greeting))); err != nil {
		return err
	}
	var head [2]byte // its READY: a short command frame
	if _, err := io.ReadFull(c, head[:]); err != nil {
		return err
	}
	if head[0] != 0x04 {
		return fmt.Errorf("impostor: expected READY, got a frame with flags %#x", head[0])
	}
	if _, err := io.CopyN(io.Discard, c, int64(head[1])); err != nil {
		return err
	}
	frame := binary.BigEndian.AppendUint64([]byte{0x02}, 1000) // a long frame of 1000 bytes
	frame = append(frame, 0xaa, 0xa1, byte(zre.KindHello), 2, 0, 1)
	_, err := c.Write(frame)
	return err
}
