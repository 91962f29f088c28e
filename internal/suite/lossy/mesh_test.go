package lossy

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/zyretest/memnet"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	group     = "ALL"
	inboxPort = "5000"
)

// A mesh is a simulated network with one node on each host.
type mesh struct {
	history
	t        *testing.T
	seed     uint64
	rng      *rand.Rand // for the test's goroutine only
	net      *memnet.Net
	stations []*station
	timers   []*time.Timer
}

// A station is a host and its node.
type station struct {
	name    string
	host    *memnet.Host
	process *memnet.Process
	cfg     zyre.Config
	node    *zyre.Node              // nil before start
	id      atomic.Pointer[zyre.ID] // the node's, for the network's goroutines
}

// A variant is a choice that applies to all stations.
type variant struct{ isSecure, hasIPv6 bool }

// eachVariant runs a subtest for each variant.
func eachVariant(t *testing.T, name string, play func(m *mesh, v variant)) {
	for _, row := range []struct {
		name string
		variant
	}{
		{"plain/ipv4", variant{}},
		{"plain/ipv6", variant{hasIPv6: true}},
		{"secure/ipv4", variant{isSecure: true}},
		{"secure/ipv6", variant{isSecure: true, hasIPv6: true}},
	} {
		t.Run(name+"/"+row.name, func(t *testing.T) { simulate(t, func(m *mesh) { play(m, row.variant) }) })
	}
}

func newMesh(t *testing.T, seed uint64) *mesh {
	m := &mesh{t: t, seed: seed, rng: rand.New(rand.NewPCG(seed, 0)), net: memnet.New(seed)}
	m.began = time.Now()
	if *verbose {
		m.net.Trace(func(line string) { m.note("%s", line) })
	}
	return m
}

// addStations adds the stations a, b and so on, without starting their nodes.
func (m *mesh) addStations(count int, v variant) {
	for i := range count {
		s := &station{name: string(rune('a' + i))}
		s.host = m.net.Add(s.name)
		s.process = s.host.Boot()
		process := &virtual.Process{Network: s.process, Seed: fmt.Sprint(m.seed, s.name), Skew: new(atomic.Int64)}
		s.cfg = zyre.Config{Name: s.name, Groups: []string{group}, Listen: inboxPort, Network: memnet.Roaming{Network: process}}
		if *verbose {
			options := &slog.HandlerOptions{Level: slog.LevelDebug}
			s.cfg.Logger = slog.New(slog.NewTextHandler(&m.history, options)).With("node", s.name)
		}
		if v.hasIPv6 {
			s.host.AddLinkLocal()
		}
		if v.isSecure {
			cert, err := curve.New(rand.NewChaCha8([32]byte{byte(i)}))
			if err != nil {
				m.t.Fatal(err)
			}
			s.cfg.Security = &zyre.Security{Cert: cert, Allow: zyre.AllowAny}
		}
		m.stations = append(m.stations, s)
	}
}

func (m *mesh) start(s *station) {
	node, err := zyre.Start(m.t.Context(), s.cfg)
	if err != nil {
		m.t.Fatal(err)
	}
	s.node = node
	s.id.Store(new(node.ID()))
	m.note("%s starts as %v", s.name, node.ID())
}

// setLinks sets the quality of all links.
func (m *mesh) setLinks(link memnet.Link) {
	for _, a := range m.stations {
		for _, b := range m.stations {
			if a != b {
				m.net.SetLink(a.host, b.host, link)
			}
		}
	}
}

func (m *mesh) resetOne(a, b *station) {
	if m.net.ResetOne(a.host, b.host) {
		m.note("one connection between %s and %s is reset", a.name, b.name)
	}
}

// runUntil lets time pass until the simulation has the given age, or has failed.
func (m *mesh) runUntil(age time.Duration) {
	for m.age() < age && !m.hasFailed() {
		time.Sleep(min(time.Second, age-m.age()))
	}
}

// after calls f after d, unless the mesh is closed by then.
func (m *mesh) after(d time.Duration, f func()) { m.timers = append(m.timers, time.AfterFunc(d, f)) }

// close ends all processes without a goodbye, which takes less time than with one.
func (m *mesh) close() {
	for _, timer := range m.timers {
		timer.Stop()
	}
	ended, cancel := context.WithCancel(context.Background())
	for _, s := range m.stations {
		s.process.Exit(cancel)
	}
	cancel()
	for _, s := range m.stations {
		if s.node != nil {
			s.node.Close(ended)
		}
	}
	time.Sleep(time.Minute) // virtual time stops with this goroutine, so the others must end first
}
