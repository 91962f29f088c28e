//go:build long

package rollout

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// lockedTime is longer than every timeout of a publisher and of FILEMQ.
const lockedTime = 100 * time.Second

// startConsumer starts a device whose command checks that its file stays the same, and then deletes it.
func startConsumer(t *testing.T, lan *zyretest.LAN, modifies bool) *device {
	lamp := new(device)
	lamp.command = func(context.Context, *execute.Command) error {
		path := filepath.Join(lamp.dir, "fw")
		if modifies {
			check.Must(0, os.WriteFile(path, []byte("unpacked"), 0o600))
		}
		before := check.Must(os.ReadFile(path))
		time.Sleep(lockedTime)
		if after, err := os.ReadFile(path); !bytes.Equal(before, after) {
			t.Errorf("the file has changed from %.9q to %.9q: %v", before, after, err)
		}
		return os.Remove(path)
	}
	return lamp.start(lan)
}

func TestTheNextVersionWaitsForTheCommand(t *testing.T) {
	for name, c := range map[string]struct {
		versions, runs string
		padding        int
		modifies       bool
	}{
		"small":      {versions: "v1 v2", runs: "v1 v2"},
		"in pieces":  {versions: "v1 v2 v3", runs: "v1 v3", padding: 4 << 20},
		"modified":   {versions: "v1 v2", runs: "v1 v2", modifies: true},
		"superseded": {versions: "v1 v2 v3", runs: "v1 v3"},
		"withdrawn":  {versions: "v1 v2 v1", runs: "v1"},
	} {
		t.Run(name, func(t *testing.T) {
			if c.padding > 0 {
				long.Only(t)
			}
			simulate(t, func(t *testing.T, lan *zyretest.LAN) {
				lamp := startConsumer(t, lan, c.modifies)
				gw := startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"lamp"}, Stay: true, Batch: 1, Wait: time.Second})
				for version := range strings.FieldsSeq(c.versions) {
					gw.publish(t, "fw", version+strings.Repeat(" ", c.padding))
					gw.run(5 * time.Second)
					expectReports(t, gw.tracker.Verdicts(), "MISSING lamp fw: its command has not finished")
				}
				items := lamp.receiver.list().Items
				check.Equal(t, "listed versions", len(items), len(strings.Fields(c.runs)))
				check.Equal(t, "the last one", items[len(items)-1].State, engine.Waiting)
				gw.expectVerdicts(t, "CONFIRMED lamp")
				lamp.expectRuns(t, c.runs)
			})
		})
	}
}

func TestADeviceThatIsInstallingAnotherFileWaitsForTheTrial(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		busy := (&device{cfg: zyre.Config{Name: "busy"}, command: slowly(time.Minute, nil)}).start(lan)
		idle := (&device{cfg: zyre.Config{Name: "idle"}, command: slowly(2*time.Minute, nil)}).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"busy"}})
		gw.publish(t, "fw-1", "v1")
		gw.run(5 * time.Second)
		gw.Stop()
		gw = startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"busy", "idle"}, Batch: 2, Wait: time.Second})
		gw.publish(t, "fw-2", "v2")
		gw.run(90 * time.Second)
		busy.expectRuns(t, "v1")
		idle.expectRuns(t, "v2")
		gw.expectVerdicts(t, "CONFIRMED busy", "CONFIRMED idle")
		gw.Stop()

		// Without another candidate, it starts once its command has ended.
		for _, name := range []string{"fw-3", "fw-4"} {
			gw = startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"busy"}, Batch: 2, Wait: time.Second})
			gw.publish(t, name, name)
			gw.run(5 * time.Second)
		}
		gw.expectVerdicts(t, "CONFIRMED busy")
	})
}

func TestABlockedVersionOutlastsItsPublisher(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := startConsumer(t, lan, false)
		for _, version := range []string{"v1", "v2"} {
			gw := startPublisher(lan, zyre.Config{}, Plan{})
			gw.publish(t, "fw", version)
			gw.run(5 * time.Second)
			gw.Stop()
		}
		answer := check.Must(ask(t.Context(), newProbe(lan), lamp, queryBody("run", fileWith("fw", "v2"))))
		check.Equal(t, "the answers", regexp.MustCompile(`.*"state":"waiting".*\n`).ReplaceAllString(answer, ""), `[{"index":0,"state":"ok"}]`)
		lamp.expectRuns(t, "v1 v2")
	})
}

func TestADeletionWaitsForTheCommand(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := startConsumer(t, lan, false)
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		gw.publish(t, "fw", "v1")
		gw.run(5 * time.Second)
		check.NoError(t, gw.content.Retract("fw"))
		gw.run(lockedTime)
		check.Equal(t, "listed files", len(lamp.receiver.list().Items), 0)
	})
}

func TestAnotherSenderWaitsForAHeldDeletion(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := &device{command: func(context.Context, *execute.Command) error {
			time.Sleep(lockedTime)
			return nil
		}}
		lamp.start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		gw.publish(t, "fw", "v1")
		gw.run(5 * time.Second)
		check.NoError(t, gw.content.Retract("fw"))
		gw.run(5 * time.Second)
		other := startPublisher(lan, zyre.Config{Name: "other"}, Plan{Expect: []string{"lamp"}, Wait: time.Second})
		other.publish(t, "fw", "v2")
		other.run(lockedTime / 2)
		expectReports(t, other.tracker.Verdicts(), "MISSING lamp fw: its command has not finished")
		other.expectVerdicts(t, "CONFIRMED lamp")
		lamp.expectRuns(t, "v1 v2")
	})
}

func TestTheDirectoryOfAConsumedFileWaitsForTheCommand(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := new(device)
		lamp.command = func(context.Context, *execute.Command) error {
			if path := filepath.Join(lamp.dir, "a", "fw"); os.Remove(path) == nil {
				time.Sleep(lockedTime)
				if _, err := os.ReadDir(filepath.Dir(path)); err != nil {
					t.Errorf("the directory was replaced: %v", err)
				}
			}
			return nil
		}
		lamp.start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		gw.publish(t, "a/fw", "v1")
		gw.run(5 * time.Second)
		gw.Stop()
		gw = startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"lamp"}, Wait: time.Second})
		gw.publish(t, "a", "v2")
		gw.expectVerdicts(t, "CONFIRMED lamp")
		lamp.expectRuns(t, "v1 v2")
	})
}

func TestALinkInPlaceOfAParentIsNotFollowed(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := (&device{command: succeed}).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"lamp"}})
		gw.publish(t, "b/fw", "v1")
		gw.expectVerdicts(t, "CONFIRMED lamp")
		if err := os.Symlink("b", filepath.Join(lamp.dir, "a")); err != nil {
			t.Skip(err)
		}
		linked := fileWith("a/fw", "v1")
		_, err := lamp.receiver.openVerified(linked)
		check.Equal(t, "opened", err == nil, false)
		check.Equal(t, "missing", lamp.receiver.inspect(t.Context(), zyre.ID{}, linked, nil).Missing, true)
	})
}
