//go:build interop

package interop

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// keys is a key pair in a form that third-party programs accept.
type keys struct {
	*curve.Cert
	public, secret string // Z85
}

func newKeys(t *testing.T) keys {
	t.Helper()
	cert, err := curve.Generate()
	if err != nil {
		t.Fatal(err)
	}
	text, err := cert.AppendSecret(nil)
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(text), `secret-key = "`)
	return keys{cert, cert.PublicKey().String(), rest[:40]}
}

// as returns the socket options of a libzmq client with these keys.
func (k keys) as(server string, more ...any) map[string]any {
	options := map[string]any{
		"CURVE_PUBLICKEY": k.public, "CURVE_SECRETKEY": k.secret, "CURVE_SERVERKEY": server,
		"RECONNECT_IVL": 20, // retry quickly, to show soon whether the client retries at all
	}
	for i := 0; i < len(more); i += 2 {
		options[more[i].(string)] = more[i+1]
	}
	return options
}

// conn is one of our connections, without a node.
type conn struct {
	*link.Conn
	got    chan [][]byte
	closed chan error
}

func startConn(c *link.Conn) *conn {
	o := &conn{c, make(chan [][]byte, 64), make(chan error, 1)}
	c.Start(o)
	return o
}

func (o *conn) Receive(_ *link.Conn, b *link.Batch) {
	b.Keep()
	for i := range b.Len() {
		o.got <- b.Message(i)
	}
}

func (o *conn) Wrote(*link.Conn, int, int)     {}
func (o *conn) Closed(_ *link.Conn, err error) { o.closed <- err }

func (o *conn) send(frames ...[]byte) {
	o.Queue(frames[0], frames[1:])
	o.Flush()
}

// receive returns the next value from a channel.
func receive[T any](t *testing.T, ctx context.Context, from <-chan T, what string) T {
	t.Helper()
	select {
	case v := <-from:
		return v
	case <-ctx.Done():
		t.Fatalf("no %s: %v", what, ctx.Err())
		panic("unreachable")
	}
}

func (o *conn) expect(t *testing.T, ctx context.Context, want ...[]byte) {
	t.Helper()
	if got := receive(t, ctx, o.got, "message"); !slices.EqualFunc(got, want, slices.Equal) {
		t.Fatalf("arrived as %d frames %.60x", len(got), got)
	}
}

// gate listens with CURVE at an address that the third-party programs can reach.
func gate(t *testing.T, c *link.Curve) (*link.Listener, <-chan *conn) {
	t.Helper()
	accepted := make(chan *conn, 16)
	l, err := link.Listen(within(t, stepTimeout), here.addr()+":0", link.Config{
		Socket: link.Router, Identity: []byte("\x01our own inbox...."), Curve: c,
	}, func(c *link.Conn) { accepted <- startConn(c) })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := l.Close(); err != nil {
			t.Error(err)
		}
	})
	return l, accepted
}

// libzmq starts the program that has libzmq sockets.
func libzmq(t *testing.T) *fake {
	t.Helper()
	needHosts(t)
	return &fake{program: startProgram(t, there, "libzmq", "/usr/bin/python3", "peer.py"), id: plainID}
}

// talk exchanges messages of all forms between their socket and ours. prefix is the frame that
// their socket needs in front.
func talk(t *testing.T, ctx context.Context, f *fake, socket string, prefix []any, o *conn) {
	t.Helper()
	for _, frames := range [][][]byte{
		{[]byte("hello")}, {{}}, {[]byte("a"), {}, []byte("b")}, {pattern(222), pattern(223), pattern(65_536)}, {pattern(10 << 20)},
	} {
		theirs := slices.Clone(prefix)
		for _, frame := range frames {
			theirs = append(theirs, frame)
		}
		if len(frames) == 1 && len(frames[0]) > 1<<20 {
			theirs = append(slices.Clone(prefix), len(frames[0]))
		}
		f.do("send", "socket", socket, "frames", theirs)
		o.expect(t, ctx, frames...)
		o.send(frames...)
		m := f.await(ctx, "message", func(e *programEvent) bool { return e.Socket == socket })
		if !slices.EqualFunc(m.Frames, frames, content.is) {
			t.Errorf("arrived at libzmq as %d frames %.60v", len(m.Frames), m.Frames)
		}
	}
}

func TestCurveDealerOfLibzmqConnectsToUs(t *testing.T) {
	f, server, client := libzmq(t), newKeys(t), newKeys(t)
	ctx := within(t, stepTimeout)
	l, accepted := gate(t, &link.Curve{Cert: server.Cert})
	f.connect("tcp://"+l.Addr().String(), "options", client.as(server.public))
	f.await(ctx, "ready")
	o := receive(t, ctx, accepted, "connection")
	if o.PeerKey() != client.PublicKey() || string(o.PeerIdentity()) != string(identity(f.id)) {
		t.Errorf("key %v, identity %x", o.PeerKey(), o.PeerIdentity())
	}
	talk(t, ctx, f, f.dealer, nil, o)
}

func TestWeConnectToACurveRouterOfLibzmq(t *testing.T) {
	f, server, client := libzmq(t), newKeys(t), newKeys(t)
	ctx := within(t, stepTimeout)
	f.do("router", "socket", "inbox", "endpoint", "tcp://"+there.addr()+":*",
		"options", map[string]any{"CURVE_SERVER": 1, "CURVE_SECRETKEY": server.secret})
	ep, err := zre.ParseEndpoint(f.await(ctx, "bound").Endpoint)
	if err != nil {
		t.Fatal(err)
	}
	cfg := link.Config{
		Socket: link.Dealer, Identity: identity(f.id),
		Curve: &link.Curve{Cert: client.Cert}, PeerKey: server.PublicKey(),
	}
	dial := func() *conn {
		t.Helper()
		c, err := link.Dial(ctx, []zre.Endpoint{ep}, cfg)
		if err != nil {
			t.Fatal(err)
		}
		return startConn(c)
	}
	o := dial()
	defer o.Close()
	o.send([]byte("first")) // libzmq learns the identity from the first message
	f.await(ctx, "message")
	talk(t, ctx, f, "inbox", []any{identity(f.id)}, o)

	// A second connection with the same identity replaces the first one. libzmq leaves the
	// first connection open but ignores it.
	p := dial()
	defer p.Close()
	p.send([]byte("second"))
	f.await(ctx, "message")
	f.do("send", "socket", "inbox", "frames", []any{identity(f.id), []byte("to the second")})
	p.expect(t, ctx, []byte("to the second"))

	// A connection fails if the server has another key, or if the client doesn't use CURVE.
	cfg.PeerKey = client.PublicKey()
	if c, err := link.Dial(ctx, []zre.Endpoint{ep}, cfg); err == nil {
		c.Close()
		t.Error("connected to a server with another key")
	}
	cfg.Curve = nil
	if c, err := link.Dial(ctx, []zre.Endpoint{ep}, cfg); err == nil {
		c.Close()
		t.Error("connected without CURVE")
	}
}

func TestWrongKeysOfLibzmqAreRefused(t *testing.T) {
	f, server, client, other := libzmq(t), newKeys(t), newKeys(t), newKeys(t)
	ctx := within(t, stepTimeout)
	l, accepted := gate(t, &link.Curve{Cert: server.Cert, Authorize: func(c link.Candidate) error {
		if c.Key != client.PublicKey() {
			return errors.New("not on the list")
		}
		return nil
	}})
	endpoint := "tcp://" + l.Addr().String()
	// The server closes the connection of a client that has the wrong server key, without an
	// answer. The client retries.
	f.connect(endpoint, "options", client.as(other.public))
	for range 3 {
		f.await(ctx, "disconnected")
	}
	f.do("close", "socket", f.dealer)
	f.await(ctx, "closed")
	if s := l.Stats(); s.BadKey < 3 || s.Unauthorized != 0 {
		t.Errorf("%+v", s)
	}
	// A client that is not on the list gets an ERROR and doesn't retry.
	f.connect(endpoint, "options", other.as(server.public))
	f.await(ctx, "refused", func(e *programEvent) bool { return e.Socket == f.dealer })
	f.refuteFor(300*time.Millisecond, "refused", "ready")
	if s := l.Stats(); s.Unauthorized != 1 || s.Accepted != 0 {
		t.Errorf("%+v", s)
	}
	// A client without CURVE can't connect.
	f.connect(endpoint)
	f.await(ctx, "broken", func(e *programEvent) bool { return e.Socket == f.dealer })
	f.connect(endpoint, "options", client.as(server.public))
	receive(t, ctx, accepted, "connection")
}

func TestCurvePingsOfLibzmqAreAnswered(t *testing.T) {
	f, server, client := libzmq(t), newKeys(t), newKeys(t)
	ctx := within(t, stepTimeout)
	l, accepted := gate(t, &link.Curve{Cert: server.Cert})
	var options []any
	for name, value := range heartbeats {
		options = append(options, name, value)
	}
	f.connect("tcp://"+l.Addr().String(), "options", client.as(server.public, options...))
	o := receive(t, ctx, accepted, "connection")
	f.refuteFor(2*time.Second, "disconnected")
	f.do("send", "socket", f.dealer, "frames", []any{[]byte("on the same connection")})
	o.expect(t, ctx, []byte("on the same connection"))
}

func TestCertificatesAreExchangedWithCZMQ(t *testing.T) {
	needHosts(t)
	zcert := compile(t, "czmq/zcert.c", "-lczmq")
	dir := t.TempDir()
	ask := func(command, path string) []string {
		t.Helper()
		out := output(t, zcert, command, path)
		return strings.Split(strings.TrimSuffix(out, "\n"), "\n")
	}
	// We read a certificate of CZMQ.
	path := filepath.Join(dir, "theirs")
	theirs := ask("make", path)
	c, err := curve.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	if !c.HasSecret() || c.PublicKey().String() != theirs[0] || c.Metadata("name") != theirs[2] {
		t.Errorf("%v, name %q; CZMQ has %q", c, c.Metadata("name"), theirs)
	}
	if err := os.Remove(path + "_secret"); err != nil {
		t.Fatal(err)
	}
	if c, err = curve.Load(path); err != nil || c.HasSecret() || c.PublicKey().String() != theirs[0] {
		t.Errorf("the public half: %v, %v", c, err)
	}
	// CZMQ reads a certificate of ours.
	ours := newKeys(t)
	named, err := ours.WithMetadata("name", `made "here", # 1`)
	if err != nil {
		t.Fatal(err)
	}
	path = filepath.Join(dir, "ours")
	if err := named.Save(path); err != nil {
		t.Fatal(err)
	}
	if got, want := ask("read", path), []string{ours.public, ours.secret, `made "here", # 1`}; !slices.Equal(got, want) {
		t.Errorf("CZMQ reads %q, want %q", got, want)
	}
	if err := os.Remove(path + "_secret"); err != nil {
		t.Fatal(err)
	}
	if got := ask("read", path); got[0] != ours.public || got[1] == ours.secret {
		t.Errorf("CZMQ reads the public half as %q", got)
	}
}
