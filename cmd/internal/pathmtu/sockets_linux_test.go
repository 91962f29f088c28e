package pathmtu

import (
	"net"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/netif"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestReceiverThatDoesNotReadCausesNoRetransmissions(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	conn, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	isWaiting := func(c socket) bool {
		isOurs := c.local == netif.AddrPort(conn.LocalAddr()) && c.remote == netif.AddrPort(listener.Addr())
		return isOurs && c.acked > 0 && !c.isRetransmitting
	}
	chunk := make([]byte, 1<<20)
	zyretest.Wait(t, func() bool {
		_ = conn.SetWriteDeadline(time.Now().Add(10 * time.Millisecond))
		_, _ = conn.Write(chunk) // times out when the buffers are full
		list, _ := backloggedSockets()
		return slices.ContainsFunc(list, isWaiting)
	}, "the socket is listed as waiting for its receiver")
}
