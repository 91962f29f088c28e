package link

import (
	"bytes"
	"context"
	"encoding/hex"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestMain(m *testing.M) {
	long.Overlap()
	hosttest.Main(m)
}

// soon is how long a test waits for an expected event.
const soon = time.Minute

var (
	dealerID = append([]byte{1}, "dealer-identity.."[:16]...)
	routerID = append([]byte{1}, "router-identity.."[:16]...)
	dealer   = Config{Socket: Dealer, Identity: dealerID}
	router   = Config{Socket: Router, Identity: routerID}
)

// recorder is a Handler that records everything.
type recorder struct {
	got    chan [][]byte
	wrote  chan [2]int
	closed chan error
}

func newTape() *recorder {
	return &recorder{
		got:    make(chan [][]byte, 1<<17),
		wrote:  make(chan [2]int, 1<<17),
		closed: make(chan error, 2),
	}
}

func (r *recorder) Receive(_ *Conn, b *Batch) {
	b.Keep()
	for i := range b.Len() {
		r.got <- b.Message(i)
	}
}

func (r *recorder) Wrote(_ *Conn, msgs, bytes int) { r.wrote <- [2]int{msgs, bytes} }
func (r *recorder) Closed(_ *Conn, err error)      { r.closed <- err }

// next returns the next value from a channel.
func next[T any](t *testing.T, c <-chan T, what string) T {
	t.Helper()
	timer := time.NewTimer(soon)
	defer timer.Stop()
	select {
	case v := <-c:
		return v
	case <-timer.C:
		t.Fatalf("no %s within %v", what, soon)
		panic("unreachable")
	}
}

func (r *recorder) message(t *testing.T) [][]byte { t.Helper(); return next(t, r.got, "message") }
func (r *recorder) end(t *testing.T) error        { t.Helper(); return next(t, r.closed, "end") }

// written waits until n messages have been reported as written, and returns
// the bytes reported with them.
func (r *recorder) written(t *testing.T, n int) (bytes int) {
	t.Helper()
	for msgs := 0; msgs < n; {
		w := next(t, r.wrote, "progress")
		msgs += w[0]
		bytes += w[1]
	}
	return bytes
}

// tcp returns the two ends of a connection over loopback.
func tcp(t testing.TB) (client, server net.Conn) {
	t.Helper()
	nl, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer nl.Close()
	client, err = net.Dial("tcp", nl.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	server, err = nl.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close(); server.Close() })
	return client, server
}

func pipe(t testing.TB) (client, server net.Conn) {
	client, server = net.Pipe()
	t.Cleanup(func() { client.Close(); server.Close() })
	return client, server
}

// shake opens both ends of a connection.
func shake(t testing.TB, client, server net.Conn, dialled, accepted Config) (d, a *Conn) {
	t.Helper()
	opened := make(chan error, 1)
	go func() {
		var err error
		a, err = Open(server, true, accepted)
		opened <- err
	}()
	d, err := Open(client, false, dialled)
	if err != nil {
		t.Fatal("dialling end:", err)
	}
	if err := <-opened; err != nil {
		t.Fatal("accepting end:", err)
	}
	return d, a
}

// ends holds two connected Conns. Both are started, and closed at the end of the test.
type ends struct {
	d, a         *Conn
	dTape, aTape *recorder
}

func connect(t *testing.T, transport func(testing.TB) (net.Conn, net.Conn), dialled, accepted Config) ends {
	t.Helper()
	client, server := transport(t)
	e := ends{dTape: newTape(), aTape: newTape()}
	e.d, e.a = shake(t, client, server, dialled, accepted)
	e.d.Start(e.dTape)
	e.a.Start(e.aTape)
	t.Cleanup(func() {
		e.d.Close()
		e.a.Close()
	})
	return e
}

// overBoth runs a test over TCP and over a connection in memory. The latter has no buffer, no
// half-close and no file descriptor.
func overBoth(t *testing.T, test func(t *testing.T, transport func(testing.TB) (net.Conn, net.Conn))) {
	t.Run("tcp", func(t *testing.T) { test(t, tcp) })
	t.Run("pipe", func(t *testing.T) { test(t, pipe) })
}

// unhex reads hex digits, ignoring spaces.
func unhex(t testing.TB, s string) []byte {
	t.Helper()
	b, err := hex.DecodeString(strings.ReplaceAll(s, " ", ""))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// greetingBytes returns the greeting of another program.
func greetingBytes(mechanism string, minor byte) []byte {
	b := make([]byte, 64)
	b[0], b[9], b[10], b[11] = 0xff, 0x7f, 3, minor
	copy(b[12:], mechanism)
	return b
}

const (
	dealerReady = "043a 05 5245414459 0b 536f636b65742d54797065 00000006 4445414c4552" +
		"08 4964656e74697479 00000011 01000102030405060708090a0b0c0d0e0f"
	routerReady = "0429 05 5245414459 0b 536f636b65742d54797065 00000006 524f55544552" +
		"08 4964656e74697479 00000000"
)

// openForRawPeer opens server for a peer without a Conn: once the peer has greeted as a DEALER, the
// test itself reads and writes the bytes of client.
func openForRawPeer(t *testing.T, cfg Config) (client net.Conn, c *Conn, r *recorder) {
	t.Helper()
	client, server := tcp(t)
	hello := append(greetingBytes("NULL", 1), unhex(t, dealerReady)...)
	if _, err := client.Write(hello); err != nil {
		t.Fatal(err)
	}
	c, err := Open(server, true, cfg)
	if err != nil {
		t.Fatal(err)
	}
	deadline(t, client)
	discard(t, client, 64+2+len(appendMetadata([]byte("\x05READY"), &cfg)))
	r = newTape()
	c.Start(r)
	t.Cleanup(c.Close)
	return client, c, r
}

func deadline(t testing.TB, nc net.Conn) {
	t.Helper()
	if err := nc.SetDeadline(time.Now().Add(soon)); err != nil {
		t.Fatal(err)
	}
}

func discard(t testing.TB, r io.Reader, n int) {
	t.Helper()
	if _, err := io.CopyN(io.Discard, r, int64(n)); err != nil {
		t.Fatal(err)
	}
}

func write(t testing.TB, w io.Writer, b []byte) {
	t.Helper()
	if _, err := w.Write(b); err != nil {
		t.Fatal(err)
	}
}

// expect reads len(want) bytes and compares them with want.
func expect(t testing.TB, r io.Reader, want []byte) {
	t.Helper()
	got := make([]byte, len(want))
	if _, err := io.ReadFull(r, got); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(got, want) {
		t.Fatalf("read % x\nwant % x", got, want)
	}
}

// frames makes a message from strings.
func frames(texts ...string) [][]byte {
	msg := make([][]byte, len(texts))
	for i, s := range texts {
		msg[i] = []byte(s)
	}
	return msg
}

// encode returns the wire form of a message.
func encode(msg [][]byte) []byte {
	var b []byte
	for i, f := range msg {
		b = appendHeader(b, moreIf(i < len(msg)-1), len(f))
		b = append(b, f...)
	}
	return b
}

func sameMessage(t *testing.T, got [][]byte, want ...string) {
	t.Helper()
	if len(got) != len(want) {
		t.Fatalf("%d frames, want %d", len(got), len(want))
	}
	for i := range want {
		if string(got[i]) != want[i] {
			t.Fatalf("frame %d is %.80q, want %.80q", i, got[i], want[i])
		}
	}
}

// within returns a context for one step of a test.
func within(t testing.TB) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), soon)
	t.Cleanup(cancel)
	return ctx
}

// queueFrames locks queue.mu and calls QueueLocked.
func (c *Conn) queueFrames(head []byte, content [][]byte, share bool) {
	c.queue.mu.Lock()
	defer c.queue.mu.Unlock()
	c.QueueLocked(head, content, share)
}

func (c *Conn) queueShared(head []byte, content [][]byte) { c.queueFrames(head, content, true) }
