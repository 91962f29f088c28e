package zyre

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// tamperingNetwork is a network that changes, cuts, repeats and swaps some of the bytes that
// dialed connections send.
type tamperingNetwork struct {
	*memHost
	mu   sync.Mutex
	rnd  *rand.Rand // guarded by mu
	left int        // number of changes to make; guarded by mu
	made int        // guarded by mu
}

func (m *tamperingNetwork) dial(_ context.Context, eps []zre.Endpoint, cfg link.Config) (*link.Conn, error) {
	nc := m.connect(eps[0])
	if nc == nil {
		return nil, errors.New("nobody there")
	}
	return link.Open(&meddled{Conn: nc, m: m}, false, cfg)
}

type meddled struct {
	net.Conn
	m    *tamperingNetwork
	last []byte
}

func (c *meddled) Write(b []byte) (int, error) {
	n := len(b)
	if _, err := c.Conn.Write(c.m.change(b, c.last)); err != nil {
		return 0, err
	}
	c.last = append(c.last[:0], b...)
	return n, nil
}

// change returns what arrives in place of b.
func (m *tamperingNetwork) change(b, last []byte) []byte {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.left == 0 || m.rnd.IntN(5) > 0 {
		return b
	}
	m.left--
	m.made++
	out := append([]byte{}, b...)
	switch at := m.rnd.IntN(len(out)); m.rnd.IntN(4) {
	case 0:
		out[at] ^= 1 << m.rnd.IntN(8)
	case 1:
		out = append(out[:at], out[min(len(out), at+1+m.rnd.IntN(40)):]...)
	case 2:
		out = append(out, b...)
	case 3:
		out = append(out, last...)
	}
	return out
}

// No changed byte reaches an application, and the nodes are connected again afterwards.
func TestMutatedSecureConnections(t *testing.T) {
	for seed := range long.Pick[uint64](3, 20) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := newLAN()
				air := &tamperingNetwork{memHost: l.host(), rnd: rand.New(rand.NewPCG(seed, 1)), left: 15}
				sec := &Security{Allow: AllowAny}
				alice, err := start(t.Context(), Config{Name: "alice", Security: sec}, air)
				send(t, err)
				defer alice.Close(t.Context())
				bob := l.start(t, Config{Name: "bob", Security: sec})
				for i := range 400 {
					<-time.After(50 * time.Millisecond)
					ctx, cancel := context.WithTimeout(t.Context(), time.Second)
					_ = alice.Whisper(ctx, bob.ID(), []byte(fmt.Sprint("message ", i))) // fails while bob is not connected
					cancel()
				}
				// A changed length swallows the following messages, until Expired has
				// passed.
				<-time.After(45 * time.Second)
				air.mu.Lock()
				made := air.made
				air.mu.Unlock()
				if made < 10 {
					t.Errorf("only %d changes were made", made)
				}
				send(t, alice.Whisper(t.Context(), bob.ID(), []byte("message 400")))
				last := -1
				until(t, bob, "the last whisper", func(ev *Event) bool {
					var i int
					if ev.Kind != Whisper {
						return false
					}
					text := string(ev.Frames[0])
					if _, err := fmt.Sscanf(text, "message %d", &i); err != nil || i <= last || strings.TrimSpace(text) != fmt.Sprint("message ", i) {
						t.Errorf("%q after message %d", text, last)
					}
					last = i
					return i == 400
				})
			})
		})
	}
}
