package link

import (
	"bytes"
	"errors"
	"net"
	"os"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/tunnel"
)

// exactConn claims to be a connection of a simulated network, whose writes return exact counts.
type exactConn struct{ net.Conn }

func (exactConn) Unconfirmed() int { return 0 }

// windowsConn reports 0 bytes for a write that reaches its deadline, and reads at a limited rate.
type windowsConn struct {
	net.Conn
	bytesPerSecond atomic.Int64 // 0 for no limit
}

func (c *windowsConn) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		n = 0
	}
	return n, err
}

func (c *windowsConn) Read(b []byte) (int, error) {
	rate := int(c.bytesPerSecond.Load())
	if rate == 0 {
		return c.Conn.Read(b)
	}
	<-time.After(100 * time.Millisecond)
	return c.Conn.Read(b[:min(len(b), rate/10)])
}

// readSlowly reads size bytes a second until the connection ends.
func readSlowly(nc net.Conn, size int) {
	for b := make([]byte, size); ; <-time.After(time.Second) {
		if _, err := nc.Read(b); err != nil {
			return
		}
	}
}

func TestSlowPeerIsDistinguishedFromDead(t *testing.T) {
	for _, c := range []struct {
		name           string
		isExact        bool
		bytesPerSecond int
		least, most    int // reports of progress in 10 s
	}{
		{"exact/slow", true, 1, 5, 11},
		{"exact/dead", true, 0, 0, 0},
		{"inexact/slow", false, 1000, 2, 3},
		{"inexact/dead", false, 0, 0, 0},
	} {
		if c.isExact && tunnel.IsPortable {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				client, server := net.Pipe()
				if c.isExact {
					server = exactConn{server}
				}
				d, a := shake(t, client, server, dealer, router)
				r := newTape()
				a.Start(r)
				if c.bytesPerSecond > 0 {
					go readSlowly(client, c.bytesPerSecond)
				}
				a.Queue([]byte("head"), [][]byte{make([]byte, 50_000)})
				a.Flush()
				<-time.After(10*time.Second + time.Millisecond)
				synctest.Wait()
				if progress := len(r.wrote); progress < c.least || progress > c.most {
					t.Errorf("progress reported %d times in 10 s, want %d to %d", progress, c.least, c.most)
				}
				if msgs, bytes := a.Queued(); msgs != 1 || bytes != 50_004 {
					t.Errorf("%d messages, %d bytes queued", msgs, bytes)
				}
				a.Close()
				d.Close()
				if err := r.end(t); err != nil {
					t.Error(err)
				}
				<-time.After(2 * time.Second) // the last read
			})
		})
	}
}

// A write that takes many seconds corrupts nothing where a deadline would lose the count of its bytes.
func TestASlowWriteArrivesIntactWithoutExactCounts(t *testing.T) {
	test := func(t *testing.T, dialing, accepting Config) {
		synctest.Test(t, func(t *testing.T) {
			client, server := net.Pipe()
			slow := &windowsConn{Conn: server}
			d, a := shake(t, &windowsConn{Conn: client}, slow, dialing, accepting)
			slow.bytesPerSecond.Store(10_000)
			sent, got := newTape(), newTape()
			d.Start(sent)
			a.Start(got)
			body := randomBytes(50_000)
			d.Queue([]byte("head"), [][]byte{body})
			d.Flush()
			<-time.After(time.Minute)
			sameMessage(t, got.message(t), "head", string(body))
			d.Close()
			a.Close()
			<-time.After(time.Second) // the last read
		})
	}
	t.Run("plain", func(t *testing.T) { test(t, dealer, router) })
	t.Run("boxes", func(t *testing.T) {
		dialing, accepting := curveConfigs(t)
		test(t, dialing, accepting)
	})
	overCiphers(t, test)
}

// largestWrite records the size of the largest write since it was last reset.
type largestWrite struct {
	net.Conn
	size atomic.Int64
}

func (c *largestWrite) Write(b []byte) (int, error) {
	c.size.Store(max(c.size.Load(), int64(len(b))))
	return c.Conn.Write(b)
}

func TestPiecesFollowTheThroughput(t *testing.T) {
	client, server := tcp(t)
	watched := &largestWrite{Conn: client}
	d, a := shake(t, watched, server, dealer, router)
	sent, got := newTape(), newTape()
	d.Start(sent)
	a.Start(got)
	defer d.Close()
	defer a.Close()
	send := func(size int) int64 {
		watched.size.Store(0)
		d.Queue(nil, [][]byte{make([]byte, size)})
		d.Flush()
		sent.written(t, 1)
		got.message(t)
		return watched.size.Load()
	}
	if largest := send(30_000); largest != minPiece {
		t.Errorf("a new connection wrote %d bytes at once, want %d", largest, minPiece)
	}
	if largest := send(900_000); largest <= minPiece || largest > maxPiece {
		t.Errorf("a fast connection wrote at most %d bytes at once, want more than %d, up to %d", largest, minPiece, maxPiece)
	}
}

// A link that was fast may have become slow, and a large piece would then hide its progress.
func TestPiecesAreSmallAgainAfterAPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, server := net.Pipe()
		watched := &largestWrite{Conn: client}
		d, a := shake(t, watched, server, dealer, router)
		sent, got := newTape(), newTape()
		d.Start(sent)
		a.Start(got)
		defer d.Close()
		defer a.Close()
		d.Queue(nil, [][]byte{make([]byte, 900_000)})
		d.Flush()
		got.message(t)
		<-time.After(10 * time.Second)
		if largest := watched.size.Swap(0); largest <= minPiece {
			t.Fatalf("the burst was written in pieces of at most %d bytes, want more than %d", largest, minPiece)
		}
		d.Queue(nil, [][]byte{make([]byte, 30_000)})
		d.Flush()
		got.message(t)
		if largest := watched.size.Load(); largest != minPiece {
			t.Errorf("after a pause, the connection wrote %d bytes at once, want %d", largest, minPiece)
		}
	})
}

func TestRecentBytesAreForgotten(t *testing.T) {
	r := recentBytes{count: 1 << 20}
	if got := r.at(2 * recentHalfLife); got != 1<<18 {
		t.Errorf("after two half-lives, %d of %d bytes count", got, 1<<20)
	}
	if got := r.at(time.Hour); got != 0 {
		t.Errorf("after an hour, %d bytes count", got)
	}
}

func TestFirstBytes(t *testing.T) {
	for limit, want := range map[int]string{1: "a", 2: "ab", 3: "ab|c", 5: "ab|cde", 9: "ab|cde"} {
		got := firstBytes(net.Buffers{[]byte("ab"), []byte("cde")}, limit)
		if text := string(bytes.Join(got, []byte("|"))); text != want {
			t.Errorf("the first %d bytes are %q, want %q", limit, text, want)
		}
	}
}
