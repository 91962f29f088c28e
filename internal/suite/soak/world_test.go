//go:build long

package soak

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

var (
	firstSeed = flag.Uint64("first", 1, "the first seed")
	seeds     = flag.Uint64("seeds", 0, "number of seeds for each test; by default one, or a few of a cheap test")
	verbose   = flag.Bool("log", false, "print the logs of all nodes")
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// quick lists the conditions that also run in quick mode.
var quick = []string{"secure", "outage", "lossless", "reported", "leaves", "topics", "streams", "calls", "maps", "log", "bridgeClose", "bridgeShutdown"}

// simulate runs a test once for each seed.
func simulate(t *testing.T, name string, test func(t *testing.T, lan *zyretest.LAN, seed uint64)) {
	simulateSeeds(t, name, 1, test)
}

// simulateSeeds is like simulate, with the number of seeds to run without the flag -seeds.
func simulateSeeds(t *testing.T, name string, count uint64, test func(t *testing.T, lan *zyretest.LAN, seed uint64)) {
	for seed := *firstSeed; seed < *firstSeed+cmp.Or(*seeds, count); seed++ {
		t.Run(fmt.Sprint(name, "/", seed), func(t *testing.T) {
			if !slices.Contains(quick, name) {
				long.Only(t)
			}
			defer func() {
				if t.Failed() {
					t.Logf("this package needs %s=1 and the flags -tags long -first %d for that", long.Variable, seed)
				}
			}()
			zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) { test(t, lan, seed) })
		})
	}
}

// A layer is a workload with its checks. world.mu guards its fields.
type layer interface {
	// start starts the workload of a member, which reports violations to world.broken.
	start(m *member) error
	// unsettled describes what has not yet reached its expected final state.
	unsettled(w *world) error
}

// world is a mesh whose members all run the same layers.
type world struct {
	t      *testing.T
	lan    *zyretest.LAN
	seed   uint64
	began  time.Time
	hosts  []*zyretest.Host
	layers []layer
	config func(host int, cfg *zyre.Config) // nil for the defaults
	pace   time.Duration                    // the unit of the times between two actions

	// prepare is called before config, and may replace m.log. It may be nil.
	prepare func(m *member, cfg *zyre.Config)

	largeFiles bool // publishers also send a file that is transferred in pieces

	leaves int // the last hosts are leaves

	failures atomic.Int32

	mu      sync.Mutex
	members []*member     // the latest of each host that has started completely
	quiet   bool          // the workloads have paused
	calm    bool          // no link is cut and no host is stopped, so nothing may fail
	gate    chan struct{} // if not nil, programs open their layers when it is closed

	hasOutages bool            // links may be down for long enough to end sessions
	latest     map[int]*member // the last run of each host, even if it is still starting

	topology        topology
	topologyChanged bool
}

// member is one run of the program of a host.
type member struct {
	*world
	ctx     context.Context
	end     context.CancelFunc
	host    int
	run     string // differs from that of all other members
	dir     string
	log     *slog.Logger
	node    *zyre.Node
	mesh    *service.Mesh
	rng     *rand.Rand
	work    sync.WaitGroup
	closers []func(context.Context) error

	startedAt time.Time
	isRestart bool
}

func hostID(host int) zyre.ID { return zyre.ID{byte(host), 1} }

func (w *world) addHosts(count int) {
	w.members = make([]*member, count)
	w.latest = map[int]*member{}
	for i := range count {
		w.hosts = append(w.hosts, w.lan.Host(fmt.Sprint("h", i), func(ctx context.Context, dir string) error {
			age := time.Since(w.began)
			m := &member{
				world: w, host: i, dir: dir,
				run: fmt.Sprintf("h%d@%d", i, age.Microseconds()),
				rng: rand.New(rand.NewPCG(w.seed, uint64(age))),
			}
			m.ctx, m.end = context.WithCancel(ctx)
			m.startedAt = time.Now()
			w.locked(func() {
				m.isRestart = w.latest[i] != nil
				w.latest[i] = m
			})
			defer m.close()
			err := m.open()
			if err == nil {
				<-m.ctx.Done()
			}
			return err
		}))
		w.topology.apply(i, w.hosts[i])
	}
}

func (m *member) open() (err error) {
	if *verbose {
		m.log = slog.New(slog.NewTextHandler(m.t.Output(), &slog.HandlerOptions{Level: slog.LevelDebug})).With("run", m.run)
	}
	cfg := zyre.Config{Name: fmt.Sprint("h", m.host), ID: hostID(m.host), Contest: []string{talkGroup}, Logger: m.log}
	if m.isLeaf(m.host) {
		cfg.Leaf = true
		cfg.Groups = cfg.Contest
		cfg.Contest = nil
	}
	if m.prepare != nil {
		m.prepare(m, &cfg)
	}
	if m.config != nil {
		m.config(m.host, &cfg)
	}
	if m.node, err = zyre.Start(m.ctx, cfg); err != nil {
		return err
	}
	m.atEnd(m.node.Close)
	if m.mesh, err = service.Attach(m.node, service.Options{Logger: m.log}); err != nil {
		return err
	}
	m.atEnd(m.mesh.Close)
	var gate chan struct{}
	m.note(func() { gate = m.gate })
	if gate != nil {
		<-gate
	}
	for _, l := range m.layers {
		if err := l.start(m); err != nil {
			return err
		}
	}
	m.note(func() { m.members[m.host] = m })
	return nil
}

func (m *member) atEnd(closer func(context.Context) error) { m.closers = append(m.closers, closer) }

func (m *member) close() {
	m.end()
	m.work.Wait()
	for _, closer := range slices.Backward(m.closers) {
		closer(context.Background())
	}
}

func (w *world) locked(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
}

// note calls f with the mutex held, unless the member has ended: a killed program still runs.
func (m *member) note(f func()) {
	m.locked(func() {
		if m.ctx.Err() == nil {
			f()
		}
	})
}

// every calls act immediately, and then at random intervals that average paces times m.pace. n
// counts from 1.
func (m *member) every(paces int, act func(rng *rand.Rand, n int)) {
	rng := rand.New(rand.NewPCG(m.rng.Uint64(), 0))
	m.work.Go(func() {
		for n := 1; m.ctx.Err() == nil; clock.Sleep(m.ctx, time.Duration(rng.Int64N(2*int64(paces)*int64(m.pace)))) {
			active := false
			m.note(func() { active = !m.quiet })
			if active {
				act(rng, n)
				n++
			}
		}
	})
}

// allowOutages declares that sessions may end from now on, although both hosts run.
func (w *world) allowOutages() { w.locked(func() { w.hasOutages = true }) }

// justifiesExit reports whether a fault may have ended a session with a host.
func (w *world) justifiesExit(host int, enteredAt time.Time) bool {
	const inFlight = 5 * time.Second // the HELLO of a program may arrive after its successor has started
	peer := w.latest[host]
	mayHaveRestarted := peer.isRestart && peer.startedAt.Add(inFlight).After(enteredAt)
	return !w.calm && (w.hasOutages || peer.ctx.Err() != nil || mayHaveRestarted)
}

func (w *world) broken(format string, args ...any) {
	w.t.Helper()
	if w.failures.Add(1) > 3 {
		return // the others usually follow from the first
	}
	w.t.Errorf("at %.3f s: %s", time.Since(w.began).Seconds(), fmt.Sprintf(format, args...))
}

// settle pauses the workloads, and gives the layers five minutes to finish.
func (w *world) settle() {
	w.locked(func() { w.quiet = true })
	var err error
	for range 30 {
		synctest.Sleep(10 * time.Second)
		w.locked(func() { err = w.unsettled() })
		if err == nil {
			return
		}
	}
	w.broken("not settled: %v", err)
}

func (w *world) unsettled() (err error) {
	for host, m := range w.members {
		if m == nil || m.ctx.Err() != nil {
			return fmt.Errorf("h%d is still opening its layers", host)
		}
	}
	for _, l := range w.layers {
		err = errors.Join(err, l.unsettled(w))
	}
	return err
}
