package roster_test

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func addLeaf(lan *zyretest.LAN, name string, cfg zyre.Config) *device {
	cfg.Leaf = true
	return addDevice(lan, name, cfg)
}

func TestALeafMeetsAReplacedGateway(t *testing.T) {
	long.ParallelIfQuick(t)
	mesh := meshtest.NewRoster(t, "", "gw1", "lamp", "slow", "lost", "banned")
	check.NoError(t, roster.SetRules(mesh.Dir("owner"), strings.Repeat("# "+strings.Repeat("x", 90)+"\n", 500)))
	check.NoError(t, roster.Remove(mesh.Dir("owner"), "gw1"))
	check.NoError(t, roster.Remove(mesh.Dir("owner"), "lost"))
	prepare(t, mesh, "gw2")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		cfg := mesh.Config("gw2")
		banned := mesh.Config("banned").Security.Cert.PublicKey()
		cfg.Security.Authorize = func(c zyre.Candidate) error { return map[curve.Key]error{banned: errors.New("banned")}[c.Key] }
		gw := addDevice(lan, "gw2", cfg)
		leaves := map[string]*device{}
		for _, name := range []string{"lamp", "lost", "banned"} {
			leaves[name] = addLeaf(lan, name, mesh.Config(name))
		}
		time.Sleep(3 * time.Second)
		check.Equal(t, "connected within 3 s", gw.sees(leaves["lamp"]), true)
		cfg = mesh.Config("slow")
		cfg.BeaconPort = -1
		cfg.Peers = []string{gw.inbox()}
		slow := addLeaf(lan, "slow", cfg)
		lan.SetLink(gw.Host, slow.Host, zyretest.Link{Delay: 300 * time.Millisecond, Rate: 2000})
		time.Sleep(time.Minute)
		check.Equal(t, "connected on a slow link", gw.sees(slow), true)
		for _, name := range []string{"lost", "banned"} {
			check.Equal(t, "the roster of "+name, serialOf(t, mesh.Dir(name)), serialOf(t, mesh.Dir("gw1")))
		}
	})
}

// fixedAnswer gives a text to every client.
type fixedAnswer struct{ document }

func (a *fixedAnswer) Offer(curve.Key) []byte                      { return nil }
func (a *fixedAnswer) Give(curve.Key, netip.Addr) ([]byte, func()) { return a.text, func() {} }

func TestFetchedRostersAreRefused(t *testing.T) {
	long.ParallelIfQuick(t)
	mesh := meshtest.NewRoster(t, "", "lamp", "lost")
	check.NoError(t, roster.Remove(mesh.Dir("owner"), "lost"))
	mesh.Distribute()
	before := serialOf(t, mesh.Dir("lamp"))
	valid := prepare(t, mesh, "new")
	other := meshtest.NewRoster(t, "", "a", "b", "c", "d", "e")
	foreign := prepare(t, other, "new")
	for name, c := range map[string]struct {
		server zyre.Config
		text   []byte
		log    string // empty if it is not even asked
	}{
		"other owner":    {other.Config("new"), foreign, "has not signed it"},
		"key not listed": {other.Config("new"), valid, "does not list the key"},
		"too large":      {mesh.Config("new"), make([]byte, 1<<20+1), "exceeds 1048576 bytes"},
		"removed key":    {mesh.Config("lost"), valid, ""},
	} {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				var isAsked atomic.Bool
				secure := &link.Curve{Cert: c.server.Security.Cert, Credentials: &fixedAnswer{document{text: c.text}}}
				secure.Authorize = func(link.Candidate) error {
					isAsked.Store(true)
					return nil
				}
				server := lan.Host("server", func(ctx context.Context, _ string) error { return listen(ctx, secure) })
				time.Sleep(time.Second)
				cfg := mesh.Config("lamp")
				cfg.Peers = []string{fmt.Sprintf("tcp://%s:7000|%s", server, secure.Cert.PublicKey())}
				lamp := addLeaf(lan, "lamp", cfg)
				time.Sleep(3 * time.Second)
				lamp.wantLog(t, c.log)
				check.Equal(t, "asked", isAsked.Load(), c.log != "")
				check.Equal(t, "the roster", serialOf(t, mesh.Dir("lamp")), before)
			})
		})
	}
}

func TestAMemberFetchesOnceAtATimeAndWithBackoff(t *testing.T) {
	long.ParallelIfQuick(t)
	mesh := meshtest.NewRoster(t, "", "gw", "lamp")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		gw := addDevice(lan, "gw", mesh.Config("gw"))
		time.Sleep(time.Second)
		giver := gw.node.Curve().Credentials.(interface {
			Give(curve.Key, netip.Addr) ([]byte, func())
		})
		ask := func(when string, want bool) (done func()) {
			text, done := giver.Give(mesh.Config("lamp").Security.Cert.PublicKey(), netip.Addr{})
			check.Equal(t, when, text != nil, want)
			return done
		}
		done := ask("at first", true)
		time.Sleep(3 * time.Second)
		ask("during the transfer", false)
		done()
		ask("after it", true)()
		ask("again", false)
	})
}

func listen(ctx context.Context, secure *link.Curve) error {
	l, err := link.Listen(ctx, ":7000", link.Config{Socket: link.Router, Curve: secure}, (*link.Conn).Close)
	if err != nil {
		return err
	}
	<-ctx.Done()
	return l.Close()
}
