package roster_test

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// prepare adds a member of which only the owner knows, and returns its roster.
func prepare(t *testing.T, mesh *meshtest.Roster, name string) []byte {
	t.Helper()
	check.NoError(t, roster.Add(mesh.Dir("owner"), mesh.Dir(name), name))
	text, err := os.ReadFile(filepath.Join(mesh.Dir(name), "roster"))
	check.NoError(t, err)
	return text
}

func (d *device) logCount(text string) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return strings.Count(d.log.String(), text)
}

// inbox returns where to dial the device.
func (d *device) inbox() string {
	return d.node.Endpoints()[0] + "|" + d.node.Curve().Cert.PublicKey().String()
}

func TestAPreparedDeviceJoinsByItself(t *testing.T) {
	long.ParallelIfQuick(t)
	for name, configure := range map[string]func(cfg *zyre.Config, gw *device){
		"beacons": func(*zyre.Config, *device) {},
		"leaf":    func(cfg *zyre.Config, _ *device) { cfg.Leaf = true },
		"static leaf": func(cfg *zyre.Config, gw *device) {
			cfg.Leaf = true
			cfg.BeaconPort = -1
			cfg.Peers = []string{gw.inbox()}
		},
		"gossip": func(cfg *zyre.Config, gw *device) {
			cfg.BeaconPort = -1
			cfg.GossipConnect = []string{strings.Replace(gw.inbox(), ":7000|", ":7001|", 1)}
		},
	} {
		t.Run(name, func(t *testing.T) {
			mesh := meshtest.NewRoster(t, "", "gw", "lamp")
			prepare(t, mesh, "new")
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				cfg := mesh.Config("gw")
				cfg.Listen = ":7000"
				cfg.GossipBind = []string{"tcp://*:7001"}
				gw := addDevice(lan, "gw", cfg)
				cfg = mesh.Config("lamp")
				cfg.Leaf = true
				lamp := addDevice(lan, "lamp", cfg)
				time.Sleep(3 * time.Second)
				cfg = mesh.Config("new")
				configure(&cfg, gw)
				newcomer := addDevice(lan, "new", cfg)
				time.Sleep(3 * time.Second)
				if !gw.sees(newcomer) || !newcomer.sees(gw) {
					t.Error("the device has not joined")
				}
				if got, want := serialOf(t, mesh.Dir("lamp")), serialOf(t, mesh.Dir("new")); got != want {
					t.Errorf("the gateway's leaf has roster %d, want %d", got, want)
				}
				for _, d := range []*device{gw, lamp, newcomer} {
					if d.logCount("level=WARN") > 0 {
						t.Errorf("%s has warned:\n%s", d, &d.log)
					}
				}
			})
		})
	}
}

func TestManyPreparedDevicesJoinTogether(t *testing.T) {
	long.Only(t)
	const count = 12
	mesh := meshtest.NewRoster(t, "", "gw")
	for i := range count {
		prepare(t, mesh, fmt.Sprint("new", i))
	}
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		gw := addDevice(lan, "gw", mesh.Config("gw"))
		for i := range count {
			cfg := mesh.Config(fmt.Sprint("new", i))
			cfg.Leaf = true
			addDevice(lan, fmt.Sprint("new", i), cfg)
		}
		time.Sleep(20 * time.Second)
		if got := len(gw.node.Peers()); got != count {
			t.Errorf("%d devices have joined, want %d", got, count)
		}
	})
}

func TestALargeRosterIsPresentedOnASlowLink(t *testing.T) {
	long.ParallelIfQuick(t)
	mesh := meshtest.NewRoster(t, "", "gw")
	check.NoError(t, roster.SetRules(mesh.Dir("owner"), strings.Repeat("# "+strings.Repeat("x", 90)+"\n", 1000)))
	prepare(t, mesh, "new")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		gw := addDevice(lan, "gw", mesh.Config("gw"))
		newcomer := addDevice(lan, "new", mesh.Config("new"))
		slow := zyretest.Link{Delay: 300 * time.Millisecond, Rate: 2000}
		lan.SetLink(gw.Host, newcomer.Host, slow)
		lan.SetLink(newcomer.Host, gw.Host, slow)
		time.Sleep(80 * time.Second)
		if !gw.sees(newcomer) {
			t.Errorf("the device has not joined:\n%s\n%s", &gw.log, &newcomer.log)
		}
	})
}

// document offers a fixed text to every server.
type document struct {
	text      []byte
	presented chan struct{}
}

func (d *document) Offer(curve.Key) []byte {
	if len(d.presented) > 0 {
		return nil
	}
	return d.text
}

func (d *document) Presented(curve.Key) { d.presented <- struct{}{} }

func (d *document) Admit(curve.Key, netip.Addr, netip.Addr, int) func([]byte, error) { return nil }

// stranger is a host that dials a gateway once at each start.
type stranger struct {
	*zyretest.Host
	results chan presentResult
}

type presentResult struct{ wasAsked, isAdmitted bool }

func addStranger(lan *zyretest.LAN, name string, gw *device, cert *curve.Cert, text []byte) *stranger {
	s := &stranger{results: make(chan presentResult, 1)}
	s.Host = lan.Host(name, func(ctx context.Context, _ string) error {
		to, err := zre.ParseEndpoint(gw.node.Endpoints()[0])
		if err != nil {
			return err
		}
		doc := &document{text, make(chan struct{}, 1)}
		conn, err := link.Dial(ctx, []zre.Endpoint{to}, link.Config{
			Socket: link.Dealer, Identity: zre.AppendIdentity(nil, zre.ID{9}),
			Curve: &link.Curve{Cert: cert, Credentials: doc}, PeerKey: gw.node.Curve().Cert.PublicKey(),
		})
		if err == nil {
			conn.Close()
		}
		s.results <- presentResult{len(doc.presented) > 0, err == nil}
		<-ctx.Done()
		return nil
	})
	return s
}

func TestPresentedRostersAreRefused(t *testing.T) {
	long.ParallelIfQuick(t)
	mesh := meshtest.NewRoster(t, "", "gw", "lost")
	certOf := func(m *meshtest.Roster, name string) *curve.Cert { return m.Config(name).Security.Cert }
	backup := func() string {
		dir := filepath.Join(t.TempDir(), "backup")
		check.NoError(t, os.CopyFS(dir, os.DirFS(mesh.Dir("owner"))))
		for _, file := range rosterfile.Dir(dir).SecretFiles() {
			check.NoError(t, os.Chmod(file, 0o600))
		}
		return dir
	}
	addFrom := func(owner, name string) []byte {
		check.NoError(t, roster.Add(owner, mesh.Dir(name), name))
		text, err := os.ReadFile(filepath.Join(mesh.Dir(name), "roster"))
		check.NoError(t, err)
		return text
	}
	restored := backup() // the owner signs a second history
	lower, equal, higher := addFrom(restored, "lower"), addFrom(restored, "equal"), addFrom(restored, "higher")
	check.NoError(t, roster.Remove(mesh.Dir("owner"), "lost"))
	mesh.SetRules("# the gateway's roster")
	before := serialOf(t, mesh.Dir("gw"))
	if got := serialOf(t, mesh.Dir("equal")); got != before {
		t.Fatalf("the serial numbers are %d and %d, want a tie", got, before)
	}
	valid := prepare(t, mesh, "new")
	other := meshtest.NewRoster(t, "", "a", "b", "c", "d", "e", "f")
	foreign := prepare(t, other, "new")
	edited := []byte(strings.Replace(string(valid), " new\n", " new admin\n", 1))

	for name, c := range map[string]struct {
		cert    *curve.Cert
		text    []byte
		isAsked bool
		log     string
	}{
		"other owner":    {certOf(other, "new"), foreign, true, "has not signed it"},
		"edited":         {certOf(mesh, "new"), edited, true, "has not signed it"},
		"not a roster":   {certOf(mesh, "new"), []byte("x"), true, "has not signed it"},
		"lower serial":   {certOf(mesh, "lower"), lower, true, "not newer"},
		"equal serial":   {certOf(mesh, "equal"), equal, true, "not newer"},
		"key not listed": {certOf(other, "new"), valid, true, "does not list the key"},
		"removed key":    {certOf(mesh, "lost"), higher, false, "not authorized"},
		"largest":        {certOf(mesh, "new"), make([]byte, 1<<20), true, "has not signed it"},
		"too large":      {certOf(mesh, "new"), make([]byte, 1<<20+1), false, "exceeds 1048576 bytes"},
	} {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				gw := addDevice(lan, "gw", mesh.Config("gw"))
				time.Sleep(time.Second)
				got := <-addStranger(lan, "stranger", gw, c.cert, c.text).results
				if want := (presentResult{wasAsked: c.isAsked}); got != want {
					t.Errorf("got %+v, want %+v", got, want)
				}
				time.Sleep(time.Second)
				gw.wantLog(t, c.log)
				if got := serialOf(t, mesh.Dir("gw")); got != before {
					t.Errorf("the gateway has roster %d, want %d", got, before)
				}
			})
		})
	}
}

func TestStrangersAreLimitedInRate(t *testing.T) {
	long.ParallelIfQuick(t)
	mesh := meshtest.NewRoster(t, "", "gw")
	valid := prepare(t, mesh, "new")
	cert := mesh.Config("new").Security.Cert
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		gw := addDevice(lan, "gw", mesh.Config("gw"))
		time.Sleep(time.Second)
		s := addStranger(lan, "stranger", gw, cert, []byte("x"))
		wasAsked := func() bool {
			defer s.Start()
			defer s.Stop()
			return (<-s.results).wasAsked
		}
		asked := 0
		for range 10 {
			if wasAsked() {
				asked++
			}
		}
		if asked != 5 {
			t.Errorf("a burst has %d transfers, want 5", asked)
		}
		time.Sleep(100 * time.Millisecond)
		gw.wantLog(t, "too many have arrived recently")
		if got := <-addStranger(lan, "new", gw, cert, valid).results; !got.isAdmitted {
			t.Errorf("a device at another address: got %+v, want it admitted", got)
		}
	})
}

func TestStrangersAreLimitedInNumberAndTakeNoSlots(t *testing.T) {
	long.ParallelIfQuick(t)
	mesh := meshtest.NewRoster(t, "", "gw", "lamp")
	prepare(t, mesh, "new")
	cert := mesh.Config("new").Security.Cert
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		cfg := mesh.Config("gw")
		cfg.Limits = zyre.Limits{Conns: 2, HalfOpen: 1}
		gw := addDevice(lan, "gw", cfg)
		var slow []*stranger
		for i := range 4 {
			time.Sleep(2 * time.Second)
			s := addStranger(lan, fmt.Sprint("slow", i), gw, cert, make([]byte, 32<<10))
			lan.SetLink(s.Host, gw.Host, zyretest.Link{Rate: 1000})
			slow = append(slow, s)
		}
		time.Sleep(2 * time.Second)
		cfg = mesh.Config("lamp")
		cfg.Leaf = true     // so that the newcomer finds only the gateway
		cfg.BeaconPort = -1 // and the lamp does not fetch its roster
		cfg.Peers = []string{gw.inbox()}
		lamp := addDevice(lan, "lamp", cfg)
		time.Sleep(2 * time.Second)
		newcomer := addDevice(lan, "new", mesh.Config("new"))
		time.Sleep(5 * time.Second)
		if !gw.sees(lamp) {
			t.Error("strangers keep a member out")
		}
		if gw.sees(newcomer) {
			t.Error("a fifth stranger was served")
		}
		gw.wantLog(t, "too many are being received")

		slow[0].PowerOff()
		time.Sleep(10 * time.Second)
		if !gw.sees(newcomer) {
			t.Error("a silent stranger keeps its place")
		}
		began := time.Now()
		gw.Stop()
		if took := time.Since(began); took > 2*time.Second {
			t.Errorf("transfers have delayed Close by %v", took)
		}
	})
}

func TestARosterIsPresentedOnlyToMembersAndWithBackoff(t *testing.T) {
	long.ParallelIfQuick(t)
	mesh := meshtest.NewRoster(t, "", "gw", "lost")
	check.NoError(t, roster.Remove(mesh.Dir("owner"), "lost"))
	prepare(t, mesh, "new")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		lost := addDevice(lan, "lost", mesh.Config("lost"))
		time.Sleep(time.Second)
		cfg := mesh.Config("new")
		cfg.Peers = []string{lost.inbox()}
		newcomer := addDevice(lan, "new", cfg)
		time.Sleep(20 * time.Second)
		if newcomer.node.Curve().Credentials.Offer(lost.node.Curve().Cert.PublicKey()) != nil {
			t.Error("the roster is offered to a removed member")
		}
		if newcomer.logCount("presented the roster") > 0 {
			t.Error("the roster was presented to a removed member")
		}
		lost.Stop()

		// This node has the gateway's key, but another owner, so it refuses every time.
		other := meshtest.NewRoster(t, "", "gw")
		cfg = other.Config("gw")
		cfg.Security.Cert = mesh.Config("gw").Security.Cert
		addDevice(lan, "gw", cfg)
		time.Sleep(100 * time.Second)
		if got := newcomer.logCount("presented the roster"); got < 4 || got > 6 {
			t.Errorf("presented %d times in 100 s, want 4 to 6", got)
		}
	})
}
