package link

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/netif"
	"github.com/zyremesh/go-zyre/zre"
)

// host is a Listener on loopback and the Conns that it accepted.
type host struct {
	*Listener
	conns chan *Conn
}

func listen(t *testing.T, limits Limits) host {
	t.Helper()
	h := host{conns: make(chan *Conn, 1000)}
	cfg := router
	cfg.Limits = limits
	var err error
	h.Listener, err = Listen(within(t), "127.0.0.1:0", cfg, func(c *Conn) { h.conns <- c })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		h.Close()
		for len(h.conns) > 0 {
			(<-h.conns).Close()
		}
	})
	return h
}

func (h host) endpoint() zre.Endpoint {
	return zre.Endpoint{Host: h.Addr().Addr().String(), Port: h.Addr().Port()}
}

// knock connects and sends nothing.
func (h host) knock(t testing.TB) net.Conn {
	t.Helper()
	nc, err := net.Dial("tcp", h.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { nc.Close() })
	deadline(t, nc)
	return nc
}

// visit dials h and returns both ends of the connection.
func (h host) visit(t *testing.T) (d, a *Conn) {
	t.Helper()
	d, err := Dial(within(t), []zre.Endpoint{h.endpoint()}, dealer)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(d.Close)
	return d, next(t, h.conns, "accepted connection")
}

// waitStats polls until ok accepts the counters.
func (h host) waitStats(t *testing.T, what string, ok func(ListenerStats) bool) {
	t.Helper()
	ctx := within(t)
	for !ok(h.Stats()) {
		select {
		case <-ctx.Done():
			t.Fatalf("%s: %+v", what, h.Stats())
		case <-time.After(time.Millisecond):
		}
	}
}

// hungUp discards what the other end sends and waits until it closes the connection.
func hungUp(t *testing.T, nc net.Conn) {
	t.Helper()
	_, err := io.Copy(io.Discard, nc)
	if timeout := net.Error(nil); errors.As(err, &timeout) && timeout.Timeout() {
		t.Error("the connection stays open")
	}
}

func TestSilentClientsDoNotHoldUpOthers(t *testing.T) {
	h := listen(t, Limits{})
	for range 20 {
		h.knock(t)
	}
	_, a := h.visit(t)
	a.Close()
}

func TestNewHandshakesEvictTheOldest(t *testing.T) {
	h := listen(t, Limits{HalfOpen: 4, Handshake: time.Hour})
	var silent []net.Conn
	for range 6 {
		silent = append(silent, h.knock(t))
	}
	hungUp(t, silent[0])
	hungUp(t, silent[1])
	h.waitStats(t, "two pushed out", func(s ListenerStats) bool { return s.PushedOut == 2 && s.HalfOpen == 4 })
	_, a := h.visit(t)
	a.Close()
}

func TestManyBadClients(t *testing.T) {
	const silent, malformed = 300, 600
	h := listen(t, Limits{})
	ctx := within(t)
	for range silent {
		h.knock(t)
	}
	kinds := []string{
		"GET / HTTP/1.1\r\n\r\n", string(greetingBytes("CURVE", 1)),
		string(greetingBytes("NULL", 0)) + ready(""),
		string(greetingBytes("NULL", 0)) + "\x06\x7f\xff\xff\xff\xff\xff\xff\xff",
	}
	var wg sync.WaitGroup
	for worker := range 4 {
		wg.Go(func() {
			for i := worker; i < malformed; i += 4 {
				nc, err := net.Dial("tcp", h.Addr().String())
				if err != nil {
					t.Error(err)
					return
				}
				nc.Write([]byte(kinds[i%len(kinds)])) // fails if the listener has closed the connection
				nc.Close()
			}
		})
	}
	for served := 0; served < 10; {
		// Good and bad clients share the CPU, so an attempt may fail.
		d, err := Dial(ctx, []zre.Endpoint{h.endpoint()}, dealer)
		if err != nil {
			t.Log(err)
			if ctx.Err() != nil {
				t.Fatal("no good client is served")
			}
			continue
		}
		r := newTape()
		d.Start(r)
		select {
		case a := <-h.conns:
			a.Close()
			served++
		case <-r.closed: // dropped while the other end finished its handshake
		case <-ctx.Done():
			t.Fatal("a good client is neither served nor sent away")
		}
		d.Close()
	}
	wg.Wait()
	if s := h.Stats(); s.HalfOpen > DefaultHalfOpenPerAddr+1 {
		t.Errorf("%d half-open connections from one address", s.HalfOpen)
	}
}

func TestRefusalsAreCountedByReason(t *testing.T) {
	h := listen(t, Limits{Handshake: 50 * time.Millisecond})
	greet := string(greetingBytes("NULL", 0))
	for _, sent := range []string{
		"", "GET ", string(greetingBytes("PLAIN", 0)), greet + ready(""), greet + "\x04\x00",
		greet + ready(string(appendProperty(nil, socketProperty, "PUB"))),
		greet + ready(string(appendProperty(nil, socketProperty, "DEALER"))+string(appendProperty(nil, identityProperty, strings.Repeat("i", 256)))),
	} {
		nc := h.knock(t)
		write(t, nc, []byte(sent))
		hungUp(t, nc)
	}
	h.knock(t).Close()
	h.waitStats(t, "one of each", func(s ListenerStats) bool {
		return s.TimedOut == 1 && s.BadGreeting == 1 && s.BadMechanism == 1 && s.BadMetadata == 2 &&
			s.BadSocket == 1 && s.BadIdentity == 1 && s.HungUp == 1 && s.Refused() == 8 && s.HalfOpen == 0
	})
}

func TestConnsAreLimitedAndReleased(t *testing.T) {
	h := listen(t, Limits{Conns: 2})
	_, one := h.visit(t)
	h.visit(t)
	hungUp(t, h.knock(t))
	h.waitStats(t, "one refused", func(s ListenerStats) bool { return s.Full == 1 && s.Conns == 2 })
	one.Close()
	h.waitStats(t, "a seat given back", func(s ListenerStats) bool { return s.Conns == 1 })
	h.visit(t)
}

func TestAdmissionCountsByAddress(t *testing.T) {
	near, far := networkOf(netip.MustParseAddr("192.0.2.1")), networkOf(netip.MustParseAddr("2001:db8::1"))
	d := admission{limits: Limits{HalfOpen: 5, HalfOpenPerAddr: 2, Conns: 3, ConnsPerAddr: 2}}
	enter := func(v *handshake) *handshake {
		out, wait := d.admit(v)
		if wait > 0 {
			t.Fatalf("%+v has to wait %v", v, wait)
		}
		v.since = v.since.Add(-minHandshakeTime)
		return out
	}
	first, second := &handshake{network: far}, &handshake{network: near}
	enter(first)
	enter(second)
	enter(&handshake{network: near})
	if out := enter(&handshake{network: near}); out != second {
		t.Errorf("%+v was pushed out, not the oldest of that address", out)
	}
	for i := range 3 {
		out := enter(&handshake{network: networkOf(netip.AddrFrom4([4]byte{198, 51, 100, byte(i)}))})
		if i < 2 && out != nil || i == 2 && out != first {
			t.Errorf("newcomer %d pushed out %+v", i, out)
		}
	}
	d.handshakes[0].since = time.Now().Add(time.Hour)
	if out, wait := d.admit(&handshake{network: far}); out != nil || wait <= minHandshakeTime {
		t.Errorf("a young handshake was pushed out: %+v, wait %v", out, wait)
	}
	if !d.finish(first) || d.finish(&handshake{}) {
		t.Error("leave does not know who was pushed out")
	}
	for i, want := range []bool{true, true, false} {
		if d.acquire(near) != want {
			t.Errorf("seat %d of an address that may have two", i)
		}
	}
	if !d.acquire(far) || d.acquire(far) {
		t.Error("the third seat of three is not the last")
	}
	d.release(near)
	d.release(near)
	if !d.acquire(far) || d.conns.Held(near) != 0 || d.conns.Total() != 2 {
		t.Errorf("after two have left: %+v", d.conns)
	}
}

// A flood from one address delays no other address.
func TestSurplusOfOneAddressDoesNotStopAccepting(t *testing.T) {
	h := listen(t, Limits{HalfOpenPerAddr: 2, Handshake: time.Hour})
	h.admission.mu.Lock() // no handshake times out
	for range 3 {
		h.admission.handshakes = append(h.admission.handshakes, &handshake{
			netConn: h.knock(t), network: networkOf(netip.MustParseAddr("127.0.0.1")), since: time.Now().Add(time.Hour),
		})
	}
	h.admission.mu.Unlock()
	h.knock(t)
	h.knock(t)
	ctx := within(t)
	for {
		h.admission.mu.Lock()
		queued := h.admission.queued
		h.admission.mu.Unlock()
		if queued >= 2 { // the accept loop runs while they wait
			return
		}
		select {
		case <-ctx.Done():
			t.Fatalf("%d connections wait", queued)
		case <-time.After(time.Millisecond):
		}
	}
}

func TestNetworkOf(t *testing.T) {
	for addr, want := range map[string]string{
		"192.0.2.7":            "192.0.2.7",
		"2001:db8:1:2:3:4:5:6": "2001:db8:1:2::",
		"2001:db8:1:2::9":      "2001:db8:1:2::",
		"fe80::1%eth0":         "fe80::%eth0",
		"::1":                  "::",
	} {
		if got := string(networkOf(netip.MustParseAddr(addr))); got != want {
			t.Errorf("%s counts as %s, want %s", addr, got, want)
		}
	}
	if string(networkOf(netip.Addr{})) != (netip.Addr{}).String() {
		t.Error("a connection that is not TCP has a network")
	}
}

func TestListenOnARangeOfPorts(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	port := int(netif.AddrPort(taken.Addr()).Port())
	if port > 65_000 {
		t.Skip("the system's port leaves no room above it")
	}
	l, err := Listen(within(t), fmt.Sprintf("127.0.0.1:%d-%d", port, port+500), router, (*Conn).Close)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if got := int(l.Addr().Port()); got <= port || got > port+500 {
		t.Errorf("port %d", got)
	}
	for _, addr := range []string{fmt.Sprintf("127.0.0.1:%d", port), fmt.Sprintf("127.0.0.1:%d-%d", port, port)} {
		var call *os.SyscallError // the error for an address in use depends on the system
		if _, err := Listen(within(t), addr, router, (*Conn).Close); !errors.As(err, &call) || call.Syscall != "bind" {
			t.Errorf("%s: %v, want an error of bind", addr, err)
		}
	}
}

func TestInvalidListenAddresses(t *testing.T) {
	for _, addr := range []string{"", "127.0.0.1", ":", ":x", ":65536", ":2-1", ":0-5", ":1-", ":-1", ":1-2-3", ":1-65536"} {
		if _, err := Listen(within(t), addr, router, (*Conn).Close); !errors.Is(err, ErrConfig) {
			t.Errorf("%q: %v, want ErrConfig", addr, err)
		}
	}
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	if l, err := Listen(ctx, "127.0.0.1:0", router, (*Conn).Close); !errors.Is(err, context.Canceled) {
		t.Errorf("%v %v, want the context's error", l, err)
	}
}

func TestListenerClose(t *testing.T) {
	h := listen(t, Limits{Handshake: time.Hour})
	silent := h.knock(t)
	d, a := h.visit(t)
	h.waitStats(t, "one in its handshake", func(s ListenerStats) bool { return s.HalfOpen == 1 })
	var wg sync.WaitGroup
	for range 3 {
		wg.Go(func() { h.Close() })
	}
	wg.Wait()
	hungUp(t, silent)
	if nc, err := net.Dial("tcp", h.Addr().String()); err == nil {
		nc.Close()
		t.Error("it still listens")
	}
	r := newTape()
	a.Start(r)
	d.Start(newTape())
	d.Queue([]byte("still open"), nil)
	d.Flush()
	sameMessage(t, r.message(t), "still open")
	a.Close()
	r.end(t)
}

// fdExhaustedListener is a net.Listener that fails as if the process had no file descriptors left.
type fdExhaustedListener struct {
	net.Listener
	failures int
}

func (s *fdExhaustedListener) Accept() (net.Conn, error) {
	if s.failures--; s.failures >= 0 {
		return nil, &net.OpError{Op: "accept", Err: syscall.EMFILE}
	}
	return s.Listener.Accept()
}

func TestAcceptContinuesAfterAnError(t *testing.T) {
	nl, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	cfg, err := router.ready()
	if err != nil {
		t.Fatal(err)
	}
	h := host{conns: make(chan *Conn, 1)}
	h.Listener = serve(&fdExhaustedListener{nl, 3}, cfg, func(c *Conn) { h.conns <- c })
	defer h.Close()
	_, a := h.visit(t)
	a.Close()
	if n := h.Stats().AcceptErrors; n != 3 {
		t.Errorf("%d errors counted", n)
	}
}

func TestAListenerBeginsNoHandshakeWhileItsGuardIsLocked(t *testing.T) {
	cfg := router
	cfg.Guard = new(sync.Mutex)
	l, err := Listen(within(t), "127.0.0.1:0", cfg, func(c *Conn) { c.Close() })
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	cfg.Guard.Lock()
	nc := host{Listener: l}.knock(t)
	write(t, nc, greetingBytes("NULL", 1))
	_ = nc.SetReadDeadline(time.Now().Add(50 * time.Millisecond))
	if n, err := nc.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("read %d bytes, with the error %v", n, err)
	}
	cfg.Guard.Unlock()
	deadline(t, nc)
	expect(t, nc, []byte{0xff})
}
