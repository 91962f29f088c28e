package tester

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/tester/check"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
)

// epoch is the time of the engines' clocks when a run begins. It is not 0, so that
// nothing depends on that.
const epoch = mono.Time(time.Hour)

// World runs a scenario. It is not safe for concurrent use.
type World struct {
	sc           *Scenario
	rng          *rand.Rand // for the network; applications have their own
	now          mono.Time
	events       eventQueue
	order        uint64
	hosts        []*host
	blockedUntil [][]mono.Time // when packets pass again from one host to another
	loss         float64       // current share of lost beacons
	// unnamed makes all inboxes, even ours, omit their node's ID from READY, so that peers are
	// identified only by their HELLO.
	unnamed bool
	ports   int // ports used so far
	addrs   int
	lives   map[zre.ID]uint32
	ended   map[zre.ID]ending
	// injected contains the faults so far, with the times at which they began.
	injected []Fault

	suite   *check.Suite
	digest  *digest
	report  Report
	failure *Failure
	broken  func(*node.Effects) // changes the effects of our engines, to test whether that is noticed
	watch   Watch
	// observe is like Watch.Record, without the records of the wire, whose text takes long to format.
	observe func(*history.Record)
}

// Watch contains callbacks that observe a run. Each field may be nil.
type Watch struct {
	Record func(*history.Record) // the record is only valid during the call
	// Line receives the inputs and effects of each engine, in the syntax of the scripts
	// in node/testdata.
	Line func(host int, at time.Duration, line string, effects string)
}

// ending describes how a run of a node ended.
type ending struct {
	at  mono.Time
	how string
}

// Failure is the violation that ended a run. It implements error.
type Failure struct {
	Rule string
	At   time.Duration
	Text string
	Host int // index in the scenario of the node at fault; -1 if unknown
}

func (f *Failure) Error() string { return f.Text }

func newWorld(sc *Scenario, watch Watch) *World {
	w := &World{
		sc: sc, rng: rand.New(rand.NewPCG(sc.Seed, 0)), now: epoch, loss: sc.Air.Loss,
		lives: map[zre.ID]uint32{}, ended: map[zre.ID]ending{},
		suite: check.New(check.Config{Sync: true, Violations: 1}), digest: newDigest(), watch: watch,
	}
	w.report.Nodes = len(sc.Nodes)
	for n := range sc.Nodes {
		w.hosts = append(w.hosts, newHost(w, n, &sc.Nodes[n]))
		w.blockedUntil = append(w.blockedUntil, make([]mono.Time, len(sc.Nodes)))
	}
	return w
}

// since is the time since the run began.
func (w *World) since() time.Duration { return w.now.Sub(epoch) }

// at schedules do for a host, or for the world if h is nil.
func (w *World) at(t mono.Time, h *host, do func()) { w.schedule(simEvent{at: t, host: h, do: do}) }

func (w *World) schedule(e simEvent) {
	w.order++
	e.order = w.order
	e.at = max(e.at, w.now)
	if e.host != nil {
		e.run = e.host.run
	}
	w.events.push(e)
}

// run plays until a time or a failure.
func (w *World) run(until mono.Time) {
	for w.failure == nil && len(w.events) > 0 && w.events[0].at <= until {
		e := w.events.pop()
		w.now = e.at
		switch h := e.host; {
		case h == nil:
			w.execute(&e)
		case e.run != h.run:
		case h.isBlocked():
			h.postpone(e)
		default:
			w.execute(&e)
			h.chargeCost()
		}
	}
	if w.failure == nil {
		w.now = max(w.now, until)
	}
}

func (w *World) execute(e *simEvent) {
	if w.report.Steps++; w.report.Steps > w.sc.maxSteps() {
		w.fail("runaway", e.host, "more than %d steps", w.sc.maxSteps())
	}
	switch e.kind {
	case eventDo:
		e.do()
	case eventTick:
		e.host.tick()
	case eventBeacon:
		e.host.step(e.heard)
	case eventArrive:
		e.conn.arrive()
	case eventRead:
		e.conn.read()
	case eventWrote:
		e.conn.wrote()
	case eventApp:
		e.host.talkerApp.talk()
	}
}

// between returns a random duration.
func between(rng *rand.Rand, from, to time.Duration) time.Duration {
	if to <= from {
		return from
	}
	return from + time.Duration(rng.Int64N(int64(to-from)))
}

// record passes a record to the checkers and to Watch.Record.
func (w *World) record(r *history.Record) {
	r.At = w.since()
	w.suite.Take(r)
	if w.observe != nil {
		w.observe(r)
	}
	if w.watch.Record != nil {
		w.watch.Record(r)
	}
	w.checkSuite()
}

// checkSuite makes the first violation of the checkers the failure of the run.
func (w *World) checkSuite() {
	if w.failure == nil && w.suite.Count() > 0 {
		v := w.suite.Found()[0]
		w.failure = &Failure{Rule: v.Rule, At: v.At, Text: v.Error(), Host: -1}
		for _, h := range w.hosts {
			if h.id == v.Node {
				w.failure.Host = h.n
			}
		}
	}
}

// fail reports a violation of a rule that package check does not cover.
func (w *World) fail(rule string, h *host, format string, args ...any) {
	if w.failure != nil {
		return
	}
	f := &Failure{Rule: rule, At: w.since(), Host: -1}
	who := ""
	if h != nil {
		f.Host = h.n
		who = fmt.Sprintf("%s/%d: ", history.Short(h.id), h.life)
	}
	f.Text = fmt.Sprintf("%s: rule %s: %s%s", f.At, rule, who, fmt.Sprintf(format, args...))
	w.failure = f
}

// owner returns the running host with an address, or nil.
func (w *World) owner(addr netip.Addr) *host {
	for _, h := range w.hosts {
		if h.addr == addr && !h.off {
			return h
		}
	}
	return nil
}

// listener returns the running node at an address and port.
func (w *World) listener(at netip.AddrPort) *host {
	for _, h := range w.hosts {
		if h.alive && h.addr == at.Addr() && h.port == at.Port() {
			return h
		}
	}
	return nil
}
