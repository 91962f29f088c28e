//go:build long

package soak

import (
	"context"
	"flag"
	"fmt"
	"log/slog"
	"maps"
	"net/netip"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

var hostileSeeds = flag.Uint64("hostile-seeds", long.Pick[uint64](1, 8), "number of seeds for TestHostileMember")

const (
	honestHosts = 3
	hostileName = "mallory"
	honestRules = "honest * *\n"

	inboxPort          = 5000 // of every host's member
	collectorInboxPort = 5001

	personaTime = 3 * time.Second
	// maxHeapGrowth limits what the attack may cost all hosts together, in bytes.
	maxHeapGrowth = 48 << 20
)

var collectorID = zyre.ID{0, 2}

// attackedLayers lists what the attacker must have sent mutations of.
var attackedLayers = []string{
	"commands", "paths", "preambles", "topics", "streams", "services", "maps", "letters", "leases", "roster",
	protocolReports, protocolFiles, protocolLog,
}

// A siege is a world with a roster, and one more host whose member has no permissions.
type siege struct {
	*world
	images  *meshtest.Roster
	certs   []*curve.Cert // by host
	corpus  *corpus
	logPort atomic.Uint32 // of the collector; zero until it is known
	attacks int           // runs of the hostile program; guarded by world.mu

	mutationsMu sync.Mutex
	mutations   map[string]int // by layer
}

// TestHostileMember runs all layers on three honest hosts, beside a member that has a valid key and no
// permissions. That member announces extreme limits and headers, and sends mutations of real messages.
// With odd seeds, a long run also repeats expensive searches. Nothing may panic, the heap and the work must
// stay small, and the layers must keep the guarantees of a world without faults.
func TestHostileMember(t *testing.T) {
	for seed := *firstSeed; seed < *firstSeed+*hostileSeeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) { newSiege(t, lan, seed).play() })
			if t.Failed() {
				t.Logf("this package needs the flags -first %d -hostile-seeds 1 for that", seed)
			}
		})
	}
}

func newSiege(t *testing.T, lan *zyretest.LAN, seed uint64) *siege {
	s := &siege{
		world:     &world{t: t, lan: lan, seed: seed, began: time.Now(), pace: 500 * time.Millisecond},
		images:    meshtest.NewRoster(t, honestRules, "h0 honest", "h1 honest", "h2 honest", hostileName),
		corpus:    newCorpus(),
		mutations: map[string]int{},
	}
	for _, name := range []string{"h0", "h1", "h2", hostileName} {
		s.certs = append(s.certs, s.images.Config(name).Security.Cert)
	}
	s.layers = []layer{newTopics(), new(streams), newMeshLog(), newCalls(), new(leases), newMail(), newFiles(), newSharedMap()}
	s.config = s.configure
	s.prepare = func(m *member, cfg *zyre.Config) {
		s.watchLog(m)
		cfg.Logger = m.log
		if m.host == 0 { // it takes part in every layer, so its messages are a complete corpus
			cfg.Network = s.newProxy(m, cfg.ID, tap{})
		}
	}
	return s
}

// configure configures the node of an honest host, or that of the collector, which runs on the first.
func (s *siege) configure(host int, cfg *zyre.Config) {
	cfg.Listen = fmt.Sprint(inboxPort)
	if host == honestHosts {
		host = 0
		cfg.Name = ""
		cfg.ID = collectorID
		cfg.Listen = fmt.Sprint(collectorInboxPort)
	} else {
		cfg.Discard = true
		cfg.Relay = host == 0
	}
	cfg.Security = s.images.Config(fmt.Sprint("h", host)).Security
}

func (s *siege) play() {
	s.addHosts(honestHosts)
	time.Sleep(5 * time.Second)
	s.findCollector()
	s.changeRoster()
	time.Sleep(3 * time.Second)
	s.locked(func() { s.calm = true })

	before := liveHeap()
	most := before
	host := s.lan.Host(hostileName, s.attack)
	for i := range s.personas() {
		host.Start()
		time.Sleep(personaTime)
		most = max(most, liveHeap())
		if i%2 == 0 {
			host.Stop()
		} else {
			host.Kill()
		}
	}
	if s.seed%2 == 1 && long.Wanted() { // the searches use up a budget of seconds of CPU time
		s.checkWork()
	}
	s.settle()
	if most-before > maxHeapGrowth {
		s.broken("the heap has grown by %d MiB", (most-before)>>20)
	}
	s.checkMutations()
	s.t.Logf("the heap has grown by at most %d KiB", (most-before)>>10)
}

func liveHeap() int {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int(stats.HeapAlloc)
}

// findCollector records the port to which nodes send their logs.
func (s *siege) findCollector() {
	var m *member
	s.locked(func() { m = s.members[1] })
	if m == nil {
		s.t.Fatal("h1 has not started")
	}
	collector, _ := m.node.Peer(collectorID)
	addr, err := netip.ParseAddrPort(strings.TrimPrefix(collector.Headers[zrelog.Header], "tcp://"))
	if err != nil {
		s.t.Fatalf("the endpoint of the collector: %v", err)
	}
	s.logPort.Store(uint32(addr.Port()))
}

// changeRoster makes the members exchange a roster, so that the corpus contains those messages.
func (s *siege) changeRoster() {
	owner := rosterfile.Dir(s.images.Dir(meshtest.Owner))
	err := roster.SetRules(string(owner), honestRules+"honest call twice\n")
	if err == nil {
		err = rosterfile.Dir(s.images.Dir("h0")).Save(check.Must(owner.Load()))
	}
	if err != nil {
		s.t.Fatal(err)
	}
}

// target describes the listener at an address that a proxy is asked to dial.
func (s *siege) target(address string) (to target, isKnown bool) {
	addr, err := netip.ParseAddrPort(address)
	if err != nil || !addr.Addr().Is4() {
		return target{}, false
	}
	host := hostAt(addr.Addr())
	switch {
	case host < 0 || host >= honestHosts:
		return target{}, false
	case addr.Port() == inboxPort:
		return target{addr, protocolZRE, identityOf(hostID(host))}, true
	case addr.Port() == collectorInboxPort:
		return target{addr, protocolZRE, identityOf(collectorID)}, true
	case host > 0 || s.logPort.Load() > 0 && uint32(addr.Port()) != s.logPort.Load():
		return target{addr, protocolFiles, nil}, true
	}
	return target{addr, protocolLog, nil}, s.logPort.Load() > 0
}

// newProxy returns a network for m, which closes after its node.
func (s *siege) newProxy(m *member, id zyre.ID, f filter) *proxy {
	p := &proxy{
		Network: check.Must(virtual.Choose(m.ctx, nil)),
		siege:   s,
		id:      id,
		cert:    s.certs[m.host],
		filter:  f,
		fronts:  map[string]*link.Listener{},
	}
	m.atEnd(p.close)
	return p
}

func (s *siege) countMutation(layer string) {
	s.mutationsMu.Lock()
	defer s.mutationsMu.Unlock()
	s.mutations[layer]++
}

// checkMutations fails the test if the attacker has left out a layer.
func (s *siege) checkMutations() {
	s.mutationsMu.Lock()
	mutations := maps.Clone(s.mutations)
	s.mutationsMu.Unlock()
	s.t.Logf("mutations: %v", mutations)
	for _, layer := range attackedLayers {
		if mutations[layer] == 0 {
			s.broken("the attacker has sent no mutations of %s", layer)
		}
	}
}

// watchLog gives m a logger that fails the test when a node or a layer reports a recovered panic.
func (s *siege) watchLog(m *member) {
	handler := slog.Handler(panicLog{m})
	if m.log != nil {
		handler = slog.NewMultiHandler(handler, m.log.Handler())
	}
	m.log = slog.New(handler)
}

type panicLog struct{ m *member }

func (panicLog) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelError }
func (l panicLog) WithAttrs([]slog.Attr) slog.Handler             { return l }
func (l panicLog) WithGroup(string) slog.Handler                  { return l }

func (l panicLog) Handle(_ context.Context, r slog.Record) error {
	if !strings.Contains(r.Message, "panic") {
		return nil
	}
	var attrs []slog.Attr
	for attr := range r.Attrs {
		attrs = append(attrs, attr)
	}
	l.m.broken("%s logs: %s %v", l.m.run, r.Message, attrs)
	return nil
}
