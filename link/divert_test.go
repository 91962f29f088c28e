package link

import (
	"net"
	"testing"

	"github.com/zyremesh/go-zyre/internal/link/preamble"
)

// listenDiverting is like listen, and also returns the connections that start with a preamble.
func listenDiverting(t *testing.T, limits Limits) (host, chan net.Conn) {
	t.Helper()
	diverted := make(chan net.Conn, 10)
	cfg := router
	cfg.Limits = limits
	cfg.Divert = func(nc net.Conn, _ []byte) { diverted <- nc }
	l, err := Listen(within(t), "127.0.0.1:0", cfg, (*Conn).Close)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return host{Listener: l}, diverted
}

func TestDivertedConnectionsCountAgainstTheLimit(t *testing.T) {
	h, diverted := listenDiverting(t, Limits{Conns: 1})
	wire := new(preamble.Preamble).Append(nil)
	write(t, h.knock(t), wire)
	first := next(t, diverted, "the first connection")
	defer first.Close()
	if got := h.Stats().Conns; got != 1 {
		t.Fatalf("%d connections are counted, want 1", got)
	}
	hungUp(t, h.knock(t))

	first.Close()
	if got := h.Stats().Conns; got != 0 {
		t.Fatalf("%d connections are counted after Close, want 0", got)
	}
	write(t, h.knock(t), wire)
	next(t, diverted, "the next connection").Close()
}

// Those bytes are in the buffer of the handshake, so the new owner would never see them.
func TestBytesBehindAPreambleCloseTheConnection(t *testing.T) {
	h, diverted := listenDiverting(t, Limits{})
	client, server := net.Pipe() // delivers one write in one read
	defer client.Close()
	deadline(t, client)
	h.Serve(server, (*Conn).Close)
	closed := make(chan struct{})
	go func() {
		defer close(closed)
		client.Write(append(new(preamble.Preamble).Append(nil), "early"...))
		hungUp(t, client)
	}()
	select {
	case nc := <-diverted:
		t.Error("the connection is diverted")
		nc.Close()
	case <-closed:
	}
	<-closed
}
