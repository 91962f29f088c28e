//go:build long && linux

package fleet

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/publish"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

var recordSeeds = flag.Uint64("seeds", 0, "how many seeds the models of the record simulate; if 0, a few")

const (
	modelSteps = 16
	// settleTime follows each step. It lets the recorders reconnect, and notice a power cut.
	settleTime = 90 * time.Second
	year       = 365 * 24 * time.Hour
)

// wrongClocks are far enough apart that a time shows which one it is from. The last one looks unset.
var wrongClocks = []time.Duration{0, 2 * year, -2 * year, -25 * year}

// accessKinds decide who sees what. ann may publish fw only if there are no restrictions.
var accessKinds = []struct {
	name, rules string
	from        []string
}{
	{name: "open"},
	{name: "rules", rules: fleetRules},
	{name: "rules and --from", rules: "gateway serve zyre-inventory\nowner publish *\nann publish *\n", from: []string{"owner"}},
	{name: "--from with a recorder", from: []string{"owner", "gw1"}},
	{name: "--from", from: []string{"owner"}},
}

// truth is what a device really has. It comes from its disk, its command and the output of publish, but
// never from an inventory.
type truth struct {
	since   time.Time // when the step began that has led to it
	until   time.Time // when the step ended that has changed it; zero for the latest
	stored  string    // the label of the content in the inbox
	result  string    // of the command for that content; empty if it has not ended
	running string
	failed  string // the label of the last publication, if publish has reported it as failed
	// mayForget means that it has restarted while results may not have been on its disk.
	mayForget bool
}

type modelDevice struct {
	*rigged
	isUp     bool
	mayLose  bool // its disk has been full since the last publication that it has confirmed
	history  []truth
	next     truth
	mu       sync.Mutex
	outcomes map[string]string // guarded by mu; by label
}

type modelRecorder struct {
	*rigged
	isUp, isCutOff bool
	knows, stored  map[*modelDevice]int // the index in history that it must have in memory, and on its disk
}

// model is a fleet under random faults.
type model struct {
	*fleet
	rng       *rand.Rand
	rules     string
	from      []string
	devices   []*modelDevice
	recorders []*modelRecorder
	versions  int
	steps     []string
}

// TestTheRecordIsTrueOrUnknown compares each row and each metric with what the device had at the time.
func TestTheRecordIsTrueOrUnknown(t *testing.T) {
	seeds := *recordSeeds
	if seeds == 0 {
		seeds = long.Pick[uint64](2, 10)
	}
	for seed := uint64(1); seed <= seeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) {
				m := newModel(t, lan, seed)
				for range modelSteps {
					m.step(m.randomStep)
				}
				m.step(m.repair)
				m.wantNoDoubt()
			})
		})
	}
}

func newModel(t *testing.T, lan *zyretest.LAN, seed uint64) *model {
	kind := accessKinds[seed%uint64(len(accessKinds))]
	members := meshtest.NewRoster(t, kind.rules, "gw1 gateway", "gw2 gateway", "lamp", "door", "ann")
	m := &model{fleet: &fleet{Roster: members, t: t, lan: lan}, rng: rand.New(rand.NewPCG(seed, 1)), rules: kind.rules, from: kind.from}
	m.note("access control: %s", kind.name)
	for _, name := range []string{"gw1", "gw2"} {
		m.recorders = append(m.recorders, &modelRecorder{
			rigged: m.riggedRecorder(name), isUp: true, knows: map[*modelDevice]int{}, stored: map[*modelDevice]int{},
		})
	}
	for _, name := range []string{"lamp", "door"} {
		d := &modelDevice{isUp: true, history: []truth{{}}, outcomes: map[string]string{}}
		d.rigged = m.riggedDevice(name, deviceOptions{from: kind.from, installed: func(label string, ok bool) {
			d.mu.Lock()
			defer d.mu.Unlock()
			d.outcomes[label] = map[bool]string{true: "ok", false: "failed"}[ok]
		}})
		m.devices = append(m.devices, d)
	}
	return m
}

func (m *model) note(format string, args ...any) {
	m.steps = append(m.steps, time.Now().Format("15:04:05 ")+fmt.Sprintf(format, args...))
}

func (m *model) fail(format string, args ...any) {
	m.t.Helper()
	m.t.Fatalf("%s\nafter:\n%s", fmt.Sprintf(format, args...), strings.Join(m.steps, "\n"))
}

// step performs an action, updates the truth, and checks what a member and the metrics are told.
func (m *model) step(action func()) {
	began := time.Now()
	action()
	time.Sleep(settleTime)
	for _, d := range m.devices {
		d.observe(began)
		for _, r := range m.recorders {
			if r.isUp && !r.isCutOff && d.isUp {
				r.knows[d] = len(d.history) - 1
			}
		}
	}
	callers := []string{"owner", "ann"}
	if m.rng.IntN(4) > 0 {
		callers = callers[:1]
	}
	for _, caller := range callers {
		for _, row := range m.rows(caller) {
			if i := slices.IndexFunc(m.devices, func(d *modelDevice) bool { return d.name == row.Device }); i >= 0 {
				m.checkRow(caller, m.devices[i], &row)
			}
		}
	}
	m.checkMetrics()
}

func (d *modelDevice) observe(began time.Time) {
	read := func(name string) string {
		text, _ := os.ReadFile(d.path(name)) // it may not exist yet
		return labelOf(text)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	last := &d.history[len(d.history)-1]
	d.next.stored = read("inbox/fw")
	d.next.result = d.outcomes[d.next.stored]
	d.next.running = read("version")
	if d.next.since = last.since; d.next != *last {
		last.until = time.Now().Add(-settleTime / 2)
		d.next.since = began
		d.history = append(d.history, d.next)
	}
}

func (m *model) rows(caller string) (rows []device) {
	text, _ := m.list(m.Config(caller), true) // it fails if nothing is running
	for line := range strings.Lines(text) {
		var row device
		check.NoError(m.t, json.Unmarshal([]byte(line), &row))
		rows = append(rows, row)
	}
	return rows
}

func (m *model) randomStep() {
	d := m.devices[m.rng.IntN(len(m.devices))]
	r := m.recorders[m.rng.IntN(len(m.recorders))]
	switch n := m.rng.IntN(20); {
	case n < 6:
		m.publishNext([]string{"good", "good", "bad", "big"}[m.rng.IntN(4)], nil)
	case n < 7 && d.isUp:
		m.publishNext("good", d)
	case n < 10:
		m.handOver(d, r)
	case n < 14:
		m.toggleDevice(d)
	case n < 17:
		m.toggleRecorder(r)
	case n < 18:
		m.note("%s has a full disk: %t", d.name, !d.disk.isFull)
		d.disk.set(!d.disk.isFull)
		d.mayLose = true
	case n < 19:
		m.note("%s has a full disk: %t", r.name, !r.disk.isFull)
		r.disk.set(!r.disk.isFull)
	default:
		m.note("the network of %s is down: %t", r.name, !r.isCutOff)
		m.cutOff(r, !r.isCutOff)
	}
}

// handOver makes a recorder miss the last change of a device, and then restarts both recorders, so that only
// the device's own reports can tell their order. Single faults would rarely combine like this.
func (m *model) handOver(d *modelDevice, absent *modelRecorder) {
	m.step(m.repair)
	m.step(func() { m.stopRecorder(absent, true) })
	for _, r := range m.recorders {
		m.setClock(r)
	}
	for range m.rng.IntN(3) {
		m.step(func() { m.toggleDevice(d) })
		m.step(func() { m.toggleDevice(d) })
	}
	m.step(func() { m.publishNext([]string{"good", "bad", "big"}[m.rng.IntN(3)], nil) })
	m.step(func() { m.toggleDevice(d) })
	for _, r := range m.recorders {
		if r.isUp {
			m.stopRecorder(r, true)
		}
		m.toggleRecorder(r)
	}
}

func (m *model) cutOff(r *modelRecorder, isCutOff bool) {
	m.lan.Heal()
	for _, other := range m.recorders {
		other.isCutOff = other == r && isCutOff
	}
	if isCutOff {
		m.lan.Partition(r.Host)
	}
}

// publishNext publishes a new version. If victim is not nil, it loses power while it installs.
func (m *model) publishNext(kind string, victim *modelDevice) {
	m.versions++
	opt := publish.Options{Label: fmt.Sprint(kind, m.versions), Wait: 10 * time.Second}
	for _, d := range m.devices {
		if d.isUp {
			opt.Expect = append(opt.Expect, d.name)
		}
	}
	m.note("publish %s to %v", opt.Label, opt.Expect)
	if len(opt.Expect) == 0 {
		return
	}
	var out strings.Builder
	done := make(chan struct{})
	h := m.start(m.publisherConfig(), func(ctx context.Context, mesh *service.Mesh, dir string) error {
		defer close(done)
		_ = m.publisher(opt, &out, nil)(ctx, mesh, dir) // the output has the results
		return nil
	})
	if victim != nil {
		m.stopDevice(victim, "loses power", victim.PowerOff)
	}
	<-done
	h.Stop()
	for line := range strings.Lines(out.String()) {
		var verdicts struct{ Devices []rollout.Report }
		if !strings.Contains(line, `"RESULTS"`) {
			continue
		}
		check.NoError(m.t, json.Unmarshal([]byte(line), &verdicts))
		for _, report := range verdicts.Devices {
			d := m.devices[slices.IndexFunc(m.devices, func(d *modelDevice) bool { return d.name == report.Device })]
			d.noteVerdict(opt.Label, report.Type)
		}
	}
}

func (d *modelDevice) noteVerdict(label, verdict string) {
	d.next.failed = ""
	if verdict == rollout.Failed {
		d.next.failed = label
	}
	if verdict == rollout.Confirmed && !d.disk.isFull {
		d.mayLose = false
		d.next.mayForget = false
	}
}

func (m *model) stopDevice(d *modelDevice, how string, halt func()) {
	m.note("%s %s", d.name, how)
	d.halt(halt)
	d.isUp = false
}

func (m *model) toggleDevice(d *modelDevice) {
	switch n := m.rng.IntN(3); {
	case d.isUp && n == 0:
		m.stopDevice(d, "stops", d.Stop)
	case d.isUp && n == 1:
		m.stopDevice(d, "crashes", d.Kill)
	case d.isUp:
		m.stopDevice(d, "loses power", d.PowerOff)
	default:
		m.startDevice(d, n == 0)
	}
}

func (m *model) startDevice(d *modelDevice, fallsBack bool) {
	m.note("%s starts; it has fallen back: %t", d.name, fallsBack)
	if fallsBack {
		d.bootsInto = "factory"
		d.losesInboxOnce = m.rng.IntN(2) == 0
	}
	if d.losesInboxOnce {
		m.note("%s has lost its inbox", d.name)
		d.next.failed = ""
	}
	d.SetClock(time.Now().Add(wrongClocks[m.rng.IntN(len(wrongClocks))]))
	d.Start()
	d.isUp = true
	d.next.mayForget = d.mayLose
}

func (m *model) setClock(r *modelRecorder) {
	skew := wrongClocks[m.rng.IntN(len(wrongClocks))]
	m.note("the clock of %s is off by %d years", r.name, skew/year)
	r.SetClock(time.Now().Add(skew))
}

func (m *model) toggleRecorder(r *modelRecorder) {
	if r.isUp {
		m.stopRecorder(r, m.rng.IntN(2) == 0)
		return
	}
	m.setClock(r)
	m.note("%s starts", r.name)
	r.Start()
	r.isUp = true
}

func (m *model) stopRecorder(r *modelRecorder, isClean bool) {
	m.note("%s stops; cleanly: %t", r.name, isClean)
	if isClean {
		r.halt(r.Stop)
	} else {
		r.halt(r.PowerOff)
	}
	r.isUp = false
	for _, d := range m.devices {
		if isClean && !r.disk.isFull { // otherwise, it may have delayed its writes
			r.stored[d] = r.knows[d]
		}
		r.knows[d] = r.stored[d]
	}
}

// repair ends all faults, and publishes a good version.
func (m *model) repair() {
	m.cutOff(nil, false)
	for _, r := range m.recorders {
		if r.disk.set(false); !r.isUp {
			m.toggleRecorder(r)
		}
	}
	for _, d := range m.devices {
		if d.disk.set(false); !d.isUp {
			m.startDevice(d, false)
		}
	}
	time.Sleep(settleTime)
	m.publishNext("good", nil)
}

// seesAll reports whether a member may publish fw.
func (m *model) seesAll(member string) bool {
	isAccepted := len(m.from) == 0 || slices.Contains(m.from, member)
	return isAccepted && (m.rules == "" || member == "owner")
}

func (m *model) checkRow(caller string, d *modelDevice, row *device) {
	switch {
	case !m.seesAll(caller):
		if len(row.Files) > 0 || row.Running != "" && m.rules != fleetRules {
			m.fail("%s sees what it may not: %+v", caller, row)
		}
		if !row.Missing && d.next.stored != "" && row.Unknown == "" {
			m.fail("%s is not told that files are hidden: %+v", caller, row)
		}
	case row.Unknown != "", row.Missing && !row.Recorded:
		if !row.Missing && !d.disk.isFull && row.Unknown != UnknownUnfinished {
			m.fail("a device that answers is unknown for no reason: %+v", row)
		}
	case !row.Missing:
		if !m.matches(row, d.next) {
			m.fail("%s has %+v, but answers %+v", d.name, d.next, row)
		}
	default:
		m.checkRecordedRow(d, row)
	}
}

// checkRecordedRow requires a row to be true at the times that it shows, and no older than what one of the
// recorders has received.
func (m *model) checkRecordedRow(d *modelDevice, row *device) {
	oldest := 0
	for _, r := range m.recorders {
		if r.isUp && !r.isCutOff {
			oldest = max(oldest, r.knows[d])
		}
	}
	wasTrue := func(from int, shown time.Time, orLater bool) bool {
		at := realTime(shown)
		return slices.ContainsFunc(d.history[from:], func(t truth) bool {
			hasBegun := shown.IsZero() || orLater || !at.Before(t.since.Add(-time.Second))
			hasEnded := !shown.IsZero() && !t.until.IsZero() && at.After(t.until)
			return hasBegun && !hasEnded && m.matches(row, t)
		})
	}
	if !wasTrue(oldest, time.Time{}, true) || !wasTrue(0, row.LastSeen, row.MaybeLater) || !wasTrue(0, row.Reported, false) {
		m.fail("the record of %s is wrong, or older than state %d:\n%+v\nits states:\n%+v", d.name, oldest, row, d.history)
	}
}

// realTime removes the error of the wrong clock that a time is from.
func realTime(shown time.Time) time.Time {
	for _, skew := range wrongClocks {
		if at := shown.Add(-skew); time.Since(at).Abs() < year/2 {
			return at
		}
	}
	return shown
}

// matches reports whether a row shows a state.
func (m *model) matches(row *device, t truth) bool {
	var stored file
	hasFailure := false
	for _, f := range row.Files {
		isFailure := f.Result == engine.Failed || f.Result == engine.Refused
		hasFailure = hasFailure || isFailure && f.Label == t.failed
		if !f.NotStored {
			stored = f
		} else if f.Label != t.failed && !t.mayForget {
			return false
		}
	}
	isResultTrue := string(stored.Result) == t.result || stored.Result != engine.OK && (t.result == "" || t.mayForget)
	// Without rules, a recorder that --from excludes is not told the running version.
	isRunningTrue := row.Running == t.running || row.Running == "" && row.Missing && m.rules == "" && len(m.from) > 0
	return stored.Label == t.stored && isResultTrue && isRunningTrue && (t.failed == "" || hasFailure || t.mayForget)
}

// checkMetrics compares the metrics about the devices that each recorder is connected to.
func (m *model) checkMetrics() {
	for _, r := range m.recorders {
		for _, d := range m.devices {
			if !r.isUp || r.isCutOff || !d.isUp {
				continue
			}
			failures, isUnknown := r.metric("device_failed_installs", d.name), r.metric("device_unknown", d.name) == "1"
			hasFailed := d.next.failed != "" || d.next.result == "failed"
			isVisible := m.rules != "" || m.seesAll(r.name)
			switch {
			case failures == "" && !isUnknown, failures == "0" && isUnknown:
				m.fail("%s reports %q failures of %s, and unknown is %t", r.name, failures, d.name, isUnknown)
			case d.next.mayForget:
			case hasFailed && isVisible && (failures == "" || failures == "0"), hasFailed && failures == "0", !hasFailed && failures > "0":
				m.fail("%s reports %q failures of %s, which has %+v", r.name, failures, d.name, d.next)
			}
		}
	}
}

// wantNoDoubt keeps the test from passing with a record that calls everything unknown.
func (m *model) wantNoDoubt() {
	for _, d := range m.devices {
		m.stopDevice(d, "stops", d.Stop)
	}
	for _, row := range m.rows("owner") {
		isDevice := row.Device == "lamp" || row.Device == "door"
		isHidden := m.rules == "" && len(m.from) > 0 && row.Unknown == UnknownHidden && !m.seesAll("gw1")
		if isDevice && !isHidden && (row.Unknown != "" || len(row.Files) != 1 || row.Files[0].Result != engine.OK) {
			m.fail("after all repairs: %+v", row)
		}
	}
}
