package beacon

import (
	"net"
	"net/netip"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestMain(m *testing.M) {
	if port := os.Getenv("BEACON_TEST_ECHO"); port != "" {
		os.Exit(echoProcess(port))
	}
	hosttest.Main(m)
}

// waitTimeout is the timeout for events that should take milliseconds.
const waitTimeout = time.Minute

// recordingHandler is a Handler that records its calls, as long as there is room.
type recordingHandler struct {
	heard   chan Packet
	changed chan []Path
	react   func(Packet) // may be nil
}

func newEar() *recordingHandler {
	return &recordingHandler{heard: make(chan Packet, 1024), changed: make(chan []Path, 1024)}
}

func (e *recordingHandler) Heard(p Packet) {
	p.Data = append([]byte(nil), p.Data...)
	select {
	case e.heard <- p:
	default:
	}
	if e.react != nil {
		e.react(p)
	}
}

func (e *recordingHandler) Changed(paths []Path, _ []netip.Prefix) {
	select {
	case e.changed <- paths:
	default:
	}
}

// expect waits for a datagram with this payload.
func (e *recordingHandler) expect(t *testing.T, data string) Packet {
	t.Helper()
	return e.expectAll(t, data)
}

// expectAll waits for datagrams with these payloads, in any order, and returns the last
// one. The kernel passes a broadcast to one socket after the other, so an answer may
// arrive first.
func (e *recordingHandler) expectAll(t *testing.T, data ...string) Packet {
	t.Helper()
	deadline := time.After(waitTimeout)
	for {
		select {
		case p := <-e.heard:
			i := slices.Index(data, string(p.Data))
			if i < 0 {
				continue
			}
			if data = slices.Delete(data, i, i+1); len(data) == 0 {
				return p
			}
		case <-deadline:
			t.Fatalf("%q was not heard", data)
		}
	}
}

// freePort returns a UDP port that was free a moment ago.
func freePort(t testing.TB) int {
	t.Helper()
	c, err := net.ListenUDP("udp4", net.UDPAddrFromAddrPort(netip.MustParseAddrPort("127.0.0.1:0")))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	return c.LocalAddr().(*net.UDPAddr).Port
}

// open opens a Beacon on loopback that scans on its own only once an hour.
func open(t testing.TB, port int, h Handler) *Beacon {
	t.Helper()
	return openWith(t, Config{Port: port, Interface: "lo", Rescan: time.Hour}, h)
}

func openWith(t testing.TB, cfg Config, h Handler) *Beacon {
	t.Helper()
	b, err := Open(cfg, h)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { b.Close() })
	return b
}

// plainSocket returns a socket on loopback that does not belong to a Beacon.
func plainSocket(t *testing.T) *net.UDPConn {
	t.Helper()
	c, err := net.ListenUDP("udp4", net.UDPAddrFromAddrPort(netip.MustParseAddrPort("127.0.0.1:0")))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return c
}

// unshared returns a socket that does not share its UDP port.
func unshared(t *testing.T) net.PacketConn {
	t.Helper()
	var lc net.ListenConfig
	pc, err := lc.ListenPacket(t.Context(), "udp4", "0.0.0.0:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { pc.Close() })
	return pc
}

// broadcast returns the broadcast address of loopback with port. If that does not work, as on macOS, it returns
// 127.0.0.1, which reaches only one socket.
func broadcast(port int) netip.AddrPort {
	if !loopbackBroadcasts() {
		return netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), uint16(port))
	}
	return netip.AddrPortFrom(netip.MustParseAddr("127.255.255.255"), uint16(port))
}

// allNodes is the multicast group in tests of choose.
var allNodes = netip.MustParseAddr(DefaultMulticast)
