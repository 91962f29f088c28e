//go:build long && linux

package fleet

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/publish"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

// trial is a fleet with one recorder and one device, in which a roll-out fails.
type trial struct {
	*fleet
	gw, lamp *rigged
	opt      publish.Options

	mu      sync.Mutex
	printed strings.Builder // guarded by mu; the output and errors of all publishers
}

func (r *trial) Write(text []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.printed.Write(text)
}

func (r *trial) output() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.printed.String()
}

func (r *trial) send(label string, prepare func(dir string) string) {
	r.opt.Label = label
	if err := r.run(r.publisherConfig(), r.publisher(r.opt, r, prepare)); err != nil {
		fmt.Fprintln(r, err)
	}
}

// stand starts a standing offer.
func (r *trial) stand(label string) *fleetHost {
	h := r.start(r.publisherConfig(), r.publisher(publish.Options{Label: label, Stay: true, Expect: []string{"lamp"}}, r, nil))
	time.Sleep(time.Minute)
	return h
}

func (r *trial) reboot() {
	r.lamp.halt(r.lamp.Stop)
	r.lamp.Start()
	time.Sleep(30 * time.Second)
}

func sends(label string) func(*trial) { return func(r *trial) { r.send(label, nil) } }

func modifyThenSend(label string) func(*trial) {
	return func(r *trial) {
		r.send("1", nil)
		check.NoError(r.t, os.WriteFile(r.lamp.path("inbox/fw"), []byte("edited"), 0o666))
		r.send(label, nil)
	}
}

func fillThenSend(r *trial) {
	r.send("1", nil)
	r.lamp.disk.set(true)
	r.send("2", nil)
}

func sendTooLarge(r *trial) {
	r.send("1", nil)
	r.send("big", nil)
}

func sendOverOwnFile(r *trial) {
	check.NoError(r.t, os.WriteFile(r.lamp.path("inbox/fw"), []byte("mine"), 0o666))
	r.send("1", nil)
}

func offerOutdatedVersion(r *trial) {
	r.stand("1")
	r.send("2", nil)
	r.reboot()
}

func loseJournal(r *trial) {
	r.stand("1")
	r.lamp.halt(r.lamp.Stop)
	check.NoError(r.t, os.Remove(r.lamp.path("inbox/"+rollout.JournalName)))
	r.reboot()
}

func loseInbox(r *trial) {
	r.stand("1")
	r.reboot()
	r.reboot()
}

func sendBlockedDirectory(r *trial) {
	check.NoError(r.t, os.MkdirAll(r.lamp.path("inbox/site"), 0o777))
	check.NoError(r.t, os.WriteFile(r.lamp.path("inbox/site/cache"), nil, 0o666))
	r.send("1", siteWithEmptyDirectory)
}

func siteWithEmptyDirectory(dir string) string {
	site := filepath.Join(dir, "site")
	check.Must(0, os.MkdirAll(filepath.Join(site, "cache"), 0o777))
	check.Must(0, os.Rename(filepath.Join(dir, "fw"), filepath.Join(site, "fw")))
	return site
}

func interruptCommand(r *trial) {
	r.start(r.publisherConfig(), r.publisher(publish.Options{Label: "1", Stay: true, Expect: []string{"lamp"}}, r, nil))
	for range 11 {
		r.lamp.halt(r.lamp.Kill)
		r.lamp.Start()
		time.Sleep(installTime - time.Second)
	}
	time.Sleep(time.Minute)
}

// failureKinds lists what publish can report about a device that is connected.
var failureKinds = []struct {
	name     string
	device   deviceOptions
	to       bool // with --to instead of --expect
	isPlain  bool // with neither
	cause    func(*trial)
	printed  string
	recorded string // if it differs from printed
	isStored bool   // the device still lists it after a power cut, without a publisher
}{
	{name: "the command fails", cause: sends("bad"), printed: "locked", isStored: true},
	{name: "the command keeps being interrupted", cause: interruptCommand, printed: "interrupted 10 times"},
	{name: "no room for an update", cause: sendTooLarge, printed: "no room", isStored: true},
	{name: "no room for the first version", cause: sends("big"), printed: "no room", isStored: true},
	{name: "no room, without a command", device: deviceOptions{onlyStores: true}, cause: sendTooLarge, printed: "no room", isStored: true},
	{name: "no room, not expected", device: deviceOptions{onlyStores: true}, isPlain: true, cause: sendTooLarge, printed: "FAILED", recorded: "no room", isStored: true},
	{name: "no room, with --to", to: true, cause: sendTooLarge, printed: "no room", isStored: true},
	{name: "the disk cannot be written", cause: fillThenSend, printed: "no space left"},
	{name: "modified on the device", cause: modifyThenSend("2"), printed: "--overwrite"},
	{name: "modified, and published again", cause: modifyThenSend("1"), printed: "--overwrite"},
	{name: "modified, not expected", device: deviceOptions{onlyStores: true}, isPlain: true, cause: modifyThenSend("2"), printed: "FAILED", recorded: "--overwrite"},
	{name: "modified, with --to", to: true, cause: modifyThenSend("2"), printed: "--overwrite"},
	{name: "the name is taken", cause: sendOverOwnFile, printed: "did not come from"},
	{name: "the name is taken, not expected", device: deviceOptions{onlyStores: true}, isPlain: true, cause: sendOverOwnFile, printed: "FAILED", recorded: "did not come from"},
	{name: "declined", device: deviceOptions{from: []string{"ann"}}, cause: sends("1"), printed: "does not accept"},
	{name: "declined, with --to", device: deviceOptions{from: []string{"ann"}}, to: true, cause: sends("1"), printed: "does not accept"},
	{name: "the result was lost", cause: loseJournal, printed: "no record of running"},
	{name: "the inbox keeps being lost", device: deviceOptions{losesInbox: true}, cause: loseInbox, printed: "lost them again", recorded: "stopped waiting"},
	{name: "an empty directory is refused", cause: sendBlockedDirectory, printed: "empty directory"},
}

func TestEveryFailureOfPublishIsRecorded(t *testing.T) {
	for _, kind := range failureKinds {
		t.Run(kind.name, func(t *testing.T) {
			simulateFleet(t, "gateway serve zyre-inventory\nowner * *\nann publish *\n", func(t *testing.T, f *fleet) {
				r := &trial{fleet: f, gw: f.riggedRecorder("gw1"), lamp: f.riggedDevice("lamp", kind.device)}
				check.Equal(t, "failures at the start", r.gw.metric("device_failed_installs", "lamp"), "0")
				if kind.to {
					r.opt.To = "lamp"
				} else if !kind.isPlain {
					r.opt.Expect = []string{"lamp"}
				}
				kind.cause(r)
				time.Sleep(15 * time.Second)
				if !strings.Contains(r.output(), kind.printed) {
					t.Fatalf("publish does not report %q:\n%s", kind.printed, r.output())
				}
				reason := cmp.Or(kind.recorded, kind.printed)
				r.wantFailure("while it is online", reason)
				if kind.isStored {
					r.lamp.halt(r.lamp.PowerOff)
					r.reboot()
				}
				r.lamp.halt(r.lamp.Stop)
				r.wantFailure("once it is offline", reason)
			})
		})
	}
}

func (r *trial) wantFailure(when, reason string) {
	r.t.Helper()
	check.Equal(r.t, "the metric "+when, r.gw.metric("device_failed_installs", "lamp"), "1")
	d := r.show(r.Config("ann"), "lamp")
	isListed := slices.ContainsFunc(d.Files, func(f file) bool {
		return (f.Result == engine.Failed || f.Result == engine.Refused) && strings.Contains(f.Reason, reason)
	})
	if !isListed {
		r.t.Errorf("%s, the inventory lacks %q: %+v", when, reason, d)
	}
}

func TestALaterPublicationEndsAFailure(t *testing.T) {
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		r := &trial{fleet: f, gw: f.riggedRecorder("gw1"), lamp: f.riggedDevice("lamp", deviceOptions{})}
		r.send("1", nil)
		for _, next := range []string{"1", "2"} { // a rollback needs no transfer
			r.send("big", nil)
			f.wantFiles("owner", "lamp", "fw=1:ok fw=big:refused")
			r.send(next, nil)
			check.Equal(t, "failures after version "+next, r.gw.metric("device_failed_installs", "lamp"), "0")
			r.reboot()
			check.Equal(t, "the doubt after version "+next, f.wantFiles("owner", "lamp", "fw="+next+":ok").Unknown, "")
		}
	})
}

func TestOnlyAPublisherCanCauseAFailure(t *testing.T) {
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		gw := f.riggedRecorder("gw1")
		lamp := f.riggedDevice("lamp", deviceOptions{from: []string{"door"}})
		query := func(caller, name string, isExpected bool) {
			request := fmt.Sprintf(`{"run":"r","expected":%t,"files":[{"name":%q,"sha256":"00"}]}`, isExpected, name)
			check.Must(f.callAs(caller, lamp.fleetHost, access.ResultsService, request))
		}
		query("ann", "fw", true)
		query("owner", "fw", false)
		check.Equal(t, "failures without the permission or --expect", gw.metric("device_failed_installs", "lamp"), "0")
		query("ann", "cfg", true)
		check.Equal(t, "failures with both", gw.metric("device_failed_installs", "lamp"), "1")

		var files []string
		for i := range 40 {
			files = append(files, fmt.Sprintf(`{"name":"f%d","sha256":"00"}`, i))
		}
		check.Must(f.callAs("owner", lamp.fleetHost, access.ResultsService, `{"run":"r","expected":true,"files":[`+strings.Join(files, ",")+`]}`))
		check.Equal(t, "failures at the limit", gw.metric("device_failed_installs", "lamp"), "32")
		check.Equal(t, "unknown at the limit", gw.metric("device_unknown", "lamp"), "1")
	})
}

func TestFullDisksAreReportedUntilTheyHaveRoom(t *testing.T) {
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		r := &trial{fleet: f, gw: f.riggedRecorder("gw1"), lamp: f.riggedDevice("lamp", deviceOptions{})}
		for _, c := range []struct {
			isFull                   bool
			failed, unknown, unsaved string
		}{{true, "", "1", "1"}, {false, "0", "", "0"}} {
			r.gw.disk.set(c.isFull)
			r.lamp.disk.set(c.isFull)
			if c.isFull {
				r.reboot()
			}
			time.Sleep(2 * time.Minute)
			check.Equal(t, "the failures", r.gw.metric("device_failed_installs", "lamp"), c.failed)
			check.Equal(t, "the device's doubt", r.gw.metric("device_unknown", "lamp"), c.unknown)
			isUnsaved := f.show(f.Config("owner"), "lamp").Unknown == UnknownUnsaved
			check.Equal(t, "the device's own answer says that it cannot write", isUnsaved, c.isFull)
			check.Equal(t, "the recorder's disk", r.gw.metric("recorder_unsaved", ""), c.unsaved)
		}
	})
}

func TestARefusedDirectoryIsForgottenOnceItExists(t *testing.T) {
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		r := &trial{fleet: f, gw: f.riggedRecorder("gw1"), lamp: f.riggedDevice("lamp", deviceOptions{})}
		r.opt.Expect = []string{"lamp"}
		sendBlockedDirectory(r)
		check.NoError(t, os.Remove(r.lamp.path("inbox/site/cache")))
		r.send("2", siteWithEmptyDirectory)
		check.Equal(t, "failures", r.gw.metric("device_failed_installs", "lamp"), "0")
	})
}

func TestARollOutForOtherDevicesCausesNoDoubt(t *testing.T) {
	for name, opt := range map[string]publish.Options{
		"batches": {Expect: []string{"door"}, Batch: 1},
		"role":    {Role: "gateway"},
		"group":   {Groups: []string{"G"}},
	} {
		for _, onlyStores := range []bool{false, true} {
			t.Run(fmt.Sprint(name, onlyStores), func(t *testing.T) {
				simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
					r := &trial{fleet: f, opt: opt, gw: f.riggedRecorder("gw1"), lamp: f.riggedDevice("lamp", deviceOptions{onlyStores: onlyStores})}
					f.device("door")
					f.device("gw2")
					r.send("1", nil)
					time.Sleep(time.Minute)
					check.Equal(t, "failures", r.gw.metric("device_failed_installs", "lamp"), "0")
				})
			})
		}
	}
}
