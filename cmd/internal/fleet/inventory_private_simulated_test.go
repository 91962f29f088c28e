//go:build long && linux

package fleet

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/publish"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// sendTo runs "publish --to" as a member.
func (f *fleet) sendTo(member, device, name, label string) error {
	cfg := f.Config(member)
	cfg.Headers = map[string]string{rollout.Header: rollout.AsksCommands}
	cfg.Groups = []string{rollout.NumbersGroup}
	return f.run(cfg, f.publisher(publish.Options{To: device, As: name, Label: label}, io.Discard, nil))
}

// storingDevice starts a device without a command that reports a running version.
func (f *fleet) storingDevice(name string) *rigged {
	h := f.riggedDevice(name, deviceOptions{onlyStores: true})
	check.NoError(f.t, os.WriteFile(h.path("version"), []byte("1.0"), 0o666))
	return h
}

func TestARecorderGetsNoPrivateNameWithoutARule(t *testing.T) {
	hosttest.NewHome(t)
	simulateFleet(t, "", func(t *testing.T, f *fleet) {
		gw := f.riggedRecorder("gw1")
		lamp := f.storingDevice("lamp")
		f.riggedDevice("door", deviceOptions{})
		check.NoError(t, f.sendTo("gw1", "lamp", "payroll", "1")) // The recorder has the sender's key.
		check.NoError(t, f.sendTo("gw1", "door", "fw", "1"))
		f.wantFiles("gw1", "lamp", "payroll=1:stored")
		f.wantFiles("ann", "door", "fw=1:ok")
		check.Equal(t, "the count", f.wantFiles("ann", "lamp", "").Private, 1)
		check.Equal(t, "the metrics", gw.metric("device_failed_installs", "lamp")+gw.metric("device_unknown", "lamp"), "0")

		check.Equal(t, "an oversized file has failed", f.sendTo("gw1", "lamp", "layoffs", "big") != nil, true)
		lamp.halt(lamp.Stop)
		time.Sleep(time.Minute)
		check.Equal(t, "the metrics after a failure", gw.metric("device_failed_installs", "lamp")+gw.metric("device_unknown", "lamp"), "1")
		check.Equal(t, "the count from the record", f.wantFiles("ann", "lamp", "").Private, 2)
		wantLines(t, f.summary(false), "failed: 1 private file could not be stored")
		if record := gw.record(); strings.Contains(record, "payroll") || strings.Contains(record, "layoffs") {
			t.Errorf("the record names a private file:\n%s", record)
		}
	})
}

func TestARuleShowsPrivateFiles(t *testing.T) {
	hosttest.NewHome(t)
	simulateFleet(t, fleetRules+"gw1 publish cfg\ngw1 publish fw\n", func(t *testing.T, f *fleet) {
		gw := f.riggedRecorder("gw1")
		lamp := f.storingDevice("lamp")
		for _, name := range []string{"cfg", "fw", "payroll"} {
			check.NoError(t, f.sendTo("owner", "lamp", name, "1"))
		}
		for range 2 { // The second time, the recorder answers.
			d := f.wantFiles("ann", "lamp", "cfg=1:stored")
			check.Equal(t, "the count", d.Private, 2)
			check.Equal(t, "the doubt", d.Unknown, "")
			lamp.halt(lamp.Stop)
		}
		check.Equal(t, "the record has a name without a rule", strings.Contains(gw.record(), "payroll"), false)

		f.SetRules("")
		f.Distribute()
		time.Sleep(time.Minute)
		check.Equal(t, "the count without rules", f.wantFiles("ann", "lamp", "").Private, 3)
	})
}

func TestAPrivateFileDoesNotChangeWhoIsBehind(t *testing.T) {
	hosttest.NewHome(t)
	simulateFleet(t, "", func(t *testing.T, f *fleet) {
		gw := f.riggedRecorder("gw1")
		lamp, door := f.storingDevice("lamp"), f.storingDevice("door")
		check.NoError(t, f.sendTo("owner", "door", "payroll", "1"))
		door.halt(door.Stop)
		source := filepath.Join(t.TempDir(), "fw")
		replaceFile(t, source, "1")
		f.standingOffer("owner", source, publish.Options{Label: "1"})
		time.Sleep(time.Minute)
		check.NoError(t, f.sendTo("owner", "lamp", "fw", "hotfix"))
		for _, when := range []string{"after a hotfix", "after a restart"} {
			time.Sleep(time.Minute)
			check.Equal(t, "lamp is behind "+when, gw.metric("device_behind", "lamp")+gw.metric("device_unknown", "lamp"), "0")
			check.Equal(t, "door is behind "+when, gw.metric("device_behind", "door"), "1")
			check.Equal(t, "the record has the hotfix "+when, strings.Contains(gw.record(), "hotfix"), false)
			lamp.halt(lamp.Stop)
			lamp.Start()
		}
	})
}

func TestARenameLeavesNoDeviceWithACommandBehind(t *testing.T) {
	hosttest.NewHome(t)
	simulateFleet(t, "", func(t *testing.T, f *fleet) {
		gw := f.riggedRecorder("gw1")
		f.riggedDevice("lamp", deviceOptions{})
		source := filepath.Join(t.TempDir(), "images")
		hosttest.WriteFile(t, source+"/a", "1")
		hosttest.WriteFile(t, source+"/b", "1")
		f.standingOffer("owner", source, publish.Options{Label: "1"})
		time.Sleep(time.Minute)
		check.NoError(t, os.Rename(source+"/b", source+"/c"))
		time.Sleep(time.Minute)
		f.wantFiles("ann", "lamp", "images/a=1:ok")
		check.Equal(t, "the metrics", gw.metric("device_behind", "lamp")+gw.metric("device_unknown", "lamp"), "0")
	})
}
