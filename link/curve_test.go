package link

import (
	"bytes"
	"errors"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// newCert generates a key pair.
func newCert(t testing.TB) *curve.Cert {
	t.Helper()
	c, err := curve.Generate()
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// curveConfigs returns the configurations of two ends that know each other's keys.
func curveConfigs(t testing.TB) (d, r Config) {
	t.Helper()
	d, r = dealer, router
	d.Curve, r.Curve = &Curve{Cert: newCert(t)}, &Curve{Cert: newCert(t)}
	d.PeerKey = r.Curve.Cert.PublicKey()
	return d, r
}

// shakeHands opens both ends and returns the result of each. It closes both.
func shakeHands(t *testing.T, transport func(testing.TB) (net.Conn, net.Conn), dialled, accepted Config) (atClient, atServer error) {
	t.Helper()
	client, server := transport(t)
	ended := make(chan error, 1)
	go func() {
		c, err := Open(server, true, accepted)
		if err == nil {
			defer c.Close()
		}
		ended <- err
	}()
	c, atClient := Open(client, false, dialled)
	if atClient == nil {
		defer c.Close()
	}
	return atClient, next(t, ended, "end of the handshake")
}

func TestCurveCarriesMessagesOfAnySize(t *testing.T) { overCiphers(t, carriesMessagesOfAnySize) }

func carriesMessagesOfAnySize(t *testing.T, d, r Config) {
	overBoth(t, func(t *testing.T, transport func(testing.TB) (net.Conn, net.Conn)) {
		e := connect(t, transport, d, r)
		if e.d.PeerKey() != r.Curve.Cert.PublicKey() || e.a.PeerKey() != d.Curve.Cert.PublicKey() {
			t.Error("the ends do not know each other's keys")
		}
		if string(e.a.PeerIdentity()) != string(dealerID) || e.d.PeerSocket() != Router {
			t.Errorf("metadata is lost: %q, %s", e.a.PeerIdentity(), e.d.PeerSocket())
		}
		large := bytes.Repeat([]byte("0123456789"), 100_000)
		sizes := []int{0, 1, 222, 223, 255, 256, 5000, 16 << 10, 65_000, 65_503, 65_504, 1_000_000}
		want := 0
		for _, n := range sizes {
			e.d.Queue([]byte("copied"), [][]byte{large[:n], nil, large[:n]})
			e.d.queueShared([]byte("shared"), [][]byte{large[:n], large[:1]})
			want += 2*len("copied") + 3*n + 1
		}
		e.d.Flush()
		for _, n := range sizes {
			body := string(large[:n])
			sameMessage(t, e.aTape.message(t), "copied", body, "", body)
			sameMessage(t, e.aTape.message(t), "shared", body, string(large[:1]))
		}
		if got := e.dTape.written(t, 2*len(sizes)); got != want {
			t.Errorf("%d bytes reported as written, want %d", got, want)
		}
		if msgs, bytes := e.d.Queued(); msgs != 0 || bytes != 0 {
			t.Errorf("%d messages, %d bytes are still queued", msgs, bytes)
		}
		if !bytes.Equal(large, bytes.Repeat([]byte("0123456789"), 100_000)) {
			t.Error("a shared body was changed")
		}
		e.a.Queue([]byte("and back"), nil)
		e.a.Flush()
		sameMessage(t, e.dTape.message(t), "and back")
	})
}

// A burst is encrypted in several pieces. It arrives complete and in order.
func TestCurveBurst(t *testing.T) { overCiphers(t, carriesABurst) }

func carriesABurst(t *testing.T, d, r Config) {
	e := connect(t, tcp, d, r)
	count := long.Pick(10_000, 50_000)
	for i := range count {
		e.d.Queue([]byte{byte(i), byte(i >> 8)}, [][]byte{nil})
	}
	e.d.Flush()
	for i := range count {
		sameMessage(t, e.aTape.message(t), string([]byte{byte(i), byte(i >> 8)}), "")
	}
	if got := e.dTape.written(t, count); got != 2*count {
		t.Errorf("%d bytes reported as written, want %d", got, 2*count)
	}
}

// wiretap records what a connection writes.
type wiretap struct {
	net.Conn
	wrote bytes.Buffer
}

func (w *wiretap) Write(b []byte) (int, error) { w.wrote.Write(b); return w.Conn.Write(b) }

func TestCurveLeaksNoPlaintext(t *testing.T) { overCiphers(t, showsNothingOnTheWire) }

func showsNothingOnTheWire(t *testing.T, d, r Config) {
	d.Curve.Properties = func(curve.Key, bool) []Property { return []Property{{"X-Name", "a name"}} }
	client, server := pipe(t)
	tapped := &wiretap{Conn: client}
	c, a := shake(t, tapped, server, d, r)
	tape := newTape()
	c.Start(newTape())
	a.Start(tape)
	c.Queue([]byte("a head"), frames("some content"))
	c.Flush()
	sameMessage(t, tape.message(t), "a head", "some content")
	c.Close()
	a.Close()
	tape.end(t)
	sent := tapped.wrote.Bytes()
	for _, clear := range []string{string(dealerID), "a head", "some content", "a name", "DEALER", "RECORDS"} {
		if bytes.Contains(sent, []byte(clear)) {
			t.Errorf("%q is on the wire", clear)
		}
	}
	if key := d.Curve.Cert.PublicKey(); bytes.Contains(sent, key[:]) {
		t.Error("the client's key is on the wire: who connects can be seen")
	}
	if c.boxes == nil {
		return
	}
	// The stream ends with two MESSAGE commands. Their frames have neither the MORE nor the
	// COMMAND flag.
	end := sent[len(sent)-(2+33+6)-(2+33+12):]
	if end[0] != 0 || end[2+33+6] != 0 {
		t.Errorf("flags %#x and %#x", end[0], end[2+33+6])
	}
}

func TestCurveRefusals(t *testing.T) {
	stranger := newCert(t)
	limits := Limits{Handshake: soon}
	for name, tt := range map[string]struct {
		change           func(d, r *Config)
		atClient, server error
	}{
		"wrong key of the server": {func(d, r *Config) { d.PeerKey = stranger.PublicKey() }, io.ErrUnexpectedEOF, ErrSecurity},
		"no key of the server":    {func(d, r *Config) { d.PeerKey = curve.Key{} }, ErrConfig, io.ErrUnexpectedEOF},
		"wrong socket type":       {func(d, r *Config) { d.Socket = Pub }, io.ErrUnexpectedEOF, ErrSocketType},
		"wrong identity": {func(d, r *Config) {
			r.CheckIdentity = func([]byte) error { return errors.New("not one of ours") }
		}, io.ErrUnexpectedEOF, ErrIdentity},
		"client does not like the server": {func(d, r *Config) {
			d.Curve.Authorize = func(c Candidate) error { return errors.New("no " + string(c.Socket)) }
		}, ErrUnauthorized, nil},
	} {
		t.Run(name, func(t *testing.T) {
			overBoth(t, func(t *testing.T, transport func(testing.TB) (net.Conn, net.Conn)) {
				d, r := curveConfigs(t)
				d.Limits, r.Limits = limits, limits
				tt.change(&d, &r)
				atClient, atServer := shakeHands(t, transport, d, r)
				if !errors.Is(atClient, tt.atClient) && !errors.Is(atClient, io.ErrClosedPipe) {
					t.Errorf("client: %v, want %v", atClient, tt.atClient)
				}
				if !errors.Is(atServer, tt.server) && !errors.Is(atServer, io.ErrClosedPipe) {
					t.Errorf("server: %v, want %v", atServer, tt.server)
				}
				if atClient == nil || (tt.server != nil && atServer == nil) {
					t.Error("connected")
				}
			})
		})
	}
}

func TestCurveAndNullNeverConnect(t *testing.T) {
	d, r := curveConfigs(t)
	for _, pair := range [][2]Config{{dealer, r}, {d, router}} {
		// The end that first reads the other's greeting closes the connection.
		atClient, atServer := shakeHands(t, tcp, pair[0], pair[1])
		if atClient == nil || atServer == nil || !errors.Is(errors.Join(atClient, atServer), ErrMechanism) {
			t.Errorf("%v, %v", atClient, atServer)
		}
	}
}

func TestCurveCallsAuthorize(t *testing.T) {
	d, r := curveConfigs(t)
	d.Curve.Properties = func(peer curve.Key, server bool) []Property {
		if peer != r.Curve.Cert.PublicKey() || server {
			t.Errorf("properties for %v, server %v", peer, server)
		}
		return []Property{{"X-Proof", "of the client"}}
	}
	r.Curve.Properties = func(peer curve.Key, server bool) []Property {
		if peer != d.Curve.Cert.PublicKey() || !server {
			t.Errorf("properties for %v, server %v", peer, server)
		}
		return []Property{{"x-proof", "of the server"}}
	}
	check := func(want string, key curve.Key, id []byte, server bool) func(c Candidate) error {
		return func(c Candidate) error {
			proof, ok := c.Property("X-PROOF")
			if !ok || string(proof) != want || c.Key != key || !bytes.Equal(c.Identity, id) || c.Server != server || !c.Remote.IsValid() {
				t.Errorf("%+v with proof %q", c, proof)
			}
			if _, ok := c.Property("X-Other"); ok {
				t.Error("there is a property that was not sent")
			}
			return nil
		}
	}
	d.Curve.Authorize = check("of the server", r.Curve.Cert.PublicKey(), routerID, false)
	r.Curve.Authorize = check("of the client", d.Curve.Cert.PublicKey(), dealerID, true)
	if atClient, atServer := shakeHands(t, tcp, d, r); atClient != nil || atServer != nil {
		t.Errorf("%v, %v", atClient, atServer)
	}
	overBoth(t, func(t *testing.T, transport func(testing.TB) (net.Conn, net.Conn)) {
		r.Curve = &Curve{Cert: r.Curve.Cert, Authorize: func(Candidate) error { return errors.New("not on the list") }}
		atClient, atServer := shakeHands(t, transport, d, r)
		var refused *PeerError
		if !errors.As(atClient, &refused) || refused.Reason != "400" {
			t.Errorf("client: %v, want the reason 400 and no other", atClient)
		}
		if !errors.Is(atServer, ErrUnauthorized) || !strings.Contains(atServer.Error(), "not on the list") {
			t.Errorf("server: %v", atServer)
		}
	})
}

func TestListenerCountsCurveRefusals(t *testing.T) {
	d, r := curveConfigs(t)
	welcome := d.Curve.Cert.PublicKey()
	r.Curve.Authorize = func(c Candidate) error {
		if c.Key != welcome {
			return errors.New("unknown")
		}
		return nil
	}
	accepted := make(chan bool, 1)
	l, err := Listen(within(t), "127.0.0.1:0", r, func(c *Conn) {
		c.Close()
		accepted <- true
	})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	dial := func(cfg Config) error {
		nc, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		c, err := Open(nc, false, cfg)
		if err == nil {
			c.Close()
		}
		return err
	}
	if err := dial(d); err != nil {
		t.Error(err)
	}
	unknown, wrong := d, d
	unknown.Curve = &Curve{Cert: newCert(t)}
	wrong.PeerKey = welcome
	for _, cfg := range []Config{unknown, wrong, dealer} {
		if err := dial(cfg); err == nil {
			t.Error("let in")
		}
	}
	next(t, accepted, "accepted connection") // Close ends handshakes
	l.Close()
	s := l.Stats()
	// Both ends detect the different mechanisms, and the client may close the connection first.
	if s.Accepted != 1 || s.BadKey != 1 || s.Unauthorized != 1 || s.BadMechanism+s.HungUp != 1 || s.Refused() != 3 {
		t.Errorf("%+v", s)
	}
}

func TestCurveNeedsASecretKey(t *testing.T) {
	_, r := curveConfigs(t)
	for _, cert := range []*curve.Cert{nil, curve.FromPublic(r.Curve.Cert.PublicKey())} {
		cfg := Config{Socket: Router, Curve: &Curve{Cert: cert}}
		if _, err := Listen(within(t), "127.0.0.1:0", cfg, nil); !errors.Is(err, ErrConfig) {
			t.Errorf("%v: %v", cert, err)
		}
	}
}
