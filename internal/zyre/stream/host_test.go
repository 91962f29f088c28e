package stream

import (
	"errors"
	"net"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/node"
)

func TestListenAddresses(t *testing.T) {
	runMesh(t, false, func(t *testing.T, m *testMesh) {
		ann := m.add("ann")
		own := addressOf(ann.id(), 0).Addr().String()
		for host, want := range map[string]error{
			"": nil, "0.0.0.0": nil, "::": nil, "Ann": nil, ann.id().String(): nil, own: nil,
			"bob": syscall.EADDRNOTAVAIL, "localhost": syscall.EADDRNOTAVAIL, "127.0.0.1": syscall.EADDRNOTAVAIL,
		} {
			l, err := ann.Listen("tcp4", net.JoinHostPort(host, "80"))
			if want != nil {
				wantError(t, host, err, want)
				continue
			}
			if err != nil || l.Addr().String() != "["+own+"]:80" {
				t.Fatalf("%q: %v, %v", host, l, err)
			}
			_, err = ann.Listen("tcp6", ":80")
			wantError(t, "port in use", err, syscall.EADDRINUSE)
			l.Close()
		}
		_, err := ann.Listen("unix", ":80")
		wantError(t, "unix", err, net.UnknownNetworkError("unix"))
	})
}

func TestListenChoosesFreePorts(t *testing.T) {
	runMesh(t, false, func(t *testing.T, m *testMesh) {
		ann := m.add("ann")
		taken, _ := ann.Listen("tcp", ":32768")
		for want := 32769; want <= 65535; want++ {
			if l, err := ann.Listen("tcp", ":0"); err != nil || l.Addr().(*net.TCPAddr).Port != want {
				t.Fatalf("got %v, %v, want port %d", l, err, want)
			}
		}
		_, err := ann.Listen("tcp", ":0")
		wantError(t, "all ports in use", err, syscall.EADDRINUSE)
		taken.Close()
		if l, err := ann.Listen("tcp", ":0"); err != nil || l.Addr().(*net.TCPAddr).Port != 32768 {
			t.Errorf("got %v, %v, want the freed port", l, err)
		}
	})
}

func TestListenerClose(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, m *testMesh) {
		ann, bob, l := m.pair()
		dialed, accepted := ann.connectTo(l)
		queued, _ := ann.Dial(t.Context(), "tcp", "bob:80")
		bob.sockets()
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
		wantError(t, "queued stream", readErr(queued), syscall.ECONNRESET)
		wantError(t, "queued stream again", readErr(queued), syscall.ECONNRESET)
		wantError(t, "Dial", ann.try("bob:80"), syscall.ECONNREFUSED)
		if err := errors.Join(writeErr(dialed), readErr(accepted)); err != nil {
			t.Errorf("accepted stream: %v", err)
		}
		next, _ := bob.Listen("tcp", ":80")
		wantError(t, "second Close", l.Close(), net.ErrClosed)
		ann.connectTo(next)
		result := inBackground(func() error { _, err := next.Accept(); return err })
		next.Close()
		wantError(t, "Accept", <-result, net.ErrClosed)
	})
}

func TestAcceptSkipsAbortedStreams(t *testing.T) {
	runMesh(t, false, func(t *testing.T, m *testMesh) {
		ann, bob, l := m.pair()
		eve := m.add("eve")
		for range 3 {
			eve.try("bob:80")
			bob.sockets()
			bob.PeerExited(eve.id(), node.ReasonRevoked)
		}
		if queued := len(l.(*listener).queue); queued != 1 {
			t.Errorf("%d aborted streams are queued, want only the last", queued)
		}
		result := inBackground(func() error {
			accepted, _ := l.Accept()
			return writeErr(accepted)
		})
		ann.try("bob:80")
		if err := <-result; err != nil {
			t.Error(err)
		}
	})
}

func TestLimitsOnStreams(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, m *testMesh) {
		ann, bob, l := m.pair()
		carol, dave := m.add("carol"), m.add("dave")
		ann.cfg.PerPeer = 2
		bob.cfg.PerPeer = 3
		bob.cfg.Inbound = 6
		for _, c := range []struct {
			client *testNode
			count  int
			want   error
		}{{ann, 2, errTooMany}, {carol, 3, preamble.TooManyStreams}, {dave, 1, preamble.TooManyStreams}} {
			for range c.count {
				c.client.connectTo(l)
			}
			wantError(t, c.client.cfg.Self.Name, c.client.try("bob:80"), c.want)
		}
		back, _ := ann.Listen("tcp", ":80")
		bob.connectTo(back) // the other direction is counted separately
	})
}

func TestClosedStreamsMakeRoom(t *testing.T) {
	for name, limit := range map[string]func(*Config){
		"per peer": func(cfg *Config) { cfg.PerPeer = 2 },
		"in total": func(cfg *Config) { cfg.Inbound = 2 },
	} {
		runMesh(t, true, func(t *testing.T, m *testMesh) {
			ann, bob, l := m.pair()
			limit(&bob.cfg)
			_, open := ann.connectTo(l)
			for range 3 {
				_, accepted := ann.connectTo(l)
				accepted.Close() // ann never closes her end
				<-time.After(time.Second)
			}
			if got := bob.sockets(); got != 2 || writeErr(open) != nil {
				t.Errorf("%s: %d sockets, %v", name, got, writeErr(open))
			}
		})
	}
}

func TestDialAtTheLimitWaitsForAClosedStream(t *testing.T) {
	runMesh(t, true, func(t *testing.T, m *testMesh) {
		ann, _, l := m.pair()
		ann.cfg.PerPeer = 1
		queued := new(atomic.Int64)
		ann.wrap = func(nc net.Conn) net.Conn { return backlogged{nc.(*pipe), queued} }
		dialed, _ := ann.connectTo(l)
		start := time.Now()
		wantError(t, "while the stream is open", ann.try("bob:80"), errTooMany)
		wantElapsed(t, "Dial", start, 0)
		dialed.Close()
		dialed, _ = ann.connectTo(l)
		queued.Store(1)
		dialed.Close()
		start = time.Now()
		wantError(t, "while data is undelivered", ann.try("bob:80"), errTooMany)
		wantElapsed(t, "Dial", start, timeout)
	})
}

func TestLimitsOnHandshakes(t *testing.T) {
	runMesh(t, false, func(t *testing.T, m *testMesh) {
		ann, bob, l := m.pair()
		eve := m.add("eve")
		for i := range 65 {
			if _, err := eve.Open(t.Context(), bob.id()); (err == nil) != (i < 64) {
				t.Fatalf("half-open handshake %d: %v", i, err)
			}
		}
		ann.connectTo(l)
		<-time.After(timeout)
		if got := bob.sockets(); got != 1 {
			t.Fatalf("%d sockets after the timeout", got)
		}
		gate := make(chan struct{})
		eve.wrap = func(nc net.Conn) net.Conn { return gated{nc, gate} }
		var results []<-chan error
		for range 40 {
			results = append(results, inBackground(func() error { return eve.try("bob:81") }))
		}
		if got := eve.sockets(); got != 32 {
			t.Errorf("%d concurrent dials", got)
		}
		close(gate)
		for _, result := range results {
			wantError(t, "queued dial", <-result, syscall.ECONNREFUSED)
		}
	})
}

// setRules gives n a roster with all nodes of the mesh.
func (n *testNode) setRules(text string) {
	var members []access.Member
	for _, other := range n.mesh.nodes {
		members = append(members, access.Member{Key: other.cfg.Self.Key, Name: other.cfg.Self.Name})
	}
	rules, _ := access.ParseRules(text)
	n.cfg.Guard.SetPolicy(access.OfRoster(members, nil, rules))
	n.ApplyPolicy()
}

func TestEachEndEnforcesBothRules(t *testing.T) {
	const call, serve = "ann call port:80\n", "bob serve port:80\n"
	for rules, want := range map[string]string{call: `bob may not serve "port:80"`, serve: `ann may not call "port:80"`} {
		for end := range 2 {
			runMesh(t, true, func(t *testing.T, m *testMesh) {
				ann, bob, l := m.pair()
				ann.setRules(call + serve)
				bob.setRules(call + serve)
				dialed, accepted := ann.connectTo(l)
				m.nodes[end].setRules(rules)
				conns := []*Conn{dialed, accepted}
				wantError(t, "other end", readErr(conns[1-end]), syscall.ECONNRESET)
				for _, err := range []error{readErr(conns[end]), ann.try("bob:80")} {
					if !errors.Is(err, access.ErrDenied) || !strings.Contains(err.Error(), want) {
						t.Errorf("end %d: %v, want %s", end, err, want)
					}
				}
				m.nodes[end].setRules(call + serve)
				ann.connectTo(l)
			})
		}
	}
}

func TestRulesApplyToListenersAndHandshakes(t *testing.T) {
	runMesh(t, true, func(t *testing.T, m *testMesh) {
		ann, bob, _ := m.pair()
		bob.setRules("* * port:80")
		_, err := bob.Listen("tcp", ":81")
		wantError(t, "Listen", err, access.ErrDenied)
		ann.wrap = func(nc net.Conn) net.Conn { return silent{nc} }
		result := inBackground(func() error { return ann.try("bob:80") })
		bob.setRules("* * port:80, port:81")
		if _, err := bob.Listen("tcp", ":81"); err != nil || bob.sockets() != 1 {
			t.Errorf("%d handshakes after more was allowed: %v", bob.sockets(), err)
		}
		ann.setRules("* * port:81")
		wantError(t, "handshake", <-result, access.ErrDenied)
		wantError(t, "before the peer is known", ann.try("nobody:80"), access.ErrDenied)
	})
}

func TestRevokeAffectsOnlyItsKey(t *testing.T) {
	runMesh(t, true, func(t *testing.T, m *testMesh) {
		ann, bob, l := m.pair()
		dialed, accepted := ann.connectTo(l)
		_, other := m.add("carol").connectTo(l)
		dialed.Write([]byte("ab"))
		readErr(accepted)
		bob.Revoke(ann.cfg.Self.Key)
		wantError(t, "decrypted data", readErr(accepted), errRevoked)
		accepted.Close()
		wantError(t, "after Close", readErr(accepted), net.ErrClosed)
		wantError(t, "other end", readErr(dialed), syscall.ECONNRESET)
		bob.PeerExited(ann.id(), node.ReasonGoodbye)
		if err := writeErr(other); err != nil {
			t.Error(err)
		}
	})
}
