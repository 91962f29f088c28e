package link

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/netif"
	"github.com/zyremesh/go-zyre/zre"
)

// silent returns an endpoint that accepts connections and never answers.
func silent(t *testing.T) (zre.Endpoint, net.Listener) {
	t.Helper()
	nl, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { nl.Close() })
	return zre.Endpoint{Host: "127.0.0.1", Port: netif.AddrPort(nl.Addr()).Port()}, nl
}

// refusingEndpoint returns an endpoint whose listener is closed.
func refusingEndpoint(t *testing.T) zre.Endpoint {
	t.Helper()
	end, nl := silent(t)
	nl.Close()
	return end
}

func TestDialUsesTheFirstSuccessfulHandshake(t *testing.T) {
	t.Parallel()
	h := listen(t, Limits{})
	mute, nl := silent(t)
	d, err := Dial(within(t), []zre.Endpoint{mute, h.endpoint()}, dealer)
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	if d.Remote() != h.Addr() {
		t.Errorf("connected to %v, want %v", d.Remote(), h.Addr())
	}
	nc, err := nl.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	deadline(t, nc)
	hungUp(t, nc)
}

func TestDialDoesNotWaitAfterARefusal(t *testing.T) {
	h := listen(t, Limits{})
	var cands []zre.Endpoint
	for range 20 {
		cands = append(cands, refusingEndpoint(t))
	}
	began := time.Now()
	d, err := Dial(within(t), append(cands, h.endpoint()), dealer)
	if err != nil {
		t.Fatal(err)
	}
	d.Close()
	if took := time.Since(began); took > 10*dialStagger {
		t.Errorf("%v for 20 candidates that refuse", took)
	}
}

func TestDialResolvesNames(t *testing.T) {
	h := listen(t, Limits{})
	d, err := Dial(within(t), []zre.Endpoint{{Host: "localhost", Port: h.Addr().Port()}}, dealer)
	if err != nil {
		t.Fatal(err)
	}
	d.Close()
}

func TestRefused(t *testing.T) {
	t.Parallel()
	mute, _ := silent(t)
	short := dealer
	short.Limits.Handshake = 500 * time.Millisecond // also limits the TCP connection attempt
	cancelled, cancel := context.WithCancel(context.Background())
	cancel()
	for name, tt := range map[string]struct {
		ctx   context.Context
		cands []zre.Endpoint
		want  bool
		cause error
	}{
		"nobody listens":        {within(t), []zre.Endpoint{refusingEndpoint(t), refusingEndpoint(t)}, true, connectionRefused},
		"not under that name":   {within(t), []zre.Endpoint{{Host: "localhost", Port: refusingEndpoint(t).Port}}, true, connectionRefused},
		"one does not answer":   {within(t), []zre.Endpoint{refusingEndpoint(t), mute}, false, ErrTimeout},
		"nobody was asked":      {within(t), nil, false, nil},
		"there was no time":     {cancelled, []zre.Endpoint{refusingEndpoint(t)}, false, context.Canceled},
		"none of it was ZMTP":   {within(t), []zre.Endpoint{web(t)}, false, ErrGreeting},
		"there is no such name": {within(t), []zre.Endpoint{{Host: "", Port: 1}}, false, nil},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := Dial(tt.ctx, tt.cands, short)
			if Refused(err) != tt.want {
				t.Errorf("Refused is %v for %v", !tt.want, err)
			}
			if want := tt.cause == ErrTimeout; TimedOut(err) != want {
				t.Errorf("TimedOut is %v for %v", !want, err)
			}
			var dial *DialError
			if !errors.As(err, &dial) || len(dial.Causes) != len(tt.cands) {
				t.Fatalf("%v, want a cause for each of %d candidates", err, len(tt.cands))
			}
			for _, c := range tt.cands {
				if !strings.Contains(err.Error(), c.String()) {
					t.Errorf("%q does not name %v", err, c)
				}
			}
			if tt.cause != nil && !errors.Is(err, tt.cause) {
				t.Errorf("%v, want %v among the causes", err, tt.cause)
			}
		})
	}
	if Refused(nil) || Refused(connectionRefused) {
		t.Error("Refused takes an error that is not from Dial")
	}
}

// web returns a server of another protocol.
func web(t *testing.T) zre.Endpoint {
	end, nl := silent(t)
	go func() {
		nc, err := nl.Accept()
		if err != nil {
			return
		}
		nc.Write([]byte("HTTP/1.1 400 Bad Request\r\n\r\n"))
		nc.Close()
	}()
	return end
}

func TestDialEndsWithItsContext(t *testing.T) {
	mute, nl := silent(t)
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		nc, err := nl.Accept()
		if err != nil {
			return
		}
		cancel()
		deadline(t, nc)
		hungUp(t, nc)
		nc.Close()
	}()
	if _, err := Dial(ctx, []zre.Endpoint{mute}, dealer); err == nil {
		t.Error("connected to a closed port")
	}
}

// TestNoAttemptIsAnError cancels ctx before the first address is tried.
func TestNoAttemptIsAnError(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	if c, err := dialEndpoint(ctx, zre.Endpoint{Host: "127.0.0.1", Port: 1}, &dealer); err == nil {
		t.Errorf("connection %v without an attempt", c)
	}
}

func TestDialOverIPv6(t *testing.T) {
	h, err := Listen(t.Context(), "[::1]:0", Config{Socket: Router}, func(c *Conn) { c.Close() })
	if err != nil {
		t.Skipf("no IPv6 on this system: %v", err)
	}
	defer h.Close()
	d, err := Dial(within(t), []zre.Endpoint{{Host: "::1", Port: h.Addr().Port()}}, dealer)
	if err != nil {
		t.Fatal(err)
	}
	d.Close()
	if d.Remote() != h.Addr() {
		t.Errorf("connected to %v, want %v", d.Remote(), h.Addr())
	}
}

// For a link-local address without a zone, every link is tried.
func TestLinkLocalWithoutAZoneIsTriedOnEveryLink(t *testing.T) {
	links, err := netif.List()
	if err != nil {
		t.Fatal(err)
	}
	up := 0
	for _, l := range links {
		if l.Flags&net.FlagUp != 0 && !l.Loopback() {
			up++
		}
	}
	addrs, err := addresses(t.Context(), zre.Endpoint{Host: "fe80::5", Port: 1}, time.Second)
	if len(addrs) != min(up, maxAddresses) || (err == nil) != (up > 0) {
		t.Errorf("with %d links: %v, %v", up, addrs, err)
	}
	for i, a := range addrs {
		link := slices.IndexFunc(links, func(l netif.Interface) bool { return l.Name == a.Zone() })
		if link < 0 || links[link].Loopback() || a.WithZone("").String() != "fe80::5" {
			t.Errorf("address %d is %s", i, a)
		}
	}
	for _, host := range []string{"fe80::5%nowhere", "fd00::5", "10.0.0.5"} {
		addrs, err := addresses(t.Context(), zre.Endpoint{Host: host, Port: 1}, time.Second)
		if err != nil || len(addrs) != 1 || addrs[0].String() != host {
			t.Errorf("%s became %v, %v", host, addrs, err)
		}
	}
}
