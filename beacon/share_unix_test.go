//go:build unix && !solaris && !illumos

package beacon

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"runtime"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

// thirdPartySocket returns a socket like that of another program, with its options.
func thirdPartySocket(t *testing.T, local string, options ...int) *net.UDPConn {
	t.Helper()
	lc := net.ListenConfig{Control: func(_, _ string, c syscall.RawConn) error {
		var errs []error
		err := c.Control(func(fd uintptr) {
			for _, o := range options {
				errs = append(errs, unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, o, 1))
			}
		})
		return errors.Join(append(errs, err)...)
	}}
	pc, err := lc.ListenPacket(t.Context(), "udp4", local)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { pc.Close() })
	return pc.(*net.UDPConn)
}

func TestSharesThePortWithForeignSockets(t *testing.T) {
	if !loopbackBroadcasts() {
		t.Skip("other implementations only broadcast, and this loopback interface cannot")
	}
	for _, tt := range []struct {
		name    string
		options []int
	}{
		{"SO_REUSEADDR and SO_REUSEPORT, as C", []int{unix.SO_REUSEADDR, unix.SO_REUSEPORT}},
		{"SO_REUSEADDR", []int{unix.SO_REUSEADDR}},
		{"SO_REUSEPORT", []int{unix.SO_REUSEPORT}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if len(tt.options) == 1 && runtime.GOOS != "linux" {
				t.Skip("other systems ask the same options of every socket")
			}
			port := freePort(t)
			before := thirdPartySocket(t, fmt.Sprintf("0.0.0.0:%d", port), tt.options...)
			e := newEar()
			b := open(t, port, e)
			if r := b.Report(); !r.Listening {
				t.Fatalf("not listening: %s", r.ListenError)
			}
			after := thirdPartySocket(t, fmt.Sprintf("0.0.0.0:%d", port), tt.options...)
			// C nodes send from the beacon port, with a socket bound to their address.
			sending := thirdPartySocket(t, fmt.Sprintf("127.0.0.1:%d", port), tt.options...)
			if _, err := sending.WriteToUDPAddrPort([]byte("from them"), broadcast(port)); err != nil {
				t.Fatal(err)
			}
			if p := e.expect(t, "from them"); p.From != netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), uint16(port)) {
				t.Errorf("heard from %v", p.From)
			}
			b.Send([]byte("from us"))
			for _, c := range []*net.UDPConn{before, after} {
				expectRaw(t, c, "from them", "from us")
			}
		})
	}
}
