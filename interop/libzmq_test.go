//go:build interop

package interop

import (
	"context"
	"encoding/binary"
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

// The messages of RFC 36 that a fake peer needs. They don't come from this project's codec, so
// that its mistakes can't cancel out.
const (
	helloID  = 1
	whisper  = 2
	shout    = 3
	join     = 4
	leave    = 5
	ping     = 6
	pingOK   = 7
	elect    = 8
	leader   = 9
	goodbye  = 10
	headSize = 6 // signature, message id, version, sequence
)

// fake is a simulated ZRE peer: a libzmq ROUTER as its inbox and a libzmq DEALER as its
// mailbox. Tests choose the bytes that it sends.
type fake struct {
	*program
	id       zyre.ID
	endpoint string // of the inbox
	dealers  int
	dealer   string // the mailbox in use
	seq      uint16 // of the last message sent
}

// plainID is not a random UUID, as other implementations may have such IDs.
var plainID = zyre.ID{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15}

// startFake starts a fake peer with an inbox.
func startFake(t *testing.T, id zyre.ID) *fake {
	t.Helper()
	needHosts(t)
	f := &fake{program: startProgram(t, there, "libzmq", "/usr/bin/python3", "peer.py"), id: id}
	f.do("router", "socket", "inbox", "endpoint", "tcp://"+there.addr()+":*")
	f.endpoint = f.await(within(t, stepTimeout), "bound").Endpoint
	return f
}

// identity returns the ZMTP identity of a node's mailboxes: 01 and its ID.
func identity(id zyre.ID) []byte { return append([]byte{1}, id[:]...) }

// connect opens a new mailbox to endpoint and restarts the sequence.
func (f *fake) connect(endpoint string, opts ...any) {
	f.t.Helper()
	f.dealers++
	f.dealer = fmt.Sprintf("mailbox %d", f.dealers)
	f.seq = 0
	f.do("dealer", append([]any{
		"socket", f.dealer, "identity", identity(f.id), "endpoint", endpoint,
	}, opts...)...)
}

// send sends a message with the next sequence number. A frame is its bytes, or the size of a
// pattern.
func (f *fake) send(id byte, body []byte, frames ...any) {
	f.t.Helper()
	f.seq++
	f.sendAs(f.seq, id, body, frames...)
}

// sendAs sends a message with any sequence number.
func (f *fake) sendAs(seq uint16, id byte, body []byte, frames ...any) {
	f.t.Helper()
	head := binary.BigEndian.AppendUint16([]byte{0xaa, 0xa1, id, 2}, seq)
	f.do("send", "socket", f.dealer, "frames", append([]any{append(head, body...)}, frames...))
}

// hello returns the body of a HELLO without headers.
func (f *fake) hello(status byte, groups ...string) []byte {
	b := shortString(f.endpoint)
	b = binary.BigEndian.AppendUint32(b, uint32(len(groups)))
	for _, g := range groups {
		b = append(binary.BigEndian.AppendUint32(b, uint32(len(g))), g...)
	}
	b = append(append(b, status), shortString("fake")...)
	return append(b, 0, 0, 0, 0)
}

// shortString encodes a string as RFC 36 does in most places: a byte for the length, then the
// string.
func shortString(s string) []byte { return append([]byte{byte(len(s))}, s...) }

// change returns the body of JOIN and LEAVE.
func change(group string, status byte) []byte { return append(shortString(group), status) }

// head is the first frame of a message that the inbox received.
type head struct {
	id   byte
	seq  uint16
	body []byte
	rest []content
}

// next returns the next message of that kind from the inbox.
func (f *fake) next(ctx context.Context, id byte) head {
	f.t.Helper()
	m := f.await(ctx, "message", func(e *programEvent) bool {
		return e.Socket == "inbox" && len(e.Frames[0].Content) >= headSize && e.Frames[0].Content[2] == id
	})
	b := m.Frames[0].Content
	if b[0] != 0xaa || b[1] != 0xa1 || b[3] != 2 {
		f.t.Errorf("not a ZRE 2 message: %x", b)
	}
	return head{id: id, seq: binary.BigEndian.Uint16(b[4:]), body: b[headSize:], rest: m.Frames[1:]}
}

// meet starts a node of ours and a fake peer, and waits until they have connected. It reads the node's HELLO.
func meet(t *testing.T, id zyre.ID, cfg zyre.Config) (*ours, *fake) {
	t.Helper()
	f, us := startFake(t, id), startOurs(t, cfg)
	ctx := within(t, stepTimeout)
	f.connect(us.Endpoints()[0])
	f.send(helloID, f.hello(0))
	us.await(ctx, zyre.Enter, id)
	if h := f.next(ctx, helloID); h.seq != 1 {
		t.Errorf("our HELLO has sequence %d", h.seq)
	}
	return us, f
}

func TestAHandcraftedHelloIsAnswered(t *testing.T) {
	f := startFake(t, plainID)
	us := startOurs(t, zyre.Config{Name: "node-b", Groups: []string{"G1", "G2"}})
	ctx := within(t, stepTimeout)
	f.connect(us.Endpoints()[0])
	f.send(helloID, f.hello(2, "GLOBAL", "CHAT"))
	began := time.Now()

	m := f.await(ctx, "message")
	t.Logf("answered after %v", time.Since(began).Round(time.Millisecond))
	if string(m.Identity) != string(identity(us.ID())) {
		t.Errorf("our mailbox has identity %x, our ID is %v", m.Identity, us.ID())
	}
	want := append([]byte{0xaa, 0xa1, helloID, 2, 0, 1}, shortString(us.Endpoints()[0])...)
	want = append(want, "\x00\x00\x00\x02\x00\x00\x00\x02G1\x00\x00\x00\x02G2\x02\x06node-b"...)
	if b := m.Frames[0].Content; len(m.Frames) != 1 || len(b) < len(want) || string(b[:len(want)]) != string(want) {
		t.Errorf("our HELLO is %d frames, the first\n%q, not\n%q…", len(m.Frames), b, want)
	}
	ev, _ := us.await(ctx, zyre.Enter, f.id)
	if ev.Name != "fake" || ev.Endpoint != f.endpoint {
		t.Errorf("ENTER of %q at %s, not of %q at %s", ev.Name, ev.Endpoint, "fake", f.endpoint)
	}
	us.await(ctx, zyre.Join, f.id, inGroup("GLOBAL"))
	us.await(ctx, zyre.Join, f.id, inGroup("CHAT"))
}

func TestABeaconIsAnsweredWithHello(t *testing.T) {
	f := startFake(t, plainID)
	us := startOurs(t, zyre.Config{})
	ctx := within(t, stepTimeout)
	port, err := strconv.ParseUint(portOf(t, f.endpoint), 10, 16)
	if err != nil {
		t.Fatal(err)
	}
	datagram := append([]byte("ZRE\x01"), f.id[:]...)
	datagram = binary.BigEndian.AppendUint16(datagram, uint16(port))
	f.do("beacon", "datagram", datagram, "host", "10.99.0.255", "port", 5670)
	if h := f.next(ctx, helloID); h.seq != 1 {
		t.Errorf("our HELLO has sequence %d", h.seq)
	}
	us.refute(zyre.Enter, f.id) // the peer hasn't sent HELLO
	f.connect(us.Endpoints()[0])
	f.send(helloID, f.hello(0))
	us.await(ctx, zyre.Enter, f.id)

	f.do("beacon", "datagram", append(datagram[:20:20], 0, 0), "host", "10.99.0.255", "port", 5670)
	if ev, _ := us.await(ctx, zyre.Exit, f.id); ev.Reason != zyre.ReasonGoodbye {
		t.Errorf("EXIT after a leaving beacon has reason %q", ev.Reason)
	}
}

func TestOnlyIdentitiesOf17BytesAreAccepted(t *testing.T) {
	f := startFake(t, plainID)
	us := startOurs(t, zyre.Config{})
	ctx := within(t, stepTimeout)
	full := identity(f.id)
	for i, id := range [][]byte{{}, full[:16], append(append([]byte{}, full...), 0x10)} {
		f.dealer = fmt.Sprintf("wrong %d", i)
		f.do("dealer", "socket", f.dealer, "identity", id, "endpoint", us.Endpoints()[0])
		f.sendAs(1, helloID, f.hello(0))
		f.await(ctx, "disconnected", func(e *programEvent) bool { return e.Socket == f.dealer })
	}
	f.connect(us.Endpoints()[0])
	f.send(helloID, f.hello(0))
	us.await(ctx, zyre.Enter, f.id)
	f.next(ctx, helloID)
	f.next(ctx, ping)
	if n := f.events.count(func(e *programEvent) bool { return e.Event == "message" }); n > 0 {
		t.Errorf("%d more messages reached the inbox\n%v", n, f.events)
	}
}
