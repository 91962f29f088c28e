package pathmtu

import (
	"context"
	"io"
	"net"
	"testing"
	"time"
)

func TestTrickleCountsItsSegments(t *testing.T) {
	const bytes = 20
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
	if _, ok := readSendCounters(conn); !ok {
		t.Skip("this kernel does not count duplicates")
	}
	peer, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer peer.Close()
	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		defer cancel()
		io.CopyN(io.Discard, peer, commandStart+bytes)
	}()
	c := &probe{conn: conn, mechanism: "NULL", unwatch: func() bool { return true }}
	loss := c.trickle(ctx, time.Millisecond)
	if loss.Sent < bytes/2 {
		t.Errorf("%d segments counted for %d writes", loss.Sent, bytes)
	}
	if loss.Lost != 0 {
		t.Errorf("%d segments lost on loopback", loss.Lost)
	}
}
