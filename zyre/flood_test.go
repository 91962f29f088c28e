package zyre

import (
	"context"
	"errors"
	"net"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// A thousand silent clients and ten thousand that send garbage cost a node little memory. It
// serves its peers, and accepts new ones, all the time.
func TestHostileClients(t *testing.T) {
	long.Only(t)
	alice, bob := pair(t, loopbackConfig(t))
	target := strings.TrimPrefix(alice.Endpoints()[0], "tcp://")
	defer debug.SetGCPercent(debug.SetGCPercent(100)) // memory includes garbage
	before := memory()

	var silent []net.Conn
	defer func() {
		for _, c := range silent {
			c.Close()
		}
	}()
	for range 1000 {
		c, err := net.Dial("tcp", target)
		send(t, err)
		silent = append(silent, c)
	}

	const attacks, parallel = 10_000, 16
	var attackers sync.WaitGroup
	for i := range parallel {
		attackers.Go(func() {
			for k := i; k < attacks; k += parallel {
				nonsense[k%len(nonsense)].attack(t, target)
			}
		})
	}
	ended := make(chan struct{})
	go func() { attackers.Wait(); close(ended) }()
	served := 0
	for ; ; served++ {
		select {
		case <-ended:
		default:
			roundTrip(t, alice, bob)
			continue
		}
		break
	}
	carol := startReal(t, Config{Name: "carol", Interface: "lo", BeaconPort: -1, Peers: alice.Endpoints()})
	awaitConnected(t, carol, alice)
	roundTrip(t, carol, alice)
	if grown := memory() - before; grown > 64<<20 {
		t.Errorf("%d KiB more memory", grown>>10)
	}
	s := alice.Stats()
	t.Logf("%d round trips meanwhile; %d KiB more memory; %+v", served, (memory()-before)>>10, s)
	if served < 100 || s.Peers != 2 || s.Refused == 0 {
		t.Errorf("%d round trips, %+v", served, s)
	}
}

// memory returns the memory of the process, in bytes. Here, that includes the clients.
func memory() int {
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int(m.Sys - m.HeapReleased)
}

// roundTrip sends a whisper from a to b and back.
func roundTrip(t *testing.T, a, b *Node) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	send(t, a.Whisper(ctx, b.ID(), []byte("there")))
	awaitEvent(t, b, Whisper, a)
	send(t, b.Whisper(ctx, a.ID(), []byte("and back")))
	awaitEvent(t, a, Whisper, b)
}

// nonsense contains invalid inputs.
var nonsense = []hostile{
	raw("\x00"),
	raw("GET / HTTP/1.1\r\nHost: x\r\n\r\n"),
	raw(strings.Repeat("\xFF", 64)),
	raw("\xFF\x00\x00\x00\x00\x00\x00\x00\x01\x7F\x03\x00NULL"),
	raw(opening(nil)), // no identity
	raw(opening([]byte("\x01sixteen bytes.."))),
	raw(string(opening([]byte("\x01one of 17 bytes."))) + "\x02\x7F\xFF\xFF\xFF\xFF\xFF\xFF\xFF"), // a frame of 2^63-1 bytes
	raw(string(opening([]byte("\x01one of 17 bytes,"))) + "\x02\x00\x00\x00\x00\x03\xFF\xFF\xFF"), // one of 64 MiB that never comes
	raw(string(opening([]byte("\x01one of 17 bytes;"))) + strings.Repeat("\x01\x00", 2000)),       // a message of 2000 frames
	dealer("\xAA\xA1\x01\x02\x00"),                            // HELLO cut short
	dealer("\xAA\xA1\x01\x02\x00\x01\x03abc\xFF\xFF\xFF\xFF"), // four billion groups
	dealer("\xAA\xA1\x02\x02\x00\x01"),                        // WHISPER without HELLO
	dealer("not ZRE at all"),
	dealer("\xAA\xA1\x04\x02\x00\x01\x00\x00"), // JOIN of an empty group
}

type hostile interface {
	attack(t *testing.T, target string)
}

// dialHostile connects, or returns nil. On a busy host, a later client can displace the connection before Dial returns.
func dialHostile(t *testing.T, target string) net.Conn {
	c, err := net.Dial("tcp", target)
	if err != nil && !errors.Is(err, syscall.ECONNRESET) {
		t.Error(err)
	}
	return c
}

// raw is sent unchanged, in place of a greeting.
type raw string

func (r raw) attack(t *testing.T, target string) {
	c := dialHostile(t, target)
	if c == nil {
		return
	}
	defer c.Close()
	_, _ = c.Write([]byte(r))
}

// dealer is sent as a message after a correct handshake.
type dealer string

func (d dealer) attack(t *testing.T, target string) {
	nc := dialHostile(t, target)
	if nc == nil {
		return
	}
	id := zre.AppendIdentity(nil, randomID())
	c, err := link.Open(nc, false, link.Config{Socket: link.Dealer, Identity: id})
	if err != nil {
		return // a later client displaced it
	}
	g := &goneHandler{gone: make(chan error, 1)}
	c.Queue([]byte(d), [][]byte{[]byte("content")})
	c.Start(g)
	c.CloseAfterFlush(time.Now().Add(waitTimeout))
	if err := <-g.gone; err != nil && errors.Is(err, link.ErrProtocol) {
		t.Error(err)
	}
}

// goneHandler waits for the end of a connection.
type goneHandler struct{ gone chan error }

func (*goneHandler) Receive(*link.Conn, *link.Batch)  {}
func (*goneHandler) Wrote(*link.Conn, int, int)       {}
func (g *goneHandler) Closed(_ *link.Conn, err error) { g.gone <- err }
