//go:build long

package mqtt

import (
	"context"
	"flag"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/mqtt/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyretest"
)

var bootSeeds = flag.Uint64("boot-seeds", 24, "the number of seeds of TestEveryBootOrderKeepsTheSettings; any 24 in a row cover all orders")

// A site is a simulated mesh with a bridge, and a model of a broker.
type site struct {
	*testing.T
	hosts map[string]*meshtest.Host
	stops []func() // for whatever runs on the hosts

	mu         sync.Mutex
	isBrokerUp bool
	retained   map[string]engine.Incoming // by topic: the keys at the broker
	cleared    []string                   // topics
}

// After a power cut, the broker, the bridge, the keeper and the devices boot in any order. The broker ends with the
// keys of the map, and a key that still exists is never cleared on the way.
func TestEveryBootOrderKeepsTheSettings(t *testing.T) {
	for seed := range *bootSeeds {
		order := permutation(seed, "broker", "bridge", "keeper", "devices")
		t.Run(fmt.Sprint(seed, order), func(t *testing.T) {
			zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) {
				s := &site{T: t, hosts: map[string]*meshtest.Host{}, retained: map[string]engine.Incoming{}}
				defer s.cutPower()
				for _, name := range []string{"bridge", "keeper", "watcher", "spare", "lamp", "leaver"} {
					s.hosts[name] = meshtest.AddHost(lan, name)
				}
				s.runUntilPowerCut()
				s.recover(order, rand.New(rand.NewPCG(seed, 0)))
			})
		})
	}
}

func permutation(index uint64, items ...string) (order []string) {
	for count := uint64(len(items)); count > 0; count-- {
		i := int(index % count)
		index /= count
		order = append(order, items[i])
		items = slices.Delete(items, i, i+1)
	}
	return order
}

func (s *site) runUntilPowerCut() {
	settings := s.open("keeper", "settings.map")
	s.set(settings, "kept")
	s.set(settings, "deleted")
	s.set(settings, "expired", shared.TTL(24*time.Hour))
	s.set(settings, "lasting", shared.TTL(72*time.Hour))
	s.set(s.open("lamp", ""), "lamp", shared.Bound())
	s.set(s.open("leaver", ""), "leaver", shared.Bound())
	s.setBrokerUp(true)
	stopBridge := s.runBridge()
	time.Sleep(5 * time.Second)
	s.wantKeys("deleted", "expired", "kept", "lamp", "lasting", "leaver")

	stopBridge()
	s.hosts["bridge"].PowerOff()
	check.NoError(s, settings.Delete(s.Context(), "deleted"))
	time.Sleep(2 * time.Second) // The keeper flushes its file.
	s.cutPower()
	time.Sleep(25 * time.Hour)
}

func (s *site) recover(order []string, random *rand.Rand) {
	if hasPersistence := random.IntN(4) > 0; !hasPersistence {
		clear(s.retained)
	}
	for _, part := range order {
		switch part {
		case "broker":
			s.setBrokerUp(true)
		case "bridge":
			s.hosts[part].Start()
			s.runBridge()
		case "keeper":
			s.hosts[part].Start()
			s.open(part, "settings.map")
		case "devices":
			s.bootDevices(random)
		}
		time.Sleep(time.Duration(random.IntN(3)) * 10 * time.Second)
	}
	time.Sleep(10 * time.Second)
	s.wantKeys("kept", "lamp", "lasting")
	s.mu.Lock()
	defer s.mu.Unlock()
	if slices.Contains(s.cleared, "cfg/kept") || slices.Contains(s.cleared, "cfg/lasting") {
		s.Errorf("the bridge has cleared %v", s.cleared)
	}
}

func (s *site) bootDevices(random *rand.Rand) {
	for _, name := range permutation(random.Uint64(), "watcher", "spare", "lamp") {
		s.hosts[name].Start()
		switch name {
		case "watcher":
			s.open(name, "")
		case "spare": // It has a file, but has never had the map.
			s.open(name, "new.map")
		case "lamp":
			s.set(s.open(name, ""), "lamp", shared.Bound())
		}
	}
}

func (s *site) cutPower() {
	s.setBrokerUp(false)
	for _, name := range slices.Sorted(maps.Keys(s.hosts)) {
		s.hosts[name].PowerOff()
	}
	for _, stop := range s.stops {
		stop()
	}
	s.stops = nil
}

func (s *site) open(host, file string) *shared.Map {
	h := s.hosts[host]
	var options shared.Options
	if file != "" {
		options.File = filepath.Join(h.Dir, file)
	}
	m := check.Must(shared.Open(s.Context(), h.Mesh, "cfg", options))
	s.stops = append(s.stops, func() { m.Close(s.Context()) })
	return m
}

func (s *site) set(m *shared.Map, key string, options ...shared.SetOption) {
	check.NoError(s, m.Set(s.Context(), key, []byte("1"), options...))
}

func (s *site) setBrokerUp(isUp bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isBrokerUp = isUp
}

func (s *site) wantKeys(keys ...string) {
	s.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	var got []string
	for _, topic := range slices.Sorted(maps.Keys(s.retained)) {
		got = append(got, strings.TrimPrefix(topic, "cfg/"))
	}
	equal(s, got, keys...)
}

func (s *site) runBridge() (stop func()) {
	b := newBridge(s.hosts["bridge"].Mesh, configFor("", engine.Profile{Maps: []string{"cfg"}}), nil, io.Discard)
	ctx, cancel := context.WithCancel(s.Context())
	var running sync.WaitGroup
	running.Go(func() { b.readMap(ctx, "cfg") })
	running.Go(func() {
		for isConnected := false; ctx.Err() == nil; time.Sleep(tickInterval) {
			b.update(func(e *engine.Engine) { isConnected = s.serve(b, isConnected) })
		}
	})
	stop = func() {
		cancel()
		running.Wait()
	}
	s.stops = append(s.stops, stop)
	return stop
}

// serve plays the broker for one tick, and reports whether the bridge is connected.
func (s *site) serve(b *bridge, wasConnected bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.isBrokerUp {
		return false
	}
	e := b.engine
	if !wasConnected {
		for _, topic := range slices.Sorted(maps.Keys(s.retained)) {
			e.FromBroker(s.retained[topic])
		}
		e.Connected(b.now(), 1<<20)
	}
	e.Tick(b.now())
	for m, ok := e.NextExport(); ok; m, ok = e.NextExport() {
		e.Acknowledged("")
		switch {
		case !strings.HasPrefix(m.Topic, "cfg/"):
		case len(m.Payload) == 0:
			delete(s.retained, m.Topic)
			s.cleared = append(s.cleared, m.Topic)
		default:
			s.retained[m.Topic] = engine.Incoming{Message: m, Bridge: b.id, State: DefaultPrefix}
		}
	}
	return true
}
