package fleet

import (
	"context"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

var timestamps = regexp.MustCompile(`\d{4}-\d\d-\d\dT[\d:]{8}Z`)

func TestRecorderShowsOfflineDevices(t *testing.T) {
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		gw := f.recorder("gw1")
		lamp := f.device("lamp")
		f.publish("fw", "1.0")
		f.publish("fw", "bad")
		lamp.PowerOff()
		cut := time.Now()
		time.Sleep(2 * time.Minute)
		gw.Stop()
		gw.Start()
		wantSeen(t, f.wantFiles("owner", "lamp", "fw=bad:failed"), cut, 15*time.Second)
		const want = `ann
  did not answer: it is offline, and no recorder has seen it
door
  did not answer: it is offline, and no recorder has seen it
gw1
  online, without a receiver
gw2
  did not answer: it is offline, and no recorder has seen it
lamp
  did not answer: it is offline, last seen TIME
  2f05d4b689d2  TIME  failed   fw (bad): locked
  d0ff5974b6aa  last successful install        fw (1.0)
`
		text, err := f.list(f.Config("owner"), false)
		if got := timestamps.ReplaceAllString(text, "TIME"); got != want || err != nil {
			t.Errorf("got %v and\n%s", err, got)
		}
	})
}

func TestLeafSeesOtherLeavesThroughTheRecorder(t *testing.T) {
	simulateFleet(t, "", func(t *testing.T, f *fleet) {
		f.recorder("gw1")
		f.device("lamp")
		f.publish("fw", "1.0")
		leaf := f.Config("door")
		leaf.Leaf = true
		if d := f.show(leaf, "lamp"); !d.Online || len(d.Files) != 1 {
			t.Errorf("got %+v", d)
		}
	})
}

func TestADeviceThatAnswersIsOnline(t *testing.T) {
	simulateFleet(t, "", func(t *testing.T, f *fleet) {
		f.device("lamp")
		for name, want := range map[string]bool{"lamp": true, "door": false} {
			if d := f.show(f.Config("owner"), name); d.Online != want {
				t.Errorf("got %+v, want online to be %t", d, want)
			}
		}
	})
}

func TestTwoRecordersGiveOneAnswer(t *testing.T) {
	long.Only(t)
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		gw1 := f.recorder("gw1")
		gw2 := f.recorder("gw2")
		lamp := f.device("lamp")
		door := f.device("door")
		f.publish("fw", "1.0")

		// Each recorder misses the last update of one device.
		gw1.Stop()
		door.Stop()
		f.publish("fw", "2.0")
		lamp.Stop()
		lampLeft := time.Now()
		gw2.Stop()
		gw1.Start()
		door.Start()
		f.publish("fw", "3.0")
		door.Stop()
		gw2.Start()
		wantSeen(t, f.wantFiles("owner", "lamp", "fw=2.0:ok"), lampLeft, 2*time.Second)
		f.wantFiles("owner", "door", "fw=3.0:ok")

		// While both run, a wrong clock does not decide.
		gw1.SetClock(time.Now().AddDate(1, 0, 0))
		lamp.Start()
		time.Sleep(3 * time.Second)
		f.lan.Partition(gw1.Host)
		f.publish("fw", "4.0")
		lamp.Stop()
		lampLeft = time.Now()
		time.Sleep(time.Minute)
		f.lan.Heal()
		wantSeen(t, f.wantFiles("owner", "lamp", "fw=4.0:ok"), lampLeft, 2*time.Second)
	})
}

func TestCrashedRecorderInventsNoTime(t *testing.T) {
	long.Only(t)
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		gw := f.recorder("gw1")
		lamp := f.device("lamp")
		f.publish("fw", "1.0")
		time.Sleep(20 * time.Minute)
		gw.Kill()
		crash := time.Now()
		lamp.Stop()
		gw.Start()
		d := f.wantFiles("owner", "lamp", "fw=1.0:ok")
		wantSeen(t, d, crash, 7*time.Minute) // at the checkpoint
		if !d.MaybeLater {
			t.Error("the time is shown as exact")
		}

		// Later checkpoints do not cover the device.
		f.device("door")
		time.Sleep(16 * time.Minute)
		gw.Kill()
		gw.Start()
		wantSeen(t, f.wantFiles("owner", "lamp", "fw=1.0:ok"), d.LastSeen, 0)
	})
}

func TestRecorderWithoutAClock(t *testing.T) {
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		gw := f.recorder("gw1")
		reboot := func() {
			gw.Stop()
			gw.SetClock(time.Unix(10, 0))
			gw.Start()
		}
		lamp := f.device("lamp")
		f.publish("fw", "1.0")
		lamp.Stop()
		lampLeft := time.Now()
		reboot()
		wantSeen(t, f.wantFiles("owner", "lamp", "fw=1.0:ok"), lampLeft, 2*time.Second)

		// While the recorder runs, the caller's clock supplies the time.
		door := f.device("door")
		door.Stop()
		doorLeft := time.Now()
		wantSeen(t, f.show(f.Config("owner"), "door"), doorLeft, 2*time.Second)
		reboot()
		if d := f.show(f.Config("owner"), "door"); !d.LastSeen.IsZero() || !strings.Contains(d.Error, "clock was not set") {
			t.Errorf("after a restart: %+v", d)
		}

		// Once the clock is set, the recorder stores the times that it has missed.
		door.Start()
		time.Sleep(5 * time.Second)
		door.Stop()
		doorLeft = time.Now()
		time.Sleep(time.Minute)
		gw.SetClock(time.Now())
		time.Sleep(10 * time.Second)
		gw.Kill()
		gw.Start()
		wantSeen(t, f.show(f.Config("owner"), "door"), doorLeft, 2*time.Second)
	})
}

func TestRecorderCostsAnIdleLeafNothing(t *testing.T) {
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		gw := f.recorder("gw1")
		lamp := f.device("lamp")
		f.publish("fw", "1.0")
		time.Sleep(time.Minute)
		var messages atomic.Int64
		lamp.mesh.Load().Node().Observe(zyre.Observer{Message: func(zyre.Message) { messages.Add(1) }})
		written := gw.record()
		time.Sleep(20 * time.Minute)
		if n := messages.Load(); n != 0 {
			t.Errorf("the leaf has sent or received %d messages", n)
		}
		if added := strings.TrimPrefix(gw.record(), written); strings.Count(added, "\n") != 1 {
			t.Errorf("want only a checkpoint, but the file has grown by:\n%s", added)
		}
		f.publish("fw", "2.0")
		lamp.Stop()
		f.wantFiles("owner", "lamp", "fw=2.0:ok")
		if messages.Load() == 0 {
			t.Error("the observer counts nothing")
		}
	})
}

func TestRecorderForgetsRemovedMembers(t *testing.T) {
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		gw := f.recorder("gw1")
		f.device("lamp")
		f.publish("fw", "secret")
		if err := roster.Remove(f.Dir(meshtest.Owner), "lamp"); err != nil {
			t.Fatal(err)
		}
		f.Distribute()
		time.Sleep(5 * time.Second)
		if !strings.Contains(gw.record(), "secret") {
			t.Fatal("the file was never recorded")
		}
		gw.Stop()
		gw.Start()
		time.Sleep(time.Second)
		if strings.Contains(gw.record(), "secret") {
			t.Errorf("the record still has the member:\n%s", gw.record())
		}
	})
}

func TestOneDeviceCannotOverloadARecorder(t *testing.T) {
	long.Only(t)
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		gw := f.recorder("gw1")
		var calls atomic.Int64
		var hosts []*fleetHost
		began := time.Now()
		for range 6 {
			hosts = append(hosts, f.start(f.deviceConfig("lamp"), fakeReceiver(&calls, func(n int64) string {
				// Each answer is new, and grows when it is encoded again.
				files := strings.Repeat(`{"name":"`+strings.Repeat("<", 100)+`"},`, 100)
				return fmt.Sprintf(`{"inbox":"%d","omitted":-5,"files":[%s{"name":"last","state":"failed"}]}`, n, files)
			})))
		}
		time.Sleep(5 * time.Minute)
		if limit := 31 + int64(time.Since(began)/(10*time.Second)); calls.Load() > limit {
			t.Errorf("the member was asked %d times, want at most %d", calls.Load(), limit)
		}
		if writes := strings.Count(gw.record(), "/files"); writes > 30 {
			t.Errorf("its files were written %d times", writes)
		}
		for _, h := range hosts {
			h.Stop()
		}
		gw.Stop()
		gw.Start()
		d := f.show(f.Config("owner"), "lamp")
		if total := len(d.Files) + d.Omitted; total != 4*101 {
			t.Errorf("%d files are accounted for, want those of 4 inboxes", total)
		}
		if size := len(gw.record()); size > 66<<10 {
			t.Errorf("the record has %d bytes", size)
		}
	})
}

func TestRecorderBacksOffFromBadAnswers(t *testing.T) {
	long.Only(t)
	for name, answer := range map[string]string{
		"malformed": "[",
		"too large": `{"inbox":"` + strings.Repeat("x", 16<<10) + `"}`,
		"expanding": `{"inbox":"` + strings.Repeat("<", 8<<10) + `"}`,
	} {
		t.Run(name, func(t *testing.T) {
			simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
				gw := f.recorder("gw1")
				var calls atomic.Int64
				f.start(f.deviceConfig("lamp"), fakeReceiver(&calls, func(int64) string { return answer }))
				time.Sleep(time.Minute)
				if n := calls.Load(); n < 2 || n > 8 {
					t.Errorf("it was asked %d times in a minute", n)
				}
				if strings.Contains(gw.record(), "inboxes") {
					t.Errorf("the answer was stored: %.300s", gw.record())
				}
			})
		})
	}
}

func TestOneCallerCannotMonopolizeARecorder(t *testing.T) {
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		f.recorder("gw1")
		var answers atomic.Int64
		f.start(f.Config("ann"), func(ctx context.Context, m *service.Mesh, _ string) error {
			for clock.Sleep(ctx, 20*time.Millisecond) == nil {
				if _, err := m.Call(ctx, access.ResultsService, nil, service.NoWait()); err == nil {
					answers.Add(1)
				}
			}
			return nil
		})
		if n := answers.Load(); n < 30 || n > 34 {
			t.Errorf("got %d answers in 3 s, want a burst of 30, and then one a second", n)
		}
		if d := f.show(f.Config("owner"), "ann"); d.LastSeen.IsZero() {
			t.Errorf("another caller gets %+v", d)
		}
	})
}

func TestRecordOfVersion1OpensWithATornLine(t *testing.T) {
	const stored = `{"id":"#zyre-inventory-1","checkpoint":1798596600}
{"id":"KEY","online":true,"seen":{"time":1798596542},"listed":{"time":1798596542}}
{"id":"KEY/files","inboxes":[{"inbox":"d054d0345b4a","command":true,"files":[{"name":"fw","sha256":"53c2","state":"ok","label":"1.2"}]}]}
{"id":"KEY/files","inbo`
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		key := f.Config("lamp").Security.Cert.PublicKey()
		f.start(f.Config("gw1"), func(ctx context.Context, m *service.Mesh, dir string) error {
			text := strings.ReplaceAll(stored, "KEY", hex.EncodeToString(key[:]))
			if err := os.WriteFile(filepath.Join(dir, "fleet"), []byte(text), 0o600); err != nil {
				return err
			}
			return record(ctx, m, dir)
		})
		wantSeen(t, f.wantFiles("owner", "lamp", "fw=1.2:ok"), time.Unix(1798596600, 0), 0)
	})
}
