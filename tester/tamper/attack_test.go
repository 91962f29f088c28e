package tamper

import (
	"bytes"
	"math/rand/v2"
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

func newRand() *rand.Rand { return rand.New(rand.NewPCG(1, 2)) }

func dial(t *testing.T, to netip.AddrPort) net.Conn {
	t.Helper()
	c, err := net.Dial("tcp4", to.String())
	check.NoError(t, err)
	return c
}

// TestCapturedTrafficIsReadableOnlyInPlaintext searches all TCP data and all beacons for names, headers, groups
// and content. They are visible in a plain mesh only.
func TestCapturedTrafficIsReadableOnlyInPlaintext(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name   string
		secure func(*curve.Cert, string) *zyre.Security
	}{{"plain", nil}, {"a list", listed}, {"a passphrase", secret}} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			s := newScene(t, tt.secure)
			s.says(t, "content-in-clear")
			check.NoError(t, s.alice.node.Shout(t.Context(), "GROUP-in-clear", []byte("shout-in-clear"), bytes.Repeat([]byte("long-in-clear "), 10_000)))
			s.await(t, "SHOUT", func() bool { return s.bob.saw(zyre.Shout, s.alice.id) == 1 })
			check.NoError(t, s.bob.node.Leave("GROUP-in-clear"))
			s.await(t, "LEAVE", func() bool { return s.alice.saw(zyre.Leave, s.bob.id) == 1 })
			check.NoError(t, s.bob.node.Close(t.Context()))
			s.await(t, "EXIT", func() bool { return s.alice.saw(zyre.Exit, s.bob.id) == 1 })

			var capture []byte
			for _, c := range s.tape.Sessions() {
				capture = append(append(capture, c.There...), c.Back...)
			}
			connections := len(capture)
			for _, a := range []*actor{s.alice, s.bob} {
				a.mu.Lock()
				capture = append(capture, a.air...)
				a.mu.Unlock()
			}
			if beacons := len(capture) - connections; connections < 100_000 || beacons < 5*22 {
				t.Fatalf("captured %d bytes of connections and %d of beacons", connections, beacons)
			}
			for _, word := range []string{
				"member-1-in-clear", "member-2-in-clear", "HEADER-in-clear", "value-in-clear", "GROUP-in-clear",
				"content-in-clear", "shout-in-clear", "long-in-clear", "tcp://", "DEALER", "ROUTER",
			} {
				if shown := bytes.Contains(capture, []byte(word)); shown != (tt.secure == nil) {
					t.Errorf("%q is there: %v", word, shown)
				}
			}
			if bytes.Contains(capture, []byte("five random words")) {
				t.Error("the passphrase is there")
			}
		})
	}
}

// TestReplays sends the recorded handshake and messages of a peer again, while it is
// there and after it has left.
func TestReplays(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name   string
		secure func(*curve.Cert, string) *zyre.Security
	}{{"a list", listed}, {"a passphrase", secret}} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			s := newScene(t, tt.secure)
			at := s.alice.inbox(t)
			s.says(t, "still here, once")
			again := func() {
				before := s.alice.node.Stats()
				sent := uint64(0)
				for _, c := range s.tape.Sessions() {
					for _, b := range [][]byte{c.There, c.Back, c.There[64:]} {
						replay(t, at, b)
						sent++
					}
				}
				s.await(t, "refusals", func() bool { return s.alice.node.Stats().Refused >= before.Refused+sent })
				if after := s.alice.node.Stats(); after.Refused != before.Refused+sent || after.BadKey == before.BadKey {
					t.Errorf("sent %d: %+v", sent, after)
				}
			}
			again()
			for _, ev := range s.alice.events() {
				if ev.Kind == zyre.Exit || ev.Kind == zyre.Whisper && string(ev.Frames[0]) != "still here, once" {
					t.Errorf("alice got %s", &ev)
				}
			}
			check.NoError(t, s.bob.node.Close(t.Context()))
			s.await(t, "EXIT", func() bool { return s.alice.saw(zyre.Exit, s.bob.id) == 1 })
			again()
			if s.alice.saw(zyre.Enter, s.bob.id) != 1 || s.alice.got("still here, once") != 1 || len(s.alice.node.Peers()) > 0 {
				t.Errorf("after all that: %v", s.alice.events())
			}
		})
	}
}

// TestAReplayedMessageIsNotDeliveredTwice repeats a MESSAGE on its own connection. That ends the
// connection, and the message is not delivered twice. The session ends too, unless bob
// has resumed it on another connection before alice handles the end of the first.
func TestAReplayedMessageIsNotDeliveredTwice(t *testing.T) {
	t.Parallel()
	s := newScene(t, listed)
	s.says(t, "before")
	connections := len(s.tape.Sessions())
	s.repeat.Store(true)
	s.says(t, "comes twice")
	s.await(t, "a new connection", func() bool { return len(s.tape.Sessions()) > connections })
	s.await(t, "a message on it", func() bool {
		_ = s.bob.node.Whisper(t.Context(), s.alice.id, []byte("after")) // fails until they have reconnected
		return s.alice.got("after") > 0
	})
	if n := s.alice.got("comes twice"); n != 1 || s.repeat.Load() {
		t.Errorf("the message arrived %d times", n)
	}
	for _, ev := range s.alice.events() {
		if ev.Kind == zyre.Exit && ev.Reason != zyre.ReasonProtocol {
			t.Errorf("EXIT for reason %s", ev.Reason)
		}
	}
}

// TestAnUnlistedKeyIsRejected attacks with a valid key that is not on the list, or without the
// passphrase, under a new ID and under that of bob.
func TestAnUnlistedKeyIsRejected(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for _, tt := range []struct {
		name   string
		secure func(*curve.Cert, string) *zyre.Security
	}{{"a list", listed}, {"a passphrase", secret}} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			s := newScene(t, tt.secure)
			key := s.alice.cert.PublicKey()
			for _, id := range []zre.ID{{0xEE, 1}, s.bob.id, s.alice.id} {
				c, err := s.connects(t, s.eve, id, key)
				if err == nil {
					c.Close()
				}
				if !refusedWith(err, curve.StatusRefused) {
					t.Errorf("as %s: %v", id, err)
				}
			}
			// Bob's public key is in his beacons, but useless without the secret one.
			if _, err := s.connects(t, s.eve, s.bob.id, s.bob.cert.PublicKey()); err == nil {
				t.Error("let in by another key than alice's")
			}
			s.await(t, "refusals", func() bool { return s.alice.node.Stats().Refused >= 4 })
			if st := s.alice.node.Stats(); st.Unauthorized != 3 || st.BadKey != 1 {
				t.Errorf("%+v", st)
			}
			// A complete node that accepts everybody, and takes bob's ID.
			eve, err := zyre.Start(t.Context(), zyre.Config{
				Name: "eve", ID: s.bob.id, Interface: "lo", BeaconPort: s.alice.port, Interval: interval,
				Security: &zyre.Security{Cert: s.eve, Allow: zyre.AllowAny},
			})
			check.NoError(t, err)
			defer func() { check.NoError(t, eve.Close(t.Context())) }()
			s.undisturbed(t, 8)
			if peers := eve.Peers(); len(peers) > 0 {
				t.Errorf("eve has met %v", peers)
			}
		})
	}
}

// TestAStolenID attacks as a member, which may connect, but cannot take bob's ID.
func TestAStolenID(t *testing.T) {
	t.Parallel()
	s := newScene(t, anybody)
	for _, key := range []curve.Key{s.eve.PublicKey(), s.bob.cert.PublicKey()} {
		c, err := s.connects(t, s.eve, s.bob.id, s.alice.cert.PublicKey())
		check.NoError(t, err)
		gone := make(chan error, 1)
		c.Start(silent{gone})
		hello := zre.Msg{Kind: zre.KindHello, Seq: 1, Hello: &zre.Hello{
			Endpoint: "tcp://" + s.bob.proxy.Addr().String(), Name: "eve",
			Headers: zre.Headers{{Name: "X-PUBLICKEY", Value: key.String()}},
		}}
		c.Queue(zre.AppendHead(nil, &hello), nil)
		for seq := uint16(2); seq < 6; seq++ {
			m := zre.Msg{Kind: zre.KindWhisper, Seq: seq, Content: [][]byte{[]byte("of bob")}}
			c.Queue(zre.AppendHead(nil, &m), m.Content)
		}
		bye := zre.Msg{Kind: zre.KindGoodbye, Seq: 6}
		c.Queue(zre.AppendHead(nil, &bye), nil)
		c.Flush()
		select {
		case <-gone:
		case <-time.After(20 * time.Second):
			t.Error("alice keeps the connection")
			c.Close()
			<-gone
		}
	}
	s.undisturbed(t, 4)
}

// TestForgedBeacons sends beacons in bob's name: that he leaves, has another key or
// address, or has no security. It also announces another node at his address.
func TestForgedBeacons(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for _, tt := range []struct {
		name   string
		secure func(*curve.Cert, string) *zyre.Security
	}{{"a list", listed}, {"a passphrase", secret}, {"anybody", anybody}} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			s := newScene(t, tt.secure)
			bob, eve := s.bob.cert.PublicKey(), s.eve.PublicKey()
			nobody, own := s.alice.proxy.Addr().Port(), s.bob.proxy.Addr().Port()
			for range 3 {
				for _, b := range []zre.Beacon{
					{ID: s.bob.id, Secure: true, Key: bob}, {ID: s.bob.id},
					{ID: s.bob.id, Secure: true, Key: eve, Port: nobody}, {ID: s.bob.id, Secure: true, Key: eve, Port: own},
					{ID: s.bob.id, Secure: true, Key: bob, Port: nobody}, {ID: s.bob.id, Port: nobody},
					{ID: zre.ID{0xEE}, Secure: true, Key: bob, Port: own}, {ID: zre.ID{0xEF}, Secure: true, Key: eve, Port: own},
				} {
					s.alice.beaconSocket.Send(b.Append(nil))
				}
				<-time.After(interval)
			}
			s.undisturbed(t, 8)
		})
	}
}
