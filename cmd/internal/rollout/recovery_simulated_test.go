//go:build long

package rollout

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

var recoverySeeds = flag.Int("recovery-seeds", 9, "number of seeds of TestAFleetRecoversFromItsDisks")

var diskFaults = []error{
	errors.New("no space left on device"), errors.New("disk quota exceeded"),
	errors.New("read-only file system"), errors.New("input/output error"),
}

// brittleDevice is a device whose disk can fail in two ways: its flushes fail while fault is set, and
// it has no room for a download if it was booted with isFull.
type brittleDevice struct {
	device
	fault  atomic.Pointer[error]
	isFull bool
}

func newBrittleDevice(name string) *brittleDevice {
	d := new(brittleDevice)
	d.cfg.Name = name
	d.command = succeed
	d.flush = func() error {
		if fault := d.fault.Load(); fault != nil {
			return *fault
		}
		return d.receiver.journal.Sync()
	}
	d.prepare = func(string) error {
		d.options.Room.Folder = 0
		if d.isFull {
			d.options.Room.Folder = 1
		}
		return nil
	}
	return d
}

func (d *brittleDevice) reboot(isFull bool) {
	d.Stop()
	d.isFull = isFull
	d.Start()
}

// runUntilQuiet drives the tracker for a while, and then until it knows the result of each transfer. A device
// that vanishes just after a complete transfer may have been killed by the file, which would count as a failure.
func (p *publisher) runUntilQuiet(d time.Duration) {
	p.run(d)
	for time.Sleep(lookInterval / 2); len(p.events) > 0; time.Sleep(lookInterval / 2) {
		p.run(lookInterval)
	}
}

// TestAFleetRecoversFromItsDisks fills, breaks and repairs the disks of devices, reboots them, and restarts a standing
// offer that tolerates no failure. Once the disks work, each device must install the file without any help.
func TestAFleetRecoversFromItsDisks(t *testing.T) {
	for seed := range uint64(*recoverySeeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			simulate(t, func(t *testing.T, lan *zyretest.LAN) { runRecovery(t, lan, seed) })
		})
	}
}

func runRecovery(t *testing.T, lan *zyretest.LAN, seed uint64) {
	rng := rand.New(rand.NewPCG(seed, 1))
	plan := Plan{Expect: []string{"a", "b", "c"}, Stay: true, Batch: int(seed % 3), Wait: time.Minute}
	var devices []*brittleDevice
	for _, name := range plan.Expect {
		d := newBrittleDevice(name)
		if rng.IntN(2) == 0 {
			d.cfg.ID = zyre.ID{name[0]}
		}
		d.isFull = rng.IntN(2) == 0
		d.start(lan)
		if !d.isFull {
			d.fault.Store(&diskFaults[rng.IntN(len(diskFaults))])
		}
		devices = append(devices, d)
	}
	gw := startPublisher(lan, zyre.Config{}, plan)
	gw.publish(t, "fw", "v1")
	gw.run(20 * time.Second)
	for _, d := range devices {
		d.expectRuns(t, "")
	}
	for range 10 {
		gw.runUntilQuiet(time.Duration(rng.IntN(12_000)) * time.Millisecond)
		switch d := devices[rng.IntN(len(devices))]; rng.IntN(6) {
		case 0:
			d.fault.Store(&diskFaults[rng.IntN(len(diskFaults))])
		case 1:
			d.fault.Store(nil)
		case 2, 3, 4:
			d.reboot(rng.IntN(3) > 0)
			gw.run(time.Second)
		default:
			gw.Stop()
			gw.Start()
			time.Sleep(2 * time.Second)
			gw.publish(t, "fw", "v1")
		}
	}
	gw.runUntilQuiet(time.Second)
	for _, d := range devices {
		d.fault.Store(nil)
		if d.isFull {
			d.reboot(false)
		}
	}
	isUnconfirmed := func(r Report) bool { return r.Type != Confirmed }
	for end := time.Now().Add(16 * time.Minute); time.Now().Before(end); {
		if gw.run(5 * time.Second); !slices.ContainsFunc(gw.tracker.Verdicts(), isUnconfirmed) {
			break
		}
	}
	expectReports(t, gw.tracker.Verdicts(), "CONFIRMED a", "CONFIRMED b", "CONFIRMED c")
	for _, d := range devices {
		d.expectRuns(t, "v1")
		var states []engine.State
		for _, item := range d.receiver.list().Items {
			states = append(states, item.State)
		}
		check.Equal(t, "the inventory of "+d.cfg.Name, states, []engine.State{engine.OK})
	}
}

func TestAFailedCanaryDoesNotKeepTheOfferOut(t *testing.T) {
	for batch := range 2 {
		t.Run(fmt.Sprint(batch), func(t *testing.T) {
			simulate(t, func(t *testing.T, lan *zyretest.LAN) { runFailedCanary(t, lan, batch) })
		})
	}
}

func runFailedCanary(t *testing.T, lan *zyretest.LAN, batch int) {
	d := newBrittleDevice("a")
	d.isFull = true
	d.start(lan)
	gw := startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"a"}, Stay: true, Batch: batch, Wait: time.Minute})
	gw.publish(t, "fw", "v1")
	gw.run(20 * time.Second)
	canary := startPublisher(lan, zyre.Config{Name: "laptop"}, Plan{Expect: []string{"a"}})
	canary.publish(t, "fw", "v2")
	for range 30 {
		canary.run(time.Second)
		gw.run(time.Second)
	}
	canary.Stop()
	d.reboot(false)
	gw.run(time.Minute)
	d.expectRuns(t, "v1")
	expectReports(t, gw.tracker.Verdicts(), "CONFIRMED a")
}

func TestOnlyAForcedOfferResumesOneThatHasStopped(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		(&device{cfg: zyre.Config{Name: "a"}, command: slowly(5*time.Second, errors.New("no"))}).start(lan)
		b := (&device{cfg: zyre.Config{Name: "b"}, command: succeed}).start(lan)
		plan := Plan{Expect: []string{"a", "b"}, Batch: 1, Stay: true}
		first := startPublisher(lan, zyre.Config{}, plan)
		// ask starts another offer on the same host, and returns its error after the first one has run for a while.
		ask := func(isForced bool, runFirst func(time.Duration)) error {
			second := startPublisher(lan, zyre.Config{}, plan)
			defer second.Stop()
			second.tracker.storing.Lock()
			second.numbers.Dir = first.how.Dir
			second.numbers.Force = isForced
			second.tracker.storing.Unlock()
			second.publish(t, "fw", "v1")
			runFirst(time.Second)
			return second.tracker.Err()
		}
		first.publish(t, "fw", "v1")
		first.run(time.Second)
		check.Equal(t, "before the stop", ask(true, first.run), errRollingOut)
		first.run(20 * time.Second)
		check.Equal(t, "without --force", ask(false, first.run), errStopped)
		check.Equal(t, "without an answer", ask(true, func(time.Duration) { time.Sleep(resumeTimeout + time.Second) }), errRollingOut)
		first.run(time.Second)
		check.NoError(t, first.tracker.Err())
		check.Equal(t, "with --force", ask(true, first.run), ErrHandedOver)
		check.Equal(t, "the first offer", first.tracker.Err(), ErrResume)
		b.expectRuns(t, "")

		leftover := first.tracker.stored.resumePath
		first.Stop()
		check.NoError(t, disk.SaveBytes(leftover, 0o600, nil))
		first.how.Resumes = true
		first.Start()
		time.Sleep(2 * time.Second)
		first.publish(t, "fw", "v1")
		first.run(time.Second)
		_, isStopped := first.tracker.Batch()
		check.Equal(t, "stopped after resuming", isStopped, false)
		first.run(20 * time.Second)
		first.expectVerdicts(t, "FAILED a fw: no", "UNTOUCHED b the roll-out stopped before its turn")
		check.NoError(t, first.tracker.Err())
	})
}
