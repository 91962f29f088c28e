package stream

import (
	"errors"
	"io"
	"net"
	"runtime"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/node"
)

// blindSocket hides what a socket knows about delivery.
type blindSocket struct{ net.Conn }

func blind(nc net.Conn) net.Conn { return blindSocket{Conn: nc} }

func (s blindSocket) CloseWrite() error { return s.Conn.(interface{ CloseWrite() error }).CloseWrite() }

func TestRepeatedExitsOfAPeerStartNoMoreGoroutines(t *testing.T) {
	runMesh(t, false, func(t *testing.T, m *testMesh) {
		const exits = 200
		ann, bob, l := m.pair()
		ann.wrap = blind
		ann.connectTo(l)
		before := runtime.NumGoroutine()
		for range exits {
			bob.PeerExited(ann.id(), node.ReasonGoodbye)
		}
		if added := runtime.NumGoroutine() - before; added > exits/2 {
			t.Errorf("%d exits have started %d goroutines for one stream", exits, added)
		}
	})
}

func TestADialAtTheLimitWaitsForTheReceiptOfAClosedStream(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, m *testMesh) {
		ann, _, l := m.pair()
		ann.wrap = blind
		ann.cfg.PerPeer = 1
		for range 2 {
			dialed, accepted := ann.connectTo(l)
			go func() {
				io.Copy(io.Discard, accepted)
				time.Sleep(time.Second)
				accepted.Close()
			}()
			if _, err := dialed.Write(make([]byte, smallOutput+1)); err != nil {
				t.Fatal(err)
			}
			dialed.Close()
			time.Sleep(100 * time.Millisecond)
		}
		ann.Stop()
		ann.Wait()
		if err := ann.Unconfirmed(); err != nil {
			t.Error(err)
		}
	})
}

// tcpPair returns the two ends of a connection on the loopback interface.
func tcpPair(t *testing.T) (near, far *net.TCPConn) {
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if near, err = net.DialTCP("tcp", nil, l.Addr().(*net.TCPAddr)); err != nil {
		t.Fatal(err)
	}
	if far, err = l.AcceptTCP(); err != nil {
		t.Fatal(err)
	}
	return near, far
}

// A kernel reports a reset once. If the write of the end record gets that error, reads return EOF.
func TestAResetIsNotMistakenForAConfirmation(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux is known to deliver a reset on loopback before Close returns")
	}
	ann, _, l := (&testMesh{t: t}).pair()
	near, far := tcpPair(t)
	ann.wrap = func(pipe net.Conn) net.Conn {
		go io.Copy(pipe, far)
		go io.Copy(far, pipe)
		return blind(near)
	}
	dialed, _ := ann.connectTo(l)
	if err := writeErr(dialed); err != nil {
		t.Fatal(err)
	}
	far.SetLinger(0)
	far.Close()
	err := dialed.Close()
	ann.work.Wait()
	ann.Stop()
	if err := errors.Join(err, ann.Unconfirmed()); !errors.Is(err, errUnconfirmed) {
		t.Errorf("got %v, want an unconfirmed stream", err)
	}
}
