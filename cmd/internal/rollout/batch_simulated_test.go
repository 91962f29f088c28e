//go:build long

package rollout

import (
	"context"
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAStoppedOfferStaysStoppedUntilItIsForced(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		a := (&device{cfg: zyre.Config{Name: "a"}, command: slowly(time.Second, errors.New("no"))}).start(lan)
		b := (&device{cfg: zyre.Config{Name: "b"}, command: succeed}).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"a", "b"}, Stay: true, Batch: 1})
		restart := func() {
			gw.Stop()
			gw.Start()
			time.Sleep(2 * time.Second)
			gw.publish(t, "fw", "v1")
			gw.run(10 * time.Second)
		}
		restart()
		a.Stop()
		restart()
		gw.expectVerdicts(t, "FAILED a no", "UNTOUCHED b the roll-out stopped before its turn")
		check.NoError(t, os.WriteFile(gw.tracker.stored.path, []byte("damaged"), 0o600))
		restart()
		b.expectRuns(t, "")
		gw.how.Force = true
		restart()
		b.expectRuns(t, "v1")
	})
}

func TestLaterBatchesReplaceTheVersionOfAnotherHost(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		b := (&device{cfg: zyre.Config{Name: "b"}, command: succeed}).start(lan)
		other := startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"b"}})
		other.publish(t, "fw", "v1")
		other.expectVerdicts(t, "CONFIRMED b")
		other.Stop()
		(&device{cfg: zyre.Config{Name: "a"}, command: slowly(3*freshTime, nil)}).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"a", "b"}, Stay: true, Batch: 1})
		gw.numbers.Force = true
		gw.publish(t, "fw", "v2")
		gw.expectVerdicts(t, "CONFIRMED a", "CONFIRMED b")
		b.expectRuns(t, "v1 v2")
		gw.run(2 * freshTime)
		if gw.numbers.offers(gw.tracker.stored.files)[0].Fresh {
			t.Error("the offer is still fresh after the last batch")
		}
	})
}

func TestTurnsBetweenTwoLooksAreStored(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		(&device{cfg: zyre.Config{Name: "a"}, command: succeed}).start(lan)
		b := (&device{cfg: zyre.Config{Name: "b"}, command: slowly(time.Minute, nil)}).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"a", "b"}, Stay: true, Batch: 1})
		gw.publish(t, "fw", "v1")
		time.Sleep(time.Second)
		gw.run(lookInterval)
		for range 20 {
			time.Sleep(time.Second)
			gw.tracker.Advance(time.Now())
		}
		b.expectRuns(t, "v1")
		check.NoError(t, appendfile.Append(gw.tracker.stored.path, 0, []byte(`{"turns":{"b":{"confi`))) // as after a power cut
		stored, err := readProgress(gw.tracker.stored.path)
		check.NoError(t, err)
		want := map[string]engine.Turn{"a": {Confirmed: true, Command: true}, "b": {Running: true, Command: true}}
		if !maps.Equal(stored.Turns, want) {
			t.Errorf("got %+v", stored.Turns)
		}
	})
}

func TestAStandingOfferResumesADeviceThatWasCutOff(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := (&device{command: slowly(20*time.Second, nil)}).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"lamp"}, Stay: true, Batch: 1, Wait: time.Second})
		gw.publish(t, "fw", "v1")
		gw.run(5 * time.Second)
		lan.Partition(lamp.Host)
		gw.run(2 * time.Minute)
		gw.expectVerdicts(t, "FAILED lamp it started the update, and did not come back within --wait")
		lan.Heal()
		gw.run(30 * time.Second)
		gw.expectVerdicts(t, "CONFIRMED lamp")
	})
}

func TestNoDeviceStartsUnlessItsTurnIsStored(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := (&device{command: succeed}).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"lamp"}, Stay: true, Batch: 1})
		check.NoError(t, os.WriteFile(gw.how.Dir, nil, 0o600))
		gw.publish(t, "fw", "v1")
		gw.run(5 * time.Second)
		lamp.expectRuns(t, "")
		if gw.tracker.Err() == nil {
			t.Error("the publisher reports no error")
		}
	})
}

func TestASecondPublisherOfOneRollOutIsRefused(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		first := startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"a", "b"}, Batch: 1, Stay: true})
		second := startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"b", "a"}, Batch: 1})
		second.tracker.storing.Lock()
		second.numbers.Dir = first.how.Dir
		second.tracker.storing.Unlock()
		for _, gw := range []*publisher{first, second} {
			gw.publish(t, "fw", "v1")
			gw.run(time.Second)
		}
		check.NoError(t, first.tracker.Err())
		if second.tracker.Err() == nil {
			t.Error("both publishers run")
		}
	})
}

func TestADeviceThatLosesItsInboxInstallsOnlyTwice(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		erase := func(dir string) error { return errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o700)) }
		lamp := (&device{command: succeed, prepare: erase}).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{Stay: true})
		gw.publish(t, "fw", "v1")
		for range 4 {
			gw.run(10 * time.Second)
			lamp.Stop()
			lamp.Start()
		}
		gw.run(10 * time.Second)
		if all := gw.tracker.Verdicts(); len(all) != 1 || all[0].Type != Failed {
			t.Errorf("the verdicts are %+v, want one failure", all)
		}
		gw.publish(t, "fw", "v2")
		gw.run(10 * time.Second)
		lamp.expectRuns(t, "v1 v1 v2")
	})
}

func TestAnImageThatIsDeletedBeforeARebootIsNotSentAgain(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := &device{ignoresInput: true}
		lamp.command = func(_ context.Context, c *execute.Command) error {
			if os.Remove(filepath.Join(lamp.dir, "fw")) == nil {
				return execute.ErrStopped
			}
			if _, err := io.ReadAll(c.Stdin); err == nil {
				return errors.New("the deleted image reads as an empty one")
			}
			return nil
		}
		lamp.start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"lamp"}, Stay: true})
		gw.publish(t, "fw", "v1")
		for range 3 {
			gw.run(10 * time.Second)
			lamp.Stop()
			lamp.Start()
		}
		gw.run(10 * time.Second)
		gw.expectVerdicts(t, "CONFIRMED lamp")
		if sent := gw.content.Stats().Sent; sent != 1 {
			t.Errorf("the image was sent %d times", sent)
		}
	})
}

func TestANewVersionWaitsForTheDevicesOfTheCurrentBatch(t *testing.T) {
	const wait = time.Minute
	for name, c := range map[string]struct{ restarts, returns bool }{
		"the device is lost":                {false, false},
		"the device returns":                {false, true},
		"new publisher, the device is lost": {true, false},
		"new publisher, the device returns": {true, true},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, lan *zyretest.LAN) {
				a := (&device{cfg: zyre.Config{Name: "a"}, command: slowly(8*time.Second, nil)}).start(lan)
				b := (&device{cfg: zyre.Config{Name: "b"}, command: succeed}).start(lan)
				gw := startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"a", "b"}, Stay: true, Batch: 1, Wait: wait})
				gw.publish(t, "fw", "v1")
				gw.run(3 * time.Second)
				a.expectRuns(t, "v1")
				a.Kill() // It reboots into the image.
				gw.run(2 * time.Second)
				if c.restarts {
					gw.Stop()
					gw.Start()
					time.Sleep(2 * time.Second)
				}
				gw.publish(t, "fw", "v2")
				gw.run(wait / 2)
				b.expectRuns(t, "")
				if !c.returns {
					gw.run(wait)
					b.expectRuns(t, "v2") // The loss of a is not a failure of v2.
					return
				}
				a.Start()
				gw.run(5 * time.Second)
				b.expectRuns(t, "")
				gw.expectVerdicts(t, "CONFIRMED a", "CONFIRMED b")
			})
		})
	}
}

func TestUnreadableProgressIsLeftAloneAndStartsNoBatch(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		a := (&device{cfg: zyre.Config{Name: "a"}, command: slowly(time.Second, errors.New("no"))}).start(lan)
		b := (&device{cfg: zyre.Config{Name: "b"}, command: succeed}).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"a", "b"}, Stay: true, Batch: 1})
		time.Sleep(2 * time.Second)
		gw.publish(t, "fw", "v1")
		gw.run(10 * time.Second)
		path := gw.tracker.stored.path
		a.Stop()
		gw.Stop()
		check.NoError(t, os.Remove(path))
		if err := os.Symlink(path+".unmounted", path); err != nil {
			t.Skip(err)
		}
		gw.Start()
		time.Sleep(2 * time.Second)
		gw.publish(t, "fw", "v1")
		gw.run(time.Minute)
		b.expectRuns(t, "")
		check.Equal(t, "the link is reported", errors.Is(gw.tracker.Err(), disk.ErrDanglingLink), true)
		_, err := os.Stat(path)
		check.Equal(t, "the target is still missing", os.IsNotExist(err), true)
	})
}

func TestAnOfferWithoutBatchesContinuesButLeavesUnreadableProgressAlone(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		gw := startPublisher(lan, zyre.Config{}, Plan{Stay: true})
		gw.publish(t, "fw", "v1")
		gw.run(5 * time.Second)
		path := gw.tracker.stored.path
		gw.Stop()
		check.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
		if err := os.Symlink(path+".unmounted", path); err != nil {
			t.Skip(err)
		}
		gw.Start()
		gw.publish(t, "fw", "v1")
		lamp := (&device{command: succeed}).start(lan)
		gw.run(10 * time.Second)
		lamp.expectRuns(t, "v1")
		check.NoError(t, gw.tracker.Err())
		_, err := os.Stat(path)
		check.Equal(t, "the target is still missing", os.IsNotExist(err), true)
	})
}
