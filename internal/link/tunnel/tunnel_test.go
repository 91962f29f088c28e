package tunnel

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zre"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// socketPair returns both ends of a TCP connection on loopback.
func socketPair(t *testing.T) (dialed, accepted net.Conn) {
	t.Helper()
	l, err := ListenTCP(nil, "127.0.0.1:0")
	check.NoError(t, err)
	defer l.Close()
	dialed, err = DialTCP(t.Context(), nil, l.Addr().String(), time.Minute)
	check.NoError(t, err)
	accepted, err = l.Accept()
	check.NoError(t, err)
	for _, nc := range []net.Conn{dialed, accepted} {
		check.NoError(t, nc.SetDeadline(time.Now().Add(time.Minute)))
		t.Cleanup(func() { nc.Close() })
	}
	return dialed, accepted
}

// A node that closes half-closes first, and waits for its peer to read everything.
func TestForwardPassesAHalfClose(t *testing.T) {
	client, near := socketPair(t)
	far, server := socketPair(t)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		Forward(t.Context(), new(Side).Attach(near, time.Millisecond), new(Side).Attach(OnClose(far, nil), time.Millisecond))
	}()
	request := make([]byte, 3*busyBuffer+idleBuffer+1)
	rand.Read(request)
	go func() {
		client.Write(request)
		closeWrite(client)
	}()
	if got, err := io.ReadAll(server); err != nil || !bytes.Equal(got, request) {
		t.Fatalf("the server has read %d of %d bytes: %v", len(got), len(request), err)
	}
	server.Write([]byte("answer"))
	server.Close()
	if got, err := io.ReadAll(client); err != nil || string(got) != "answer" {
		t.Errorf("the client has read %q: %v", got, err)
	}
	<-ended
}

// The server could otherwise use up the client's limit by never closing.
func TestForwardEndsWhenAHalfClosedSideIsReset(t *testing.T) {
	client, near := socketPair(t)
	check.NoError(t, near.SetDeadline(time.Time{}))
	far, server := socketPair(t)
	go func() {
		closeWrite(client)
		io.ReadAll(server)
		client.(*net.TCPConn).SetLinger(0)
		client.Close()
	}()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	Forward(ctx, new(Side).Attach(near, time.Millisecond), new(Side).Attach(far, time.Millisecond))
	check.NoError(t, context.Cause(ctx))
}

func TestForwardEndsWithItsContext(t *testing.T) {
	client, near := socketPair(t)
	far, server := socketPair(t)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	Forward(ctx, new(Side).Attach(near, time.Minute), new(Side).Attach(far, time.Minute))
	for _, nc := range []net.Conn{client, server} {
		if _, err := nc.Read(make([]byte, 1)); err != io.EOF {
			t.Errorf("read: %v, want EOF", err)
		}
	}
}

func TestAbortWakesTheOwnerOfASelectedConnection(t *testing.T) {
	var set Set
	a, _ := socketPair(t)
	b, peerOfB := socketPair(t)
	dead := set.Add(a, zre.ID{1}, zre.ID{})
	alive := set.Add(b, zre.ID{2}, zre.ID{})
	set.Abort(func(e Ends) bool { return e.Neighbor == zre.ID{1} && e.Remote.IsLoopback() })
	if _, err := dead.Read(make([]byte, 1)); err == nil || errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("read: %v, want the end", err)
	}
	if _, err := dead.Write([]byte{1}); err == nil {
		t.Error("an aborted connection can be written")
	}
	peerOfB.Write([]byte{1})
	_, err := alive.Read(make([]byte, 1))
	check.NoError(t, err)
	dead.Close()
	alive.Close()
	if len(set.conns) != 0 {
		t.Errorf("%d closed connections are still tracked", len(set.conns))
	}
}

func TestRequestTimesOutAndCloses(t *testing.T) {
	client, silent := socketPair(t)
	if err := Request(t.Context(), client, &preamble.Preamble{}, time.Millisecond); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("%v, want a timeout", err)
	}
	_, err := io.ReadAll(silent)
	check.NoError(t, err)
}

func TestARelayedConnectionCountsForItsRelayAndPeer(t *testing.T) {
	nc, _ := socketPair(t)
	counted := func(relay, peer zre.ID) fairshare.Owner {
		return fairshare.OwnerOf(curve.Key{}, CountedAddr(OnClose(Relayed(nc, relay, peer), nil)))
	}
	relay, peer, similar := zre.ID{1}, zre.ID{2}, zre.ID{0: 2, 14: 1, 15: 1}
	own := counted(relay, peer)
	if own != counted(relay, peer) || own == counted(relay, similar) || own == counted(zre.ID{3}, peer) {
		t.Errorf("%x is not the owner of exactly one relay and peer", own)
	}
	if direct, socket := CountedAddr(nc), SocketAddr(Relayed(nc, relay, peer)); !direct.IsLoopback() || !socket.IsLoopback() {
		t.Errorf("the socket counts for %s, and leads to %s", direct, socket)
	}
}
