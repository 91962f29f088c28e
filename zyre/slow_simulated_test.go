package zyre_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

var slowLinks = map[string]zyretest.Link{
	"1Mbit":  {Rate: 125_000, Delay: 5 * time.Millisecond, Loss: 0.01},
	"64kbit": {Rate: 8000},
	"rtt1s":  {Rate: 125_000, Delay: 500 * time.Millisecond},
}

// station is a simulated node in the group G that keeps its events.
type station struct {
	host *zyretest.Host
	*zyre.Node
	mu     sync.Mutex
	events []zyre.Event

	pauseUntil atomic.Pointer[time.Time] // its application receives no further event before then
}

func addStation(lan *zyretest.LAN, name string, cfg zyre.Config) *station {
	s := new(station)
	cfg.Name = name
	cfg.Groups = []string{"G"}
	s.host = lan.Host(name, func(ctx context.Context, _ string) error {
		cfg := cfg
		if wrap, ok := cfg.Network.(wrapNetwork); ok {
			simulated, err := virtual.Choose(ctx, nil)
			if err != nil {
				return err
			}
			cfg.Network = wrap.apply(simulated)
		}
		node, err := zyre.Start(ctx, cfg)
		if err != nil {
			return err
		}
		defer node.Close(ctx)
		s.Node = node
		for ev := range node.Events(ctx) {
			s.mu.Lock()
			s.events = append(s.events, ev)
			s.mu.Unlock()
			if until := s.pauseUntil.Load(); until != nil {
				time.Sleep(time.Until(*until))
			}
		}
		return nil
	})
	return s
}

func (s *station) got(kind zyre.EventKind) (events []zyre.Event) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, ev := range s.events {
		if ev.Kind == kind {
			events = append(events, ev)
		}
	}
	return events
}

func (s *station) want(t *testing.T, kind zyre.EventKind, count int) {
	t.Helper()
	if got := s.got(kind); len(got) != count {
		t.Errorf("%s has %d events %v, want %d", s.Name(), len(got), kind, count)
	}
}

type pairTest func(t *testing.T, lan *zyretest.LAN, ann, bob *station)

// overLink runs a test with two nodes that have connected over a link.
func overLink(t *testing.T, link zyretest.Link, cfg zyre.Config, test pairTest) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addStation(lan, "ann", cfg)
		bob := addStation(lan, "bob", cfg)
		lan.SetLink(ann.host, bob.host, link)
		lan.SetLink(bob.host, ann.host, link)
		time.Sleep(15 * time.Second)
		test(t, lan, ann, bob)
	})
}

// overSlowLinks runs a test on each slow link, with and without security. A quick run picks one of the two.
func overSlowLinks(t *testing.T, test pairTest) {
	for name, link := range slowLinks {
		for _, security := range variants(t.Name()+name, nil, &zyre.Security{Allow: zyre.AllowAny}) {
			t.Run(fmt.Sprint(name, "/secure=", security != nil), func(t *testing.T) {
				overLink(t, link, zyre.Config{Security: security}, test)
			})
		}
	}
}

func TestCloseWaitsWhileTransferProgresses(t *testing.T) {
	overSlowLinks(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *station) {
		ann.Whisper(t.Context(), bob.ID(), make([]byte, 2<<20))
		for range 3000 {
			ann.Whisper(t.Context(), bob.ID(), make([]byte, 100))
		}
		if err := ann.Close(t.Context()); err != nil {
			t.Error(err)
		}
		bob.want(t, zyre.Whisper, 3001)
		time.Sleep(2 * time.Second)
		if exits := bob.got(zyre.Exit); len(exits) != 1 || exits[0].Reason != zyre.ReasonGoodbye {
			t.Errorf("exits: %v", exits)
		}
		ann.want(t, zyre.Evasive, 0)
		bob.want(t, zyre.Evasive, 0)
	})
}

func TestCloseReportsUndeliveredMessages(t *testing.T) {
	for _, end := range []func(*zyretest.Host){(*zyretest.Host).Stop, (*zyretest.Host).Kill, (*zyretest.Host).PowerOff} {
		overLink(t, slowLinks["1Mbit"], zyre.Config{}, func(t *testing.T, _ *zyretest.LAN, ann, bob *station) {
			ann.Whisper(t.Context(), bob.ID(), make([]byte, 200_000)) // the network accepts it immediately
			closed := make(chan error)
			go func() { closed <- ann.Close(t.Context()) }()
			time.Sleep(time.Second)
			end(bob.host)
			ended := time.Now()
			err := <-closed
			if !errors.Is(err, zyre.ErrUnconfirmed) || !strings.Contains(err.Error(), `1 to "bob"`) {
				t.Errorf("Close returns %v", err)
			}
			if took := time.Since(ended); took > 32*time.Second {
				t.Errorf("Close waits %v without progress", took)
			}
		})
	}
}

func TestASecondCloseThatDropsMessagesFails(t *testing.T) {
	overLink(t, slowLinks["1Mbit"], zyre.Config{}, func(t *testing.T, _ *zyretest.LAN, ann, bob *station) {
		ann.Whisper(t.Context(), bob.ID(), make([]byte, 2<<20))
		first := make(chan error)
		go func() { first <- ann.Close(t.Context()) }()
		time.Sleep(time.Second)
		canceled, cancel := context.WithCancel(t.Context())
		cancel()
		if err := ann.Close(canceled); !errors.Is(err, context.Canceled) {
			t.Errorf("the second Close returns %v", err)
		}
		if err := <-first; !errors.Is(err, zyre.ErrUnconfirmed) {
			t.Errorf("the first Close returns %v", err)
		}
	})
}

func TestLongMessagesInBothDirections(t *testing.T) {
	overSlowLinks(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *station) {
		ann.Whisper(t.Context(), bob.ID(), make([]byte, long.Pick(1<<20, 5<<20)))
		bob.Whisper(t.Context(), ann.ID(), make([]byte, long.Pick(1<<19, 2<<20)))
		time.Sleep(long.Pick(3*time.Minute, 12*time.Minute))
		for _, s := range []*station{ann, bob} {
			s.want(t, zyre.Whisper, 1)
			s.want(t, zyre.Evasive, 0)
			s.want(t, zyre.Exit, 0)
		}
	})
}

func TestABusySenderSurvivesAnOutage(t *testing.T) {
	overSlowLinks(t, func(t *testing.T, lan *zyretest.LAN, ann, bob *station) {
		for range 30 {
			ann.Whisper(t.Context(), bob.ID(), make([]byte, 100_000))
		}
		closed := make(chan error, 1)
		go func() { closed <- ann.Close(t.Context()) }()
		time.Sleep(3 * time.Second)
		lan.Partition(ann.host)
		time.Sleep(25 * time.Second)
		lan.Heal()
		if err := <-closed; err != nil {
			t.Error(err)
		}
		bob.want(t, zyre.Whisper, 30)
		ann.want(t, zyre.Exit, 0)
	})
}

func TestSessionsResumeOverSlowLinks(t *testing.T) {
	overSlowLinks(t, func(t *testing.T, lan *zyretest.LAN, ann, bob *station) {
		ann.Whisper(t.Context(), bob.ID(), []byte("hello"))
		lan.Reset(ann.host, bob.host)
		time.Sleep(time.Minute)
		bob.want(t, zyre.Whisper, 1)
		bob.want(t, zyre.Exit, 0)
		ann.want(t, zyre.Exit, 0)
	})
}

// The inboxes are muted, because a short report would get through whole, and count as a contact.
func TestTrickledBytesDoNotKeepAPeerAlive(t *testing.T) {
	var isMuted atomic.Bool
	mute := wrapNetwork{apply: func(simulated zyre.Network) zyre.Network { return mutableInbox{simulated, &isMuted} }}
	overLink(t, zyretest.Link{}, zyre.Config{Network: mute}, func(t *testing.T, lan *zyretest.LAN, ann, bob *station) {
		isMuted.Store(true)
		lan.SetLink(ann.host, bob.host, zyretest.Link{Rate: 10})
		ann.Whisper(t.Context(), bob.ID(), make([]byte, 100_000))
		time.Sleep(latestExit)
		if exits := bob.got(zyre.Exit); len(exits) != 1 || exits[0].Reason != zyre.ReasonExpired {
			t.Errorf("exits: %v", exits)
		}
	})
}

// mutableInbox is a network whose accepted connections discard what is written to them while isMuted is set.
type mutableInbox struct {
	zyre.Network
	isMuted *atomic.Bool
}

func (n mutableInbox) Listen(network, address string) (net.Listener, error) {
	l, err := n.Network.Listen(network, address)
	return mutableListener{l, n.isMuted}, err
}

type mutableListener struct {
	net.Listener
	isMuted *atomic.Bool
}

func (l mutableListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return mutableConn{conn, l.isMuted}, err
}

type mutableConn struct {
	net.Conn
	isMuted *atomic.Bool
}

func (c mutableConn) Write(p []byte) (int, error) {
	if c.isMuted.Load() {
		return len(p), nil
	}
	return c.Conn.Write(p)
}

// wrapNetwork is a Config.Network that addStation replaces with a wrapper of the host's network.
type wrapNetwork struct {
	zyre.Network
	apply func(simulated zyre.Network) zyre.Network
}
