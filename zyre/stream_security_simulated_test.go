package zyre_test

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

const portRules = "web serve port:*\nstaff call port:*\n"

func TestStreamsObeyRules(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		mesh := meshtest.NewRoster(t, "web serve port:80\nstaff call port:80, port:81\n", "web", "ann staff", "eve", "mal")
		web := addStation(lan, "web", mesh.Config("web"))
		ann := addStation(lan, "ann", mesh.Config("ann"))
		eve := addStation(lan, "eve", mesh.Config("eve"))
		mal := addStation(lan, "mal", mesh.Unchecked("mal"))
		l, err := web.Listen("tcp", ":80")
		if err != nil {
			t.Fatal(err)
		}
		mal.Listen("tcp", ":80")
		if _, err := web.Listen("tcp", ":81"); !errors.Is(err, roster.ErrDenied) {
			t.Errorf("Listen without a rule: %v", err)
		}
		for _, c := range []struct {
			from          *station
			address, want string
		}{
			{eve, "web:80", `eve may not call "port:80"`},
			{mal, "web:80", `may not call "port:80"`},
			{mal, "web:82", `may not call "port:82"`},
			{ann, "mal:80", `mal may not serve "port:80"`},
			{ann, "web:81", `web may not serve "port:81"`},
			{web, "web:80", `web may not call "port:80"`},
		} {
			_, err := c.from.Dial(context.Background(), "tcp", c.address)
			if !errors.Is(err, roster.ErrDenied) || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s dials %s: %v, want %s", c.from.Name(), c.address, err, c.want)
			}
		}
		if _, err := ann.Dial(context.Background(), "tcp", "web:80"); err != nil {
			t.Fatal(err)
		}
		conn, _ := l.Accept()
		peer, identity, ok := web.WhoIs(conn.RemoteAddr().String())
		if !ok || peer.ID != ann.ID() || peer.Path != "direct" || identity.Name != "ann" || identity.Roles[0] != "staff" {
			t.Errorf("WhoIs = %+v, %+v, %t", peer, identity, ok)
		}
	})
}

// Commands such as zyre peers run as further nodes of a member, under its name.
func TestDialFindsTheNodeOfAMemberThatListens(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		mesh := meshtest.NewRoster(t, "", "web", "ann")
		web := []*station{addStation(lan, "web", mesh.Config("web")), addStation(lan, "web2", mesh.Config("web"))}
		ann := addStation(lan, "ann", mesh.Config("ann"))
		time.Sleep(time.Second)
		for _, listening := range web {
			l, _ := listening.Listen("tcp", ":80")
			conn, err := ann.Dial(t.Context(), "tcp", "web:80")
			if err != nil || conn.RemoteAddr().String() != l.Addr().String() {
				t.Fatalf("Dial: %v", err)
			}
			l.Close()
		}
		if _, err := ann.Dial(t.Context(), "tcp", "web:80"); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Errorf("without a listener: %v", err)
		}
	})
}

func TestStreamsCloseWhenAPermissionIsLost(t *testing.T) {
	for _, rules := range []string{"web serve port:*\n", "staff call port:*\n"} {
		// The node that knows no rules shows that the other end enforces them alone.
		for _, unchecked := range []string{"ann", "web"} {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				mesh := meshtest.NewRoster(t, portRules, "web", "ann staff")
				configs := map[string]zyre.Config{"ann": mesh.Config("ann"), "web": mesh.Config("web")}
				configs[unchecked] = mesh.Unchecked(unchecked)
				ann, web := addStation(lan, "ann", configs["ann"]), addStation(lan, "web", configs["web"])
				dialed, accepted := dialPair(t, ann.Node, web.Node)
				mesh.SetRules(portRules + "ann call other\n")
				time.Sleep(5 * time.Second)
				if _, err := dialed.Write([]byte("unread")); err != nil {
					t.Fatalf("after an unrelated change: %v", err)
				}
				mesh.SetRules(rules)
				time.Sleep(5 * time.Second)
				for name, conn := range map[string]net.Conn{"ann": dialed, "web": accepted} {
					want := map[bool]error{false: roster.ErrDenied, true: syscall.ECONNRESET}[name == unchecked]
					if _, err := conn.Write([]byte("x")); !errors.Is(err, want) {
						t.Errorf("rules %q, %s: %v, want %v", rules, name, err, want)
					}
				}
			})
		}
	}
}

func TestStreamsOfARemovedMemberClose(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		mesh := meshtest.NewRoster(t, "", "web", "ann")
		ann, web := addStation(lan, "ann", mesh.Unchecked("ann")), addStation(lan, "web", mesh.Config("web"))
		dialed, accepted := dialPair(t, ann.Node, web.Node)
		dialed.Write([]byte("unread"))
		if err := roster.Remove(mesh.Dir(meshtest.Owner), "ann"); err != nil {
			t.Fatal(err)
		}
		mesh.Distribute()
		time.Sleep(5 * time.Second)
		for _, conn := range []net.Conn{accepted, dialed} {
			if n, err := conn.Read(make([]byte, 10)); n > 0 || !errors.Is(err, roster.ErrDenied) && !errors.Is(err, syscall.ECONNRESET) {
				t.Errorf("read %d bytes: %v", n, err)
			}
		}
		if _, _, ok := web.WhoIs(accepted.RemoteAddr().String()); ok {
			t.Error("WhoIs knows a removed member")
		}
	})
}

func TestRevokeEndsTheStreamsOfAnExitedPeer(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann, bob := streamPaths["direct"](lan, zyre.Config{Security: &zyre.Security{Allow: zyre.AllowAny}})
		dialed, accepted := dialPair(t, ann.Node, bob.Node)
		dialed.Write([]byte("unread"))
		ann.Close(context.Background())
		time.Sleep(time.Second)
		peer, identity, ok := bob.WhoIs(accepted.RemoteAddr().String())
		if !ok || peer.ID != ann.ID() || peer.Name != "ann" || identity.Key != ann.Curve().Cert.PublicKey() {
			t.Fatalf("WhoIs = %+v, %+v, %t", peer, identity, ok)
		}
		bob.Revoke(identity.Key)
		if n, err := accepted.Read(make([]byte, 10)); n > 0 || !errors.Is(err, syscall.ECONNRESET) {
			t.Errorf("read %d bytes: %v", n, err)
		}
	})
}

func TestAuthorizeDecidesAboutEachStream(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		var refuses atomic.Pointer[zyre.Candidate]
		authorize := func(c zyre.Candidate) error {
			if !c.Secret || !c.Addr.IsValid() {
				t.Errorf("candidate %+v", c)
			}
			if r := refuses.Load(); r != nil && r.ID == c.ID && r.Accepted == c.Accepted {
				return errors.New("no")
			}
			return nil
		}
		ann, bob := streamPaths["direct"](lan, zyre.Config{Security: &zyre.Security{Secret: "five random words in a row", Authorize: authorize}})
		dialPair(t, ann.Node, bob.Node)
		bob.Listen("tcp", ":80")
		for _, refused := range []*zyre.Candidate{{ID: ann.ID(), Accepted: true}, {ID: bob.ID()}} {
			refuses.Store(refused)
			if _, err := ann.Dial(context.Background(), "tcp", "bob:80"); err == nil || !strings.Contains(err.Error(), "not authorized") {
				t.Errorf("refusing %+v: %v", refused, err)
			}
		}
	})
}

func TestWhoIsIgnoresAnotherKeyWithTheSameID(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		config := func(id zyre.ID) zyre.Config {
			return zyre.Config{ID: id, Security: &zyre.Security{Allow: zyre.AllowAny}}
		}
		ann := addStation(lan, "ann", config(zyre.ID{1}))
		bob := addStation(lan, "bob", config(zyre.ID{2}))
		_, accepted := dialPair(t, ann.Node, bob.Node)
		ann.Close(context.Background())
		time.Sleep(time.Minute)
		addStation(lan, "carol", config(ann.ID()))
		time.Sleep(5 * time.Second)
		if current, _ := bob.Peer(ann.ID()); current.Name != "carol" {
			t.Fatalf("the ID belongs to %q, want carol", current.Name)
		}
		peer, identity, ok := bob.WhoIs(accepted.RemoteAddr().String())
		if !ok || peer.Name != "ann" || peer.Headers != nil || identity.Key != ann.Curve().Cert.PublicKey() {
			t.Errorf("WhoIs = %+v, %+v, %t", peer, identity, ok)
		}
	})
}

func TestAnAddressStaysAmbiguousAfterItsImitatorHasLeft(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, lan *zyretest.LAN, cfg zyre.Config) {
		server := addStation(lan, "server", cfg)
		cfg.ID = zyre.ID{0: 1}
		admin := addStation(lan, "admin", cfg)
		cfg.ID = zyre.ID{0: 1, 14: 1, 15: 1}
		guest := addStation(lan, "guest", cfg)
		_, accepted := dialPair(t, guest.Node, server.Node)
		accepted.Close()
		guest.Close(context.Background())
		time.Sleep(time.Minute)
		host, _, _ := net.SplitHostPort(accepted.RemoteAddr().String())
		if peer, _, ok := server.WhoIs(host); ok {
			t.Errorf("without a port, WhoIs returns %s", peer.Name)
		}
		if peer, _, _ := server.WhoIs(accepted.RemoteAddr().String()); peer.Name != "guest" {
			t.Errorf("with the port, WhoIs returns %q", peer.Name)
		}
		l, _ := admin.Listen("tcp", ":80")
		if _, err := server.Dial(t.Context(), "tcp", l.Addr().String()); !errors.Is(err, zyre.ErrAmbiguousName) {
			t.Errorf("Dial: %v", err)
		}
	})
}
