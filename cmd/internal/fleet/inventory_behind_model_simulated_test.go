//go:build long && linux

package fleet

import (
	"cmp"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/publish"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk/jsonfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zyretest"
)

const factoryVersion = "factory"

// targetDevice is a device of a targetModel. Its state comes from its command, and never from an inventory.
type targetDevice struct {
	*rigged
	isUp       bool
	isRecorded bool // the current gateway has seen it
	hotfix     int  // the number of its last hotfix
	// foreign is that of a hotfix from a lost gateway. A release replaces it only while the device is online.
	foreign int

	// These are guarded by targetModel.mu.
	running, before string // before is the version that the last install has replaced
	installed       int    // the number of the last version that has succeeded
	hasFailed       bool
	hasFallenBack   bool
}

// targetModel is a fleet whose gateway offers numbered versions, and stops at the first failure.
type targetModel struct {
	model
	sensors  []*targetDevice
	source   string
	gateways int
	gw       *rigged
	offer    *fleetHost
	target   int
	backup   string // a directory with an earlier state and file of the current gateway, or ""

	mu        sync.Mutex
	isStopped bool // guarded by mu
}

// TestTheRecordKnowsWhoIsBehind checks the metrics and the inventory after each of a series of random releases,
// hotfixes, fallbacks, boots of the factory image, and restarts, replacements and restores of the gateway.
func TestTheRecordKnowsWhoIsBehind(t *testing.T) {
	for seed := range cmp.Or(*recordSeeds, long.Pick[uint64](1, 3)) {
		t.Run(fmt.Sprint(seed+1), func(t *testing.T) {
			hosttest.NewHome(t)
			zyretest.Simulate(t, seed+1, func(t *testing.T, lan *zyretest.LAN) {
				m := newTargetModel(t, lan, seed+1)
				for range modelSteps {
					m.change(m.sensors[m.rng.IntN(len(m.sensors))])
					m.verify()
				}
			})
		})
	}
}

func TestABackupWhoseFileIsNewerThanItsLedgerDowngradesNobody(t *testing.T) {
	hosttest.NewHome(t)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		m := newTargetModel(t, lan, 1)
		for _, kind := range []restoreKind{afterOtherPublications, afterAnotherOffer} {
			m.restoreGateway(m.sensors[0], kind)
			m.verify()
		}
	})
}

func newTargetModel(t *testing.T, lan *zyretest.LAN, seed uint64) *targetModel {
	m := &targetModel{source: filepath.Join(t.TempDir(), "fw")}
	m.fleet = &fleet{Roster: meshtest.NewRoster(t, fleetRules+"gateway publish fw\n", "ann gateway", "lamp sensor", "door sensor"), t: t, lan: lan}
	m.rng = rand.New(rand.NewPCG(seed, 2))
	for _, name := range []string{"lamp", "door"} {
		d := &targetDevice{isUp: true, running: factoryVersion}
		d.rigged = m.riggedDevice(name, deviceOptions{installed: func(label string, ok bool) { m.noteInstall(d, label, ok) }})
		d.halt(d.Stop)
		d.bootsInto = factoryVersion
		d.Start()
		m.sensors = append(m.sensors, d)
	}
	m.release("good")
	m.replaceGateway()
	m.verify()
	return m
}

func (m *targetModel) noteInstall(d *targetDevice, label string, ok bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	d.hasFailed = !ok
	m.isStopped = m.isStopped || !ok
	if ok {
		number := check.Must(strconv.Atoi(strings.TrimPrefix(label, "good")))
		if number <= d.installed {
			m.t.Errorf("%s has installed version %d after %d", d.name, number, d.installed)
		}
		d.installed = number
		d.before = d.running
		d.running = label
		d.hasFallenBack = false
	}
}

func (m *targetModel) change(d *targetDevice) {
	switch n := m.rng.IntN(15); {
	case n >= 12:
		m.restoreGateway(d, restoreKind(m.rng.IntN(int(restoreKinds))))
	case n < 3:
		m.release([]string{"good", "good", "bad"}[n])
	case n < 4:
		m.replaceGateway()
	case n < 5:
		m.note("the gateway reboots")
		m.offer.Stop()
		m.gw.halt(m.gw.Stop)
		m.gw.Start()
		m.offer.Start()
	case !d.isUp:
		m.note("%s starts", d.name)
		d.Start()
		d.isUp = true
	case n < 7:
		m.versions++
		m.note("%s gets hotfix %d", d.name, m.versions)
		d.hotfix = m.versions
		opt := publish.Options{Label: fmt.Sprint("good", m.versions), Expect: []string{d.name}, Batch: 1}
		check.NoError(m.t, m.run(m.publisherConfig(), m.publisher(opt, io.Discard, nil)))
	case n < 10:
		m.fallBack(d)
	default:
		m.note("%s stops", d.name)
		d.halt(d.Stop)
		d.isUp = false
	}
}

func (m *targetModel) release(kind string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.versions++
	m.note("the gateway offers %s%d", kind, m.versions)
	m.target = m.versions
	m.isStopped = false
	replaceFile(m.t, m.source, fmt.Sprint(kind, m.versions))
}

// fallBack reboots a device, into its previous version or its factory image.
func (m *targetModel) fallBack(d *targetDevice) {
	d.halt(d.Stop)
	defer d.Start()
	m.mu.Lock()
	defer m.mu.Unlock()
	d.running = cmp.Or([]string{d.before, ""}[m.rng.IntN(2)], factoryVersion)
	d.bootsInto = d.running
	m.note("%s reboots into %q", d.name, d.running)
	d.hasFallenBack = d.before != ""
}

// replaceGateway starts a gateway of which no device has heard, with an empty record.
func (m *targetModel) replaceGateway() {
	m.note("the gateway is replaced")
	if m.gw != nil {
		m.offer.Stop()
		m.gw.halt(m.gw.Stop)
		check.NoError(m.t, roster.Remove(m.Dir("owner"), m.gw.name))
	}
	m.mu.Lock()
	for _, d := range m.sensors {
		d.isRecorded = false
	}
	m.mu.Unlock()
	m.gateways++
	name := fmt.Sprint("gw", m.gateways)
	check.NoError(m.t, roster.Add(m.Dir("owner"), m.Dir(name), name, "gateway"))
	m.loseLedger()
	m.gw = m.riggedRecorder(name)
	m.offer = m.standingOffer(name, m.source, publish.Options{Role: "sensor", Batch: 1})
}

// stateDir returns the directory with the ledger, which all publishers of the model share.
func stateDir() string { return filepath.Join(check.Must(os.UserConfigDir()), "zyre") }

// loseLedger follows the guide for a new gateway. If no device is suitable, it keeps the old gateway's state.
func (m *targetModel) loseLedger() {
	m.mu.Lock()
	i := slices.IndexFunc(m.sensors, func(d *targetDevice) bool { return d.isUp && d.installed == m.target && !d.hasFallenBack })
	m.mu.Unlock()
	if i < 0 {
		return
	}
	m.note("it learns from %s", m.sensors[i].name)
	m.backup = ""
	for _, d := range m.sensors {
		d.foreign = d.hotfix
	}
	check.NoError(m.t, os.RemoveAll(stateDir()))
	check.NoError(m.t, m.publishOnce(publish.Options{Expect: []string{m.sensors[i].name}, Batch: 1}))
}

func (m *targetModel) publishOnce(opt publish.Options) error {
	return m.run(m.publisherConfig(), m.publisher(opt, io.Discard, func(string) string { return m.source }))
}

// restoreKind says how the offer of a restored gateway starts. In the last two, its file is newer than the
// ledger, but older than the fleet's version.
type restoreKind int

const (
	withOldFile restoreKind = iota
	withNewFile
	afterOtherPublications
	afterAnotherOffer
	restoreKinds
)

// useRestoredLedger does what other publishers do to the ledger before the offer starts.
func (m *targetModel) useRestoredLedger(kind restoreKind) {
	ledger := check.Must(jsonfile.Read[engine.Ledger](stateDir(), rollout.LedgerName, 0, nil))
	if kind == afterAnotherOffer {
		ledger.Retire(fmt.Sprintf("%012d", m.versions))
	} else {
		for range 10 {
			ledger.Issue([]engine.OrderRequest{{Name: "fw", SHA256: "hotfix", IsExplicit: true}})
		}
	}
	check.NoError(m.t, jsonfile.Write(stateDir(), rollout.LedgerName, 0, ledger))
}

// restoreGateway restores a backup that lacks at least one release. It then
// repairs the running offer while one device is off.
func (m *targetModel) restoreGateway(off *targetDevice, kind restoreKind) {
	for _, d := range m.sensors {
		if !d.isUp {
			d.Start()
			d.isUp = true
		}
	}
	m.verify()
	if m.backup == "" {
		m.release("good")
		m.verify()
		m.backup = m.t.TempDir()
		check.NoError(m.t, os.CopyFS(m.backup, os.DirFS(stateDir())))
		check.NoError(m.t, os.Link(m.source, filepath.Join(m.backup, "fw")))
	}
	m.versions++
	skipped := fmt.Sprint("good", m.versions) // no device has had it
	m.release("good")
	m.verify()
	m.note("the gateway is restored, kind %d", kind)
	m.offer.Stop()
	check.NoError(m.t, os.RemoveAll(stateDir()))
	check.NoError(m.t, os.CopyFS(stateDir(), os.DirFS(m.backup)))
	check.NoError(m.t, os.Rename(filepath.Join(stateDir(), "fw"), m.source))
	hasNewFile := kind == withNewFile
	behind, status := "1", " 2 behind\n"
	switch kind {
	case withOldFile:
		behind, status = "", " 2 unknown\n"
	case withNewFile:
		m.release("good")
	default:
		replaceFile(m.t, m.source, skipped)
		m.useRestoredLedger(kind)
	}
	m.offer.Start()
	time.Sleep(settleTime / 2)
	wantLines(m.t, m.summary(false), status, "is outdated")
	if m.gw.metric(outdatedMetric, "") != "1" || m.gw.metric("device_behind", off.name) != behind {
		m.fail("the metrics do not show an outdated offer, and %q for behind", behind)
	}
	off.halt(off.Stop)
	if !hasNewFile {
		m.release("good")
	} else if err := m.publishOnce(publish.Options{Role: "sensor", Batch: 1}); !strings.Contains(fmt.Sprint(err), "confirmed by 1 of 2") {
		m.fail("the repair has ended with %v", err)
	}
	time.Sleep(settleTime / 2)
	off.Start()
}

// verify reads the metrics first, because the owner's node would bring the devices the new roster.
func (m *targetModel) verify() {
	time.Sleep(settleTime / 2)
	want := m.verifyMetrics()
	for _, row := range m.rows("owner") {
		got := ""
		if row.Behind != nil {
			got = fmt.Sprint(oneIf(*row.Behind))
		}
		if got != want[row.Device] {
			m.fail("behind is %q, want %q: %+v", got, want[row.Device], row)
		}
	}
}

// verifyMetrics returns the right value of zyre_device_behind for each device.
func (m *targetModel) verifyMetrics() map[string]string {
	m.mu.Lock()
	defer m.mu.Unlock()
	wantMetric := func(name, device, want string) {
		if got := m.gw.metric(name, device); got != want {
			m.fail("%s of %q is %q, want %q", name, device, got, want)
		}
	}
	wantMetric(stoppedMetric, "", fmt.Sprint(oneIf(m.isStopped)))
	wantMetric(outdatedMetric, "", "0")
	want := map[string]string{}
	for _, d := range m.sensors {
		if mustBeCurrent := d.isUp && !m.isStopped && (d.foreign == 0 || d.installed > d.foreign); mustBeCurrent && d.installed < m.target {
			m.fail("%s was not updated", d.name)
		}
		if d.isRecorded = d.isRecorded || d.isUp; d.isRecorded {
			want[d.name] = fmt.Sprint(oneIf(d.installed < m.target || d.hasFallenBack))
			wantMetric("device_failed_installs", d.name, fmt.Sprint(oneIf(d.hasFailed)))
		}
		wantMetric("device_behind", d.name, want[d.name])
	}
	return want
}
