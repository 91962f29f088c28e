package engine

import (
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zre"
)

// TestSimulatedBatches adds the publisher's engine to the simulation. A standing offer updates eight
// devices, which reboot to install, may lose their inbox each time, and may never come back from a bad
// image. The publisher is killed at random, even between a decision and storing it. A step is a second.
func TestSimulatedBatches(t *testing.T) {
	counts := map[string]int{}
	seeds := long.Pick(20, 300)
	for seed := range uint64(seeds) {
		f := newFleet(newWorld(t, seed, counts))
		for range 400 {
			f.step(true)
		}
		for range 500 {
			f.step(false)
		}
		f.checkEnd()
	}
	for _, event := range []string{"killed in mid-batch", "killed when stopped", "lost inbox", "bricked", "stopped", "completed", "loop ended"} {
		if counts[event] < seeds/10 {
			t.Errorf("%q happened only %d times", event, counts[event])
		}
	}
	t.Log(counts)
}

// fleet plays the driver of a Tally.
type fleet struct {
	*world
	cfg     TallyConfig
	members []*member
	isBad   bool
	offer   *process
	engine  *Tally
	disk    []byte
}

type member struct {
	*simDevice
	peer                        Peer
	poll                        *Poll
	forgets, bricks, hasFixedID bool
	backAt                      int // the step at which it has booted
	flashes                     int
	isUpdating                  bool
	isUnsaved                   bool // it was sent the file since the publisher last stored its progress
	uncounted                   int  // how often the publisher was killed in that state
}

func newFleet(w *world) *fleet {
	f := &fleet{world: w, isBad: w.oneIn(2), disk: []byte("{}")}
	f.cfg = TallyConfig{Wait: time.Minute, Stay: true, Batch: w.rng.IntN(4), MaxFailures: w.rng.IntN(3)}
	f.cfg.Transfer = func(Identity, File) Result { return Result{State: OK} } // Devices that wait have the file.
	f.cfg.MemberName = func(curve.Key) string { return "" }
	for i := range 8 {
		m := &member{simDevice: newSimDevice(w), forgets: w.oneIn(8), bricks: f.isBad && w.oneIn(3), hasFixedID: w.oneIn(3)}
		m.peer = Peer{ID: zre.ID{1, byte(i)}, Name: fmt.Sprint("d", i), Kind: Runs, IsReady: true}
		m.peer.Claim = m.peer.Name
		m.backAt = pick(w, []int{0, 0, 0, 200})
		f.members = append(f.members, m)
	}
	f.startPublisher(&act{version: map[bool]string{false: "good", true: "bad"}[f.isBad]})
	return f
}

func (f *fleet) clock() time.Time { return time.Unix(int64(f.now), 0) }

func (f *fleet) startPublisher(a *act) {
	f.offer = f.start(f.hosts[0], a, true, false)
	f.hosts[0].standing = f.offer
	var devices []Device
	for _, m := range f.members {
		devices = append(devices, Device{Name: m.peer.Name, Selectors: []Selector{{Claim: m.peer.Name}}})
		m.hangUp()
		m.poll = nil
		m.transfer = nil
		if m.isUnsaved {
			m.uncounted++
		}
	}
	var stored Progress
	if err := json.Unmarshal(f.disk, &stored); err != nil {
		f.t.Fatal(err)
	}
	f.engine = NewTally(f.cfg)
	f.engine.Begin(f.clock())
	f.engine.SetDevices(devices)
	f.engine.Resume(f.clock(), []File{f.offer.file()}, stored, f.offer.entry.Fresh)
}

func (f *fleet) step(hasFaults bool) {
	f.now++
	var view View
	for _, m := range f.members {
		if f.now >= m.backAt {
			view.Peers = append(view.Peers, m.peer)
		}
	}
	f.engine.Look(f.clock(), view)
	isKilled := hasFaults && f.oneIn(30)
	if !isKilled || f.oneIn(2) {
		f.save()
	}
	f.startPolls()
	for _, m := range f.members {
		f.run(m)
		if hasFaults && f.now >= m.backAt && f.oneIn(300) {
			f.powerCycle(m)
		}
	}
	if !isKilled && f.oneIn(2) {
		f.advance()
	}
	if isKilled {
		if f.engine.IsStopped() {
			f.counts["killed when stopped"]++
		} else if f.engine.IsUpdating() {
			f.counts["killed in mid-batch"]++
		}
		f.startPublisher(f.offer.act)
	}
	f.checkLimits()
}

func (f *fleet) startPolls() {
	for _, poll := range f.engine.TakeEffects().Start {
		f.members[poll.Peer.ID[1]].poll = poll
	}
}

// advance passes turns on without a new view, and merges them into the stored progress.
func (f *fleet) advance() {
	f.engine.Advance(f.clock())
	if changes := f.engine.TakeTurns(); changes != nil {
		stored := Progress{Turns: map[string]Turn{}}
		_ = json.Unmarshal(f.disk, &stored) // startPublisher checks it
		maps.Copy(stored.Turns, changes.Turns)
		stored.Stopped = changes.Stopped
		stored.Proven = changes.Proven
		f.disk, _ = json.Marshal(stored)
	}
	f.engine.Saved()
	f.startPolls()
}

func (f *fleet) save() {
	if progress := f.engine.TakeProgress(); progress != nil {
		f.disk, _ = json.Marshal(progress)
	}
	f.engine.Saved()
	for _, m := range f.members {
		m.isUnsaved = false
	}
}

// run lets a device work for one step.
func (f *fleet) run(m *member) {
	if f.now < m.backAt {
		return
	}
	file := f.offer.file()
	if !m.engine.IsInstalled(file) && f.engine.MaySend(m.peer.Identity, file) && m.announce(f.offer) && m.commit() && m.notify() {
		f.engine.Sent(f.clock(), m.peer.Identity, file)
		m.isUnsaved = true
	}
	if m.poll != nil && len(f.engine.Unsettled(m.poll)) > 0 && f.oneIn(2) {
		m.ask(f.offer)
		m.check()
		m.answer()
		f.engine.Answered(f.clock(), m.poll, file, f.offer.results[m.simDevice])
	}
	if m.finish() {
		m.flush()
		m.isUpdating = false
	}
	before := f.counts["flash"]
	if m.take() && m.start() && f.counts["flash"] > before {
		m.flashes++
		m.isUpdating = !m.forgets && !m.bricks
		f.powerCycle(m)
		if m.bricks {
			f.counts["bricked"]++
			m.backAt = 1 << 30
		}
	}
}

func (f *fleet) powerCycle(m *member) {
	if m.forgets {
		f.counts["lost inbox"]++
		m.simDevice = newSimDevice(f.world)
	}
	m.boot()
	m.poll = nil
	m.backAt = f.now + 2 + f.rng.IntN(10)
	if !m.hasFixedID {
		m.peer.ID[2]++
	}
}

func (f *fleet) checkLimits() {
	var reached, updating int
	for _, m := range f.members {
		reached += min(m.flashes, 1)
		if m.isUpdating {
			updating++
		}
		switch {
		case m.flashes > 2+m.uncounted:
			m.failf("loop: %s was flashed %d times", m.peer.Name, m.flashes)
		case f.cfg.Batch == 0:
		case updating > f.cfg.Batch:
			m.failf("%d devices are updating in a batch of %d", updating, f.cfg.Batch)
		case f.isBad && reached > f.cfg.MaxFailures+1:
			m.failf("a bad image reached %d devices with %+v", reached, f.cfg)
		}
	}
}

// checkEnd checks that the roll-out has ended for a good reason, and that its report is true.
func (f *fleet) checkEnd() {
	isStopped := f.engine.IsStopped()
	f.counts[map[bool]string{true: "stopped", false: "completed"}[isStopped]]++
	failures := 0
	for i, report := range f.engine.Verdicts(nil)[:len(f.members)] {
		m := f.members[i]
		want := VerdictConfirmed
		switch {
		case m.flashes == 0 && isStopped:
			want = VerdictUntouched
		case m.bricks && f.cfg.Batch == 0:
			want = VerdictMissing
		case f.isBad || m.forgets:
			want = VerdictFailed
			failures++
		}
		if report.Type != want || m.flashes == 0 && !isStopped {
			m.failf("after %d flashes, the report is %+v, want %s; %s", m.flashes, report, want, f.disk)
		}
		if strings.Contains(report.Reason, "twice") {
			f.counts["loop ended"]++
		}
	}
	if mustStop := f.cfg.Batch > 0 && failures > f.cfg.MaxFailures; isStopped != mustStop {
		f.t.Fatalf("seed %d: stopped is %t after %d failures with %+v", f.seed, isStopped, failures, f.cfg)
	}
}
