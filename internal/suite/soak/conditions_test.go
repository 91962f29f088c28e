//go:build long

package soak

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// layers lists all layers, in the order in which a member starts them.
var layers = []func() layer{
	func() layer { return new(talk) },
	newMeshLog,
	newCalls,
	func() layer { return new(leases) },
	newMail,
	newFiles,
	newSharedMap,
	func() layer { return paths{} },
}

// A condition is a fault scenario for a world. Faults that play does not undo remain while the layers converge.
type condition struct {
	name   string
	play   func(w *world)
	hosts  int           // 5 by default
	leaves int           // how many of them are leaves
	pace   time.Duration // a second by default
	config func(host int, cfg *zyre.Config)

	topology   topology // by default, every host can dial every other
	largeFiles bool
}

func chaos(w *world) {
	w.allowOutages()
	w.lan.Chaos(long.Pick(30*time.Second, 3*time.Minute), zyretest.AllFaults)
}

func TestChaos(t *testing.T) {
	playAll(t, []condition{
		{name: "beacons", play: chaos},
		{name: "secure", play: chaos, config: secure},
		{name: "gossip", play: chaos, config: gossip},
		{name: "peers", play: chaos, config: namedPeers},
	})
}

func TestLasting(t *testing.T) {
	playAll(t, []condition{
		{name: "1Mbit", play: links(zyretest.Link{Rate: 125_000, Delay: 5 * time.Millisecond, Loss: 0.01})},
		{name: "64kbit", play: links(zyretest.Link{Rate: 8000})},
		{name: "rtt400ms", play: links(zyretest.Link{Delay: 200 * time.Millisecond})},
		{name: "rtt1s", play: links(zyretest.Link{Delay: 500 * time.Millisecond})},
		{name: "hourApart", play: hourApart, pace: time.Minute},
		{name: "hourApartWithGossip", play: hourApart, pace: time.Minute, config: gossip},
		{name: "clocksIn1970", play: clocks(time.Unix(0, 0), 1, 2)},
		{name: "clockAhead", play: clocks(threeHoursAhead, 2)},
		{name: "clockIsSet", play: clockIsSet},
		{name: "allAtOnce", play: allAtOnce, hosts: 16},
	})
}

func playAll(t *testing.T, conditions []condition) {
	for _, c := range conditions {
		simulate(t, c.name, func(t *testing.T, lan *zyretest.LAN, seed uint64) {
			w := &world{
				t: t, lan: lan, seed: seed, began: time.Now(), leaves: c.leaves,
				config: c.config, pace: cmp.Or(c.pace, time.Second), topology: c.topology, largeFiles: c.largeFiles,
			}
			if c.leaves > 0 {
				w.layers = append(w.layers, leafRule{})
			}
			for _, l := range layers {
				w.layers = append(w.layers, l())
			}
			w.addHosts(cmp.Or(c.hosts, 5))
			c.play(w)
			w.settle()
		})
	}
}

// secure gives each host a key that lasts across restarts.
func secure(host int, cfg *zyre.Config) {
	cfg.Security = &zyre.Security{Cert: hostCert(host), Allow: zyre.AllowAny}
}

func hostCert(host int) *curve.Cert {
	return check.Must(curve.New(rand.NewChaCha8([32]byte{byte(host)})))
}

func gossip(host int, cfg *zyre.Config) {
	cfg.BeaconPort = -1
	if host == 0 {
		cfg.GossipBind = []string{"tcp://*:7000"}
	} else {
		cfg.GossipConnect = []string{"tcp://h0:7000"}
	}
}

func namedPeers(host int, cfg *zyre.Config) {
	cfg.BeaconPort = -1
	cfg.Listen = fmt.Sprint(5000 + host)
	for other := range host {
		cfg.Peers = append(cfg.Peers, fmt.Sprintf("tcp://h%d:%d", other, 5000+other))
	}
}

func setLinks(lan *zyretest.LAN, hosts []*zyretest.Host, link zyretest.Link) {
	for i, a := range hosts {
		for _, b := range hosts[:i] {
			lan.SetLink(a, b, link)
			lan.SetLink(b, a, link)
		}
	}
}

// links slows down all links. One host joins over them, and then nothing may fail.
func links(link zyretest.Link) func(*world) {
	return func(w *world) {
		setLinks(w.lan, w.hosts, link)
		w.hosts[3].Stop()
		time.Sleep(40 * time.Second)
		w.hosts[3].Start()
		w.locked(func() { w.calm = true })
		time.Sleep(2 * time.Minute)
	}
}

func hourApart(w *world) {
	time.Sleep(time.Minute)
	w.allowOutages()
	w.lan.Cut(w.hosts[1], w.hosts[2])
	w.lan.Partition(w.hosts[3])
	w.hosts[4].PowerOff()
	time.Sleep(time.Hour)
	w.lan.Heal()
	w.hosts[4].Start()
}

var threeHoursAhead = time.Date(2000, 1, 1, 3, 0, 0, 0, time.UTC)

// clocks boots hosts with a wrong clock. Then each host restarts once.
func clocks(wrong time.Time, hosts ...int) func(*world) {
	return func(w *world) {
		time.Sleep(10 * time.Second)
		for _, i := range hosts {
			w.hosts[i].PowerOff()
			w.hosts[i].SetClock(wrong)
			w.hosts[i].Start()
		}
		for _, h := range w.hosts {
			time.Sleep(20 * time.Second)
			h.Stop()
			h.Start()
		}
	}
}

// clockIsSet runs a host offline with its clock in 1970, and then gives it a network and the correct time.
func clockIsSet(w *world) {
	w.allowOutages()
	h := w.hosts[2]
	h.PowerOff()
	h.SetClock(time.Unix(0, 0))
	w.lan.Partition(h)
	h.Start()
	time.Sleep(time.Minute)
	h.SetClock(time.Now())
	w.lan.Heal()
	time.Sleep(time.Minute)
}

// allAtOnce closes all members simultaneously. Later, they open their layers, post, call and publish simultaneously.
func allAtOnce(w *world) {
	time.Sleep(10 * time.Second)
	w.locked(func() {
		w.gate = make(chan struct{})
		for _, m := range w.members {
			m.end()
		}
	})
	time.Sleep(time.Minute)
	for _, h := range w.hosts {
		h.Start()
	}
	time.Sleep(3 * time.Second)
	close(w.gate)
	time.Sleep(10 * time.Second)
}
