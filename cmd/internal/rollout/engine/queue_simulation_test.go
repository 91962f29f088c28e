package engine

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zre"
)

// TestSimulatedRollOuts runs the engines of two publishing hosts and three devices. Devices lose power
// after any step, their clocks are random, and stored state is sometimes lost.
func TestSimulatedRollOuts(t *testing.T) {
	counts := map[string]int{}
	seeds := long.Pick(80, 1000)
	for seed := range uint64(seeds) {
		w := newWorld(t, seed, counts)
		for range 240 {
			w.step()
		}
		w.settle()
		w.checkReports()
		w.checkProgress()
	}
	for _, event := range []string{
		"flash", "retry", "rollback", "conflict", "failure reported after a reboot",
		"reboot after announce", "reboot after commit", "reboot after notify", "reboot after ask", "reboot after check",
		"reboot after answer", "reboot after take", "reboot after start", "reboot after finish", "reboot after flush",
	} {
		if counts[event] < seeds/10 {
			t.Errorf("%q happened only %d times", event, counts[event])
		}
	}
	t.Log(counts)
}

// freshSteps is how long a new standing offer is fresh.
const freshSteps = 15

// An act is a decision of a user to publish a version. The engines never see it: it is the truth
// against which they are checked.
type act struct {
	version    string // those that begin with "bad" fail
	created    int
	freshUntil int // the last step at which it may replace whatever a device has
}

// process is one run of a publisher.
type process struct {
	sender     Sender
	host       *simHost
	act        *act
	entry      LedgerEntry
	started    int
	isStanding bool
	results    map[*simDevice]Result
}

type simHost struct {
	ledger           Ledger
	standing, oneOff *process // nil if not running
}

type world struct {
	t        *testing.T
	seed     uint64
	rng      *rand.Rand
	counts   map[string]int
	now      int
	serial   int
	hosts    []*simHost
	devices  []*simDevice
	versions []string
	acts     map[Stamp]*act
}

func newWorld(t *testing.T, seed uint64, counts map[string]int) *world {
	w := &world{t: t, seed: seed, rng: rand.New(rand.NewPCG(seed, 1)), counts: counts, acts: map[Stamp]*act{}}
	for range 2 {
		w.hosts = append(w.hosts, &simHost{ledger: Ledger{Origin: w.unique("host")}})
	}
	for range 3 {
		w.devices = append(w.devices, newSimDevice(w))
	}
	return w
}

func (d *simDevice) failf(format string, args ...any) {
	w := d.w
	w.t.Helper()
	for _, e := range d.trace {
		w.t.Logf("%v", e)
	}
	w.t.Fatalf("seed %d, step %d: %s", w.seed, w.now, fmt.Sprintf(format, args...))
}

func (w *world) unique(prefix string) string {
	w.serial++
	return fmt.Sprint(prefix, w.serial)
}

func pick[T any](w *world, from []T) T { return from[w.rng.IntN(len(from))] }

func (w *world) oneIn(n int) bool { return w.rng.IntN(n) == 0 }

func (w *world) processes() (all []*process) {
	for _, h := range w.hosts {
		all = append(all, h.standing, h.oneOff)
	}
	return slices.DeleteFunc(all, func(p *process) bool { return p == nil })
}

func (w *world) step() {
	w.now++
	for _, p := range w.processes() {
		if !p.isStanding {
			p.act.freshUntil = w.now
		}
	}
	if w.oneIn(15) {
		w.operate(pick(w, w.hosts))
	}
	// The last device joins late, and so misses some publications.
	d := pick(w, w.devices[:min(2+w.now/120, len(w.devices))])
	for range 4 {
		if name := d.step(); name != "" && w.oneIn(12) {
			w.counts["reboot after "+name]++
			d.reboot()
		}
	}
}

// operate does what the user of a host may do, or what may happen to it.
func (w *world) operate(h *simHost) {
	switch n := w.rng.IntN(12); {
	case n < 2:
		h.oneOff = w.start(h, w.newAct(), false, true)
	case n < 4:
		a := w.newAct()
		isUnchanged := h.standing == nil || h.standing.act.version == a.version
		h.standing = w.start(h, a, true, isUnchanged) // with --force, if the content alone does not make it new
	case n < 8:
		h.oneOff = nil
	case h.standing == nil:
	case n < 11:
		h.standing = w.start(h, h.standing.act, true, false)
	default: // the host is reinstalled
		h.ledger = Ledger{Origin: w.unique("host")}
		h.oneOff = nil
		h.standing = w.start(h, h.standing.act, true, false)
	}
}

// newAct publishes a new version, or an earlier one again.
func (w *world) newAct() *act {
	if len(w.versions) == 0 || !w.oneIn(3) {
		w.versions = append(w.versions, w.unique(pick(w, []string{"good", "bad"})))
		return &act{w.versions[len(w.versions)-1], w.now, w.now + freshSteps}
	}
	return &act{pick(w, w.versions), w.now, w.now + freshSteps}
}

func (w *world) start(h *simHost, a *act, isStanding, isExplicit bool) *process {
	request := OrderRequest{Name: "fw", SHA256: a.version, IsExplicit: isExplicit}
	if isStanding {
		request.Source = "/fw"
	}
	p := &process{host: h, act: a, started: w.now, isStanding: isStanding, results: map[*simDevice]Result{}}
	p.sender = Sender{Name: w.unique("run"), ID: zre.ID{byte(w.serial), byte(w.serial >> 8)}, IsNumbered: true}
	p.entry = h.ledger.Issue([]OrderRequest{request})[0]
	w.acts[p.entry.Stamp] = a
	return p
}

func (p *process) file() File { return File{Name: "fw", SHA256: p.act.version} }

func (p *process) offer(w *world) *Offer {
	if p.isStanding && w.now > p.started+freshSteps {
		p.entry.Fresh = false
	}
	return new(p.entry.Offer)
}

// receive passes an update to a publisher, and checks that a confirmation is true.
func (p *process) receive(d *simDevice, u *Update) {
	w := d.w
	p.results[d] = u.Result
	if slices.Contains(w.processes(), p) && p.offer(w).Fresh && p.entry.Learn(History(u.Seen)) {
		p.host.ledger.Learn([]LedgerEntry{p.entry})
	}
	switch {
	case u.State == OK && !d.succeeded[p.act.version]:
		d.failf("false confirmation of %s", p.act.version)
	case u.Reason == heldReason && !d.hasLostState:
		d.failf("the result of %s was forgotten", p.act.version)
	case u.State == Conflict:
		w.counts["conflict"]++
	case u.State == Failed && u.Exit != 0 && !d.hasFailedSinceBoot:
		w.counts["failure reported after a reboot"]++
	}
}

// settle reboots each device once more, and then lets it work without interruption.
func (w *world) settle() {
	for _, d := range w.devices {
		d.reboot()
		for range 3 {
			for _, p := range w.processes() {
				d.announce(p)
				d.ask(p)
				for d.commit() || d.notify() || d.check() || d.finish() || d.start() || d.take() {
					continue
				}
				d.answer()
				d.hangUp()
			}
		}
	}
}

// checkReports checks that every publisher has a result from every device, and knows of its failure.
func (w *world) checkReports() {
	for _, d := range w.devices {
		for _, p := range w.processes() {
			result := p.results[d]
			entry := d.journal["fw"]
			hasFailed := entry.Result == Failed && entry.SHA256 == p.act.version && d.file == entry.SHA256
			isUnreported := hasFailed && result != Result{State: Failed, Exit: entry.Exit, Reason: entry.Reason}
			if isUnreported || !result.State.IsFinal() {
				d.failf("unreported failure: the result of %s is %+v", p.act.version, result)
			}
		}
	}
}

// checkProgress checks that each kind of new publication is installed, and stays.
func (w *world) checkProgress() {
	w.now += 2 * freshSteps
	h := pick(w, w.hosts)
	for _, other := range w.hosts {
		other.oneOff = nil
	}
	a := &act{w.unique("good"), w.now, w.now + freshSteps}
	if h.standing != nil && w.oneIn(2) {
		h.standing = w.start(h, a, true, false)
	} else {
		h.oneOff = w.start(h, a, false, true)
	}
	w.settle()
	for _, d := range w.devices {
		if d.last != a || !d.succeeded[a.version] {
			d.failf("no progress: %s is not installed", a.version)
		}
	}
}
