package stream

import (
	"io"
	"net"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/record"
	"github.com/zyremesh/go-zyre/internal/link/tunnel"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

func TestADeadPathResetsBothEnds(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, m *testMesh) {
		ann, _, l := m.pair()
		var tunnels tunnel.Set
		ann.wrap = func(nc net.Conn) net.Conn { return tunnel.OnClose(tunnels.Add(nc, zre.ID{}, zre.ID{}), nil) }
		dialed, accepted := ann.connectTo(l)
		tunnels.Abort(func(tunnel.Ends) bool { return true })
		wantError(t, "Read", readErr(dialed), errPathLost)
		wantError(t, "other end", readErr(accepted), syscall.ECONNRESET)
	})
}

func TestStopResetsAStreamWithABlockedWrite(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, m *testMesh) {
		ann, _, l := m.pair()
		dialed, accepted := ann.connectTo(l)
		wrote := inBackground(func() error { _, err := dialed.Write(make([]byte, 1<<20)); return err })
		start := time.Now()
		ann.Stop()
		ann.Wait()
		wantElapsed(t, "Stop", start, 0)
		wantError(t, "Write", <-wrote, node.ErrClosed)
		_, err := io.ReadAll(accepted)
		wantError(t, "other end", err, syscall.ECONNRESET)
	})
}

// Closing the socket earlier would answer the peer's end record with a reset.
func TestAClosedStreamWaitsForThePeersEndRecord(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, m *testMesh) {
		ann, _, l := m.pair()
		dialed, accepted := ann.connectTo(l)
		start := time.Now()
		dialed.Close()
		time.AfterFunc(time.Second, func() { accepted.Close() })
		ann.Wait()
		wantElapsed(t, "closing", start, time.Second)
	})
}

// failsOnce is a pipe that reports an error once, like a socket that was reset.
type failsOnce struct {
	*pipe
	armed *atomic.Bool
}

func (c failsOnce) Read(p []byte) (int, error) {
	if c.armed.Swap(false) {
		return 0, &net.OpError{Op: "read", Net: "socket", Err: syscall.ECONNRESET}
	}
	return c.pipe.Read(p)
}

func (c failsOnce) Write(p []byte) (int, error) {
	if c.armed.Swap(false) {
		return 0, syscall.ECONNRESET
	}
	return c.pipe.Write(p)
}

func TestSocketErrorsAreFinal(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, m *testMesh) {
		ann, _, l := m.pair()
		armed := new(atomic.Bool)
		ann.wrap = func(nc net.Conn) net.Conn { return failsOnce{nc.(*pipe), armed} }
		dialed, accepted := ann.connectTo(l)
		accepted.CloseWrite()
		armed.Store(true)
		want := "read tcp " + dialed.LocalAddr().String() + "->" + l.Addr().String() + ": " + syscall.ECONNRESET.Error()
		for range 2 {
			if err := readErr(dialed); err == nil || err.Error() != want {
				t.Errorf("got %v, want %s", err, want)
			}
		}
		armed.Store(true)
		if n, _ := dialed.Write([]byte("lost")); n != 0 {
			t.Errorf("a failed Write reports %d bytes", n)
		}
		wantError(t, "next Write", writeErr(dialed), syscall.ECONNRESET)
		dialed.Close()
		wantData(t, accepted, nil, io.ErrUnexpectedEOF)
	})
}

// afterWrite is a pipe that calls a function after each write.
type afterWrite struct {
	*pipe
	f func()
}

func (c afterWrite) Write(p []byte) (int, error) {
	defer c.f()
	return c.pipe.Write(p)
}

func (afterWrite) SetDeadline(time.Time) error { return nil }

func TestChangesDuringTheReplyResetTheStream(t *testing.T) {
	for name, change := range map[string]func(ann, bob *testNode, l net.Listener){
		"listener closed": func(_, _ *testNode, l net.Listener) { l.Close() },
		"peer revoked":    func(ann, bob *testNode, _ net.Listener) { bob.PeerExited(ann.id(), node.ReasonRevoked) },
		"node stopped":    func(_, bob *testNode, _ net.Listener) { bob.Stop() },
	} {
		runMesh(t, false, func(t *testing.T, m *testMesh) {
			ann, bob, l := m.pair()
			client, server := newPipe()
			writeFrame(client, (&request{from: ann.id(), to: bob.id(), port: 80}).encode())
			serve, _ := bob.Admit(ann.id(), ann.addr)
			serve(afterWrite{server, func() { change(ann, bob, l) }})
			if bob.sockets() != 0 || writeErr(client) == nil {
				t.Errorf("%s: the stream is open", name)
			}
		})
	}
}

func TestRecordKeysMatchTheSpecification(t *testing.T) {
	runMesh(t, true, func(t *testing.T, m *testMesh) {
		ann, bob, l := m.pair()
		nc, _ := ann.Open(t.Context(), bob.id())
		x := &handshake{nc: nc, cert: ann.cfg.Cert, timeout: timeout}
		r := request{from: ann.id(), to: bob.id(), port: 80, ciphers: record.Offer{2, endMarks, knowsReceipts}, proofs: proofOf(false)}
		if _, err := x.call(bob.cfg.Self.Key, &r); err != nil {
			t.Fatal(err)
		}
		key := x.session.DeriveKey("zyre stream 1 zyre records 1 chacha20-poly1305 client")
		records := record.NewSession(record.ChaCha20Poly1305, func(string) [32]byte { return key }, false)
		nc.Write(records.SealEnd(records.Seal(nil, []byte("hello"))))
		accepted, _ := l.Accept()
		wantData(t, accepted, []byte("hello"), nil)
	})
}
