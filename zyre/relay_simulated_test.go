package zyre_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func addIsolated(lan *zyretest.LAN, name string, cfg zyre.Config) *station {
	s := addStation(lan, name, cfg)
	s.host.Isolate(true)
	return s
}

// leaverAndBob is like isolatedPair, but the program of eve keeps its sockets after the node has closed.
func leaverAndBob(lan *zyretest.LAN, cfg zyre.Config) (eve, bob, relay *station) {
	evesConfig := cfg
	evesConfig.Discard = true
	eve = new(station)
	eve.host = lan.Host("eve", func(ctx context.Context, _ string) (err error) {
		if eve.Node, err = zyre.Start(ctx, evesConfig); err != nil {
			return err
		}
		defer eve.Close(ctx)
		<-ctx.Done()
		return nil
	})
	eve.host.Isolate(true)
	bob = addIsolated(lan, "bob", cfg)
	cfg.Relay = true
	relay = addStation(lan, "relay", cfg)
	time.Sleep(2 * time.Second)
	return eve, bob, relay
}

// fillRelay opens connections until one is refused. Unlike streams, they outlive their nodes.
func fillRelay(t *testing.T, from, to *station) (pairs [][2]net.Conn) {
	t.Helper()
	l, err := to.PeerNetwork(zyre.ID{}).Listen("inbox", "*:7000")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	for {
		dialed, err := from.PeerNetwork(to.ID()).Dial(t.Context(), "tcp", "host.invalid:7000")
		if err != nil {
			return pairs
		}
		accepted, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		pairs = append(pairs, [2]net.Conn{dialed, accepted})
	}
}

func closeWrite(nc net.Conn) { nc.(interface{ CloseWrite() error }).CloseWrite() }

func TestAPeerThatHasLeftHoldsNothingAtARelay(t *testing.T) {
	for name, shut := range map[string]func(left, stays net.Conn){
		"open":                     func(_, _ net.Conn) {},
		"closed by the other end":  func(_, stays net.Conn) { stays.Close() },
		"half-closed by that peer": func(left, _ net.Conn) { closeWrite(left) },
		"not read":                 func(_, stays net.Conn) { go stays.Write(make([]byte, 4<<20)) },
	} {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				eve, bob, _ := leaverAndBob(lan, zyre.Config{Limits: zyre.Limits{Relayed: 4}})
				held := fillRelay(t, eve, bob)
				for _, pair := range held {
					shut(pair[0], pair[1])
				}
				eve.Close(context.Background())
				time.Sleep(20 * time.Second)
				ann := addIsolated(lan, "ann", zyre.Config{})
				time.Sleep(2 * time.Second)
				if got := len(fillRelay(t, ann, bob)); got != 2 || len(held) != 2 {
					t.Errorf("eve had %d connections, and ann gets %d, want 2", len(held), got)
				}
			})
		})
	}
}

func TestRevokeClosesRelayedConnectionsOfAPeerThatHasLeft(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		eve, bob, relay := leaverAndBob(lan, zyre.Config{Security: &zyre.Security{Allow: zyre.AllowAny}})
		fromEve, atBob := openStream(t, eve, bob)
		fromBob, atEve := openStream(t, bob, eve)
		eve.Close(context.Background())
		for range 5 { // traffic keeps them open
			time.Sleep(5 * time.Second)
			for sender, receiver := range map[net.Conn]net.Conn{fromEve: atBob, atEve: fromBob} {
				sender.Write([]byte{1})
				if _, err := receiver.Read(make([]byte, 1)); err != nil {
					t.Fatal(err)
				}
			}
		}
		relay.Revoke(eve.Curve().Cert.PublicKey())
		for _, nc := range []net.Conn{atBob, fromBob} {
			nc.SetReadDeadline(time.Now().Add(time.Second))
			if _, err := nc.Read(make([]byte, 1)); err != io.EOF {
				t.Errorf("read: %v, want EOF", err)
			}
		}
	})
}

func TestAHalfClosedRelayedStreamMayStayIdle(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, lan *zyretest.LAN, cfg zyre.Config) {
		ann, bob, _ := isolatedPair(lan, cfg)
		dialed, accepted := dialPair(t, ann.Node, bob.Node)
		closeWrite(dialed)
		time.Sleep(5 * time.Minute)
		accepted.Write([]byte("answer"))
		accepted.Close()
		if got, err := io.ReadAll(dialed); err != nil || string(got) != "answer" {
			t.Errorf("read %q: %v", got, err)
		}
	})
}

func TestARelayDeliversTheLastDataToASlowReader(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		eve, bob, _ := leaverAndBob(lan, zyre.Config{})
		dialed, accepted := openStream(t, eve, bob)
		sent := randomBytes(4 << 20)
		go func() {
			dialed.Write(sent)
			dialed.Close()
		}()
		eve.Close(context.Background())
		time.Sleep(time.Minute)
		if got, err := io.ReadAll(accepted); err != nil || !bytes.Equal(got, sent) {
			t.Errorf("read %d of %d bytes: %v", len(got), len(sent), err)
		}
	})
}

func TestAMemberWithManyNodesCannotFillARelay(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		mesh := meshtest.NewRoster(t, "", "relay", "ann", "bob", "eve")
		cfg := mesh.Config("relay")
		cfg.Relay = true
		cfg.Limits = zyre.Limits{Relayed: 100, RelayedPerPeer: 40}
		addStation(lan, "relay", cfg)
		bob := addIsolated(lan, "bob", mesh.Config("bob"))
		var nodes []*station
		for i := range 3 {
			nodes = append(nodes, addIsolated(lan, fmt.Sprint("eve-", i), mesh.Config("eve")))
		}
		time.Sleep(5 * time.Second)
		for _, eve := range nodes {
			wantPath(t, eve, bob, "relay")
			fillRelay(t, eve, bob)
		}
		ann := addIsolated(lan, "ann", mesh.Config("ann"))
		time.Sleep(5 * time.Second)
		if got := len(fillRelay(t, ann, bob)); got < 30 {
			t.Errorf("another member gets only %d connections", got)
		}
	})
}
