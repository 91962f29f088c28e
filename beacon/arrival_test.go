package beacon

import (
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestArrivalInterfaceIsReported(t *testing.T) {
	for network, host := range map[string]string{"udp4": "127.0.0.1", "udp6": "::1"} {
		t.Run(network, func(t *testing.T) {
			addr := netip.MustParseAddr(host)
			sending, err := net.ListenUDP(network, net.UDPAddrFromAddrPort(netip.AddrPortFrom(addr, 0)))
			if err != nil {
				t.Skipf("this host cannot use %s: %v", host, err)
			}
			defer sending.Close()
			conn, err := newReceiver(&portSockets{}, network).open()
			check.NoError(t, err)
			defer conn.Close()
			check.NoError(t, conn.SetReadDeadline(time.Now().Add(waitTimeout)))

			port := conn.LocalAddr().(*net.UDPAddr).AddrPort().Port()
			_, err = sending.WriteToUDPAddrPort([]byte("hello"), netip.AddrPortFrom(addr, port))
			check.NoError(t, err)
			in := newRecvBuffer()
			p, err := in.next(conn)
			check.NoError(t, err)
			check.Equal(t, "interface", p.Interface, loopback(t).Index)
			check.Equal(t, "interface without a control message", in.arrival.index(nil, addr.Is6()), 0)
		})
	}
}
