package stream

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"runtime"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/record"
	"github.com/zyremesh/go-zyre/internal/link/tunnel"
	"github.com/zyremesh/go-zyre/node"
)

func randomBytes(size int) []byte {
	b := make([]byte, size)
	rand.NewChaCha8([32]byte{}).Read(b)
	return b
}

func wantData(t *testing.T, c net.Conn, want []byte, wantErr error) {
	t.Helper()
	if got, err := io.ReadAll(c); !bytes.Equal(got, want) || !errors.Is(err, wantErr) {
		t.Errorf("got %d bytes and %v, want %d bytes and %v", len(got), err, len(want), wantErr)
	}
}

func TestWriteReportsWhatThePeerReceives(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, m *testMesh) {
		ann, _, l := m.pair()
		dialed, accepted := ann.connectTo(l)
		sent := randomBytes(1 << 20)
		total := 0
		for range 3 {
			start := time.Now()
			dialed.SetDeadline(start.Add(time.Second))
			n, err := dialed.Write(sent[total:])
			wantError(t, "Write", err, os.ErrDeadlineExceeded)
			wantElapsed(t, "Write", start, time.Second)
			total += n
		}
		if total > pipeWindow+sealBuffer {
			t.Errorf("%d bytes are buffered", total)
		}
		// No further call is needed for the data to arrive.
		if _, err := io.ReadFull(accepted, make([]byte, total)); err != nil {
			t.Fatal(err)
		}
		dialed.SetDeadline(time.Now().Add(time.Second))
		n, _ := dialed.Write(sent[total:])
		dialed.Close()
		<-time.After(time.Minute)
		wantData(t, accepted, sent[total:total+n], nil)
	})
}

func TestReadDeadlinePrecedesBufferedData(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, m *testMesh) {
		ann, _, l := m.pair()
		dialed, accepted := ann.connectTo(l)
		dialed.Write([]byte("abc"))
		dialed.Close()
		readErr(accepted)
		accepted.SetReadDeadline(time.Now())
		wantError(t, "Read", readErr(accepted), os.ErrDeadlineExceeded)
		accepted.SetReadDeadline(time.Time{})
		if n, err := accepted.Read(nil); n != 0 || err != nil {
			t.Errorf("empty Read: %d, %v", n, err)
		}
		wantData(t, accepted, []byte("bc"), nil)
	})
}

func TestCloseWriteAndClose(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, m *testMesh) {
		ann, bob, l := m.pair()
		dialed, accepted := ann.connectTo(l)
		if err := errors.Join(writeErr(dialed), dialed.CloseWrite(), dialed.CloseWrite()); err != nil {
			t.Fatal(err)
		}
		wantError(t, "Write", writeErr(dialed), syscall.EPIPE)
		wantData(t, accepted, []byte("x"), nil)
		writeErr(accepted)
		accepted.Close()
		wantData(t, dialed, []byte("x"), nil)
		dialed.Close()
		for _, err := range []error{readErr(dialed), writeErr(dialed), dialed.CloseWrite(), dialed.Close(), dialed.SetDeadline(time.Time{})} {
			wantError(t, "after Close", err, net.ErrClosed)
		}
		if left := ann.sockets() + bob.sockets(); left != 0 {
			t.Errorf("%d sockets are left", left)
		}
	})
}

func TestCloseDuringAWriteIsNotACleanEnd(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, m *testMesh) {
		ann, _, l := m.pair()
		dialed, accepted := ann.connectTo(l)
		sent := randomBytes(1 << 20)
		var n int
		wrote := inBackground(func() (err error) { n, err = dialed.Write(sent); return err })
		read := inBackground(func() error { return readErr(dialed) })
		dialed.Close()
		wantError(t, "Write", <-wrote, net.ErrClosed)
		wantError(t, "Read", <-read, net.ErrClosed)
		wantData(t, accepted, sent[:n], io.ErrUnexpectedEOF)
	})
}

func TestStopEndsOpenStreamsWithoutEOF(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, m *testMesh) {
		ann, bob, l := m.pair()
		dialed, accepted := ann.connectTo(l)
		queued, _ := ann.Dial(t.Context(), "tcp", "bob:80")
		writeErr(accepted)
		bob.sockets()
		bob.Stop()
		accepted.Close() // as a handler does after an error
		bob.Wait()
		wantError(t, "Write", writeErr(accepted), net.ErrClosed, node.ErrClosed)
		wantData(t, dialed, []byte("x"), io.ErrUnexpectedEOF)
		wantError(t, "queued stream", readErr(queued), syscall.ECONNRESET)
		if _, ok := bob.Admit(ann.id(), ann.addr); ok {
			t.Error("a stopped host admits a stream")
		}
	})
}

func TestReadsDrainAfterThePeerExits(t *testing.T) {
	for reason, wait := range map[string]time.Duration{node.ReasonGoodbye: timeout, node.ReasonExpired: 100 * time.Millisecond} {
		plainAndSecure(t, func(t *testing.T, m *testMesh) {
			ann, bob, l := m.pair()
			dialed, accepted := ann.connectTo(l)
			unread, unreadAtBob := ann.connectTo(l)
			writeErr(unreadAtBob)
			wrote := inBackground(func() error { _, err := dialed.Write(make([]byte, 1<<20)); return err })
			ann.PeerExited(bob.id(), reason)
			wantError(t, "Write", <-wrote, syscall.ECONNRESET)
			wantError(t, "CloseWrite", dialed.CloseWrite(), syscall.ECONNRESET)
			for range 3 {
				time.AfterFunc(wait*3/4, func() { writeErr(accepted) })
				if err := readErr(dialed); err != nil {
					t.Fatalf("while data arrives: %v", err)
				}
			}
			start := time.Now()
			dialed.SetReadDeadline(start.Add(wait / 2))
			wantError(t, "Read", readErr(dialed), os.ErrDeadlineExceeded)
			dialed.SetReadDeadline(time.Time{})
			wantError(t, "Read", readErr(dialed), syscall.ECONNRESET)
			wantElapsed(t, reason, start, wait)

			if err := readErr(unread); err != nil {
				t.Errorf("a late Read: %v", err)
			}
			unread.Close()
			wantError(t, "other end", readErr(unreadAtBob), syscall.ECONNRESET)
		})
	}
}

// backlogged is a pipe that reports unacknowledged bytes.
type backlogged struct {
	*pipe
	queued *atomic.Int64
}

func (b backlogged) Unconfirmed() int { return int(b.queued.Load()) }

func TestLingerTimesOut(t *testing.T) {
	type scene struct {
		ann, bob *testNode
		accepted *Conn
		queued   *atomic.Int64
	}
	for name, c := range map[string]struct {
		queued int64
		event  func(scene) // one minute after Close
		want   time.Duration
	}{
		"peer closes":         {0, func(s scene) { s.accepted.Close() }, time.Minute},
		"peer writes":         {0, func(s scene) { writeErr(s.accepted) }, time.Minute},
		"peer is idle":        {0, func(scene) {}, 2 * time.Minute},
		"peer exits":          {9, func(s scene) { s.ann.PeerExited(s.bob.id(), node.ReasonGoodbye) }, time.Minute},
		"closes before data":  {9, func(s scene) { s.accepted.Close() }, 2 * time.Minute},
		"writes, never reads": {9, func(s scene) { writeErr(s.accepted) }, time.Minute},
		"progress":            {9, func(s scene) { s.queued.Store(8) }, 3 * time.Minute},
		"node stops":          {0, func(s scene) { s.ann.Stop() }, time.Minute},
		"node aborts":         {9, func(s scene) { s.queued.Store(8); s.ann.Abort() }, time.Minute},
		"stops with data": {9, func(s scene) {
			s.queued.Store(8)
			s.ann.Stop()
			s.ann.PeerExited(s.bob.id(), node.ReasonGoodbye)
		}, time.Minute + 2*time.Second},
	} {
		runMesh(t, true, func(t *testing.T, m *testMesh) {
			ann, bob, l := m.pair()
			queued := new(atomic.Int64)
			queued.Store(c.queued)
			ann.wrap = func(nc net.Conn) net.Conn { return backlogged{nc.(*pipe), queued} }
			dialed, accepted := ann.connectTo(l)
			start := time.Now()
			dialed.Close()
			time.AfterFunc(time.Minute, func() { c.event(scene{ann, bob, accepted, queued}) })
			ann.Wait()
			if got := time.Since(start); got < c.want || got > c.want+300*time.Millisecond {
				t.Errorf("%s: the socket was closed after %s, want %s", name, got, c.want)
			}
		})
	}
}

// tapped is a pipe whose writes pass through a function.
type tapped struct {
	*pipe
	tap func([]byte) []byte
}

func (c tapped) Write(p []byte) (int, error) {
	_, err := c.pipe.Write(c.tap(bytes.Clone(p)))
	return len(p), err
}

func TestThePathCanNeitherReadNorForge(t *testing.T) {
	forgedEnd := append([]byte{0, 16}, make([]byte, 16)...)
	for name, c := range map[string]struct {
		tamper func([]byte) []byte
		got    string
		want   error
	}{
		"modified":   {func(b []byte) []byte { b[5]++; return b }, "", record.ErrInvalid},
		"removed":    {func([]byte) []byte { return nil }, "", record.ErrInvalid},
		"replayed":   {func(b []byte) []byte { return append(b, b...) }, "secret", record.ErrInvalid},
		"forged end": {func(b []byte) []byte { return append(b, forgedEnd...) }, "secret", record.ErrInvalid},
		"oversized":  {func([]byte) []byte { return []byte{2, 0, 0, 0, 0, 1, 0, 0, 0} }, "", record.ErrTooLarge},
	} {
		t.Run(name, func(t *testing.T) {
			runMesh(t, true, func(t *testing.T, m *testMesh) {
				ann, bob, l := m.pair()
				var wire []byte
				var tamper func([]byte) []byte
				ann.wrap = func(nc net.Conn) net.Conn {
					return tapped{nc.(*pipe), func(b []byte) []byte {
						if wire = append(wire, b...); tamper != nil {
							return tamper(b)
						}
						return b
					}}
				}
				dialed, accepted := ann.connectTo(l)
				tamper = c.tamper
				dialed.Write([]byte("secret"))
				tamper = nil
				dialed.CloseWrite()
				wantData(t, accepted, []byte(c.got), c.want)
				if bob.sockets() != 0 {
					t.Error("the connection is still open")
				}
				if bytes.Contains(wire, []byte("secret")) || bytes.Contains(wire, proofOf(false)) {
					t.Errorf("plaintext on the wire: %q", wire)
				}
			})
		})
	}
}

func TestUnconfirmedOfASocket(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	client, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	server, _ := l.Accept()
	if got := unconfirmed(client); got != 0 {
		t.Errorf("%d bytes before the first Write", got)
	}
	for err == nil {
		client.SetWriteDeadline(time.Now().Add(20 * time.Millisecond))
		var n int
		if n, err = client.Write(make([]byte, 1<<20)); n > 0 {
			err = nil
		}
	}
	if got := unconfirmed(client); got == 0 && runtime.GOOS == "linux" && !tunnel.IsPortable {
		t.Error("nothing is unconfirmed although the buffers are full")
	}
	server.Close() // with unread data, which resets the connection
	readErr(client)
	if got := unconfirmed(client); got != 0 {
		t.Errorf("%d bytes after a reset", got)
	}
}
