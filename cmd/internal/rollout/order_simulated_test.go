//go:build long

package rollout

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func (h *host) reboot() {
	h.Kill()
	h.Start()
	time.Sleep(10 * time.Second)
}

func TestAnOlderStandingOfferDoesNotDowngrade(t *testing.T) {
	// A file of this size is announced and fetched, instead of being sent.
	for name, padding := range map[string]string{"small": "", "delta": strings.Repeat(" ", 200<<10)} {
		t.Run(name, func(t *testing.T) {
			roster := meshtest.NewRoster(t, "gw publish *\ndesk publish *", "gw", "desk", "lamp")
			simulate(t, func(t *testing.T, lan *zyretest.LAN) {
				lamp := (&device{cfg: roster.Config("lamp"), command: succeed}).start(lan)
				gw := startPublisher(lan, roster.Config("gw"), Plan{Stay: true})
				gw.publish(t, "fw", "v1"+padding)
				gw.expectVerdicts(t, "CONFIRMED lamp")
				desk := startPublisher(lan, roster.Config("desk"), Plan{})
				desk.publish(t, "fw", "v2"+padding)
				desk.expectVerdicts(t, "CONFIRMED lamp")
				desk.Stop()

				lamp.reboot()
				gw.reboot()
				gw.publish(t, "fw", "v1"+padding)
				time.Sleep(5 * time.Second) // the transfer comes before any query
				gw.expectVerdicts(t, "FAILED lamp fw: "+engine.ErrSuperseded.Error())
				lamp.expectRuns(t, "v1 v2")

				gw.how.Force = true
				gw.reboot()
				gw.publish(t, "fw", "v1"+padding)
				gw.expectVerdicts(t, "CONFIRMED lamp")
				lamp.expectRuns(t, "v1 v2 v1")
			})
		})
	}
}

func TestAnOlderStandingOfferDoesNotUndoAChangeOfKind(t *testing.T) {
	for _, names := range [][2]string{{"fw", "fw/image"}, {"fw/image", "fw"}} {
		roster := meshtest.NewRoster(t, "gw publish *\ndesk publish *", "gw", "desk", "lamp")
		t.Run(names[0], func(t *testing.T) {
			simulate(t, func(t *testing.T, lan *zyretest.LAN) {
				lamp := (&device{cfg: roster.Config("lamp"), command: succeed}).start(lan)
				gw := startPublisher(lan, roster.Config("gw"), Plan{Stay: true})
				gw.publish(t, names[0], "v1")
				gw.expectVerdicts(t, "CONFIRMED lamp")
				desk := startPublisher(lan, roster.Config("desk"), Plan{})
				desk.publish(t, names[1], "v2")
				desk.expectVerdicts(t, "CONFIRMED lamp")
				desk.Stop()

				lamp.reboot()
				gw.reboot()
				gw.publish(t, names[0], "v1")
				time.Sleep(10 * time.Second)
				lamp.expectRuns(t, "v1 v2")
				check.Must(os.ReadFile(filepath.Join(lamp.dir, names[1])))
			})
		})
	}
}

func TestOnlyANewerEmptyDirectoryReplacesAFile(t *testing.T) {
	dirs := []hooks.Dir{{Name: "cache", Info: check.Must(os.Stat(t.TempDir())), IsEmpty: true}}
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := &device{command: succeed}
		hooks.Of(&lamp.options).Preserve = true
		lamp.start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{Stay: true})
		offerDir := func(want bool) {
			hooks.Of(gw.content).PublishDirs([]string{""}, dirs)
			gw.publish(t, "fw", "v1")
			gw.expectVerdicts(t, "CONFIRMED lamp")
			time.Sleep(10 * time.Second)
			check.Equal(t, "it is a directory", check.Must(os.Stat(filepath.Join(lamp.dir, "cache"))).IsDir(), want)
		}
		offerDir(true)
		desk := startPublisher(lan, zyre.Config{Name: "desk"}, Plan{})
		desk.publish(t, "cache", "file")
		desk.expectVerdicts(t, "CONFIRMED lamp")
		desk.Stop()
		gw.reboot()
		offerDir(false)
		gw.how.Force = true
		gw.reboot()
		offerDir(true)
	})
}

func TestAStandingOfferReplacesWhatItLearnedOfWhileItWasFresh(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp, door, gate := new(device), &device{cfg: zyre.Config{Name: "door"}}, &device{cfg: zyre.Config{Name: "gate"}}
		for _, d := range []*device{lamp, door, gate} {
			d.command = succeed // Only a receiver that is set up for several senders lets them replace each other's files.
			d.start(lan)
		}
		for i, leaving := range []*device{door, gate} {
			other := startPublisher(lan, zyre.Config{}, Plan{})
			other.publish(t, "fw", []string{"v1", "v2"}[i])
			other.run(3 * time.Second)
			other.Stop()
			leaving.Stop()
			if i == 0 {
				lamp.Stop() // it keeps v1, like the door
			}
		}
		lamp.Start()
		gw := startPublisher(lan, zyre.Config{}, Plan{Stay: true})
		gw.Stop()
		gw.how.Force = true
		gw.Start()
		time.Sleep(2 * time.Second)
		gw.publish(t, "fw", "v3")
		gw.run(15 * time.Second)
		gate.Start()
		gw.run(5 * time.Second)
		gw.expectVerdicts(t, "CONFIRMED lamp", "FAILED gate fw: "+engine.ErrUnordered.Error())

		gw.Stop()
		gw.how.Force = false
		gw.Start()
		door.Start()
		time.Sleep(2 * time.Second)
		gw.publish(t, "fw", "v3")
		gw.run(5 * time.Second)
		for d, want := range map[*device]string{lamp: "v3\n", door: "v3\n", gate: "v2\n"} {
			if got, _ := os.ReadFile(filepath.Join(d.dir, "fw")); string(got) != want {
				t.Errorf("%s has %q", d.cfg.Name, got)
			}
		}
	})
}

func TestAFailureSurvivesRebootsOfBothSides(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := new(device)
		lamp.command = func(context.Context, *execute.Command) error {
			os.Remove(filepath.Join(lamp.dir, "fw")) // so it is delivered again after each reboot
			return &execute.FailedError{Code: 3}
		}
		lamp.start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{Stay: true})
		for range 3 {
			gw.publish(t, "fw", "v1")
			time.Sleep(5 * time.Second)
			lamp.reboot()
			gw.run(time.Minute)
			gw.expectVerdicts(t, "FAILED lamp fw: the command ended with exit code 3")
			gw.reboot()
		}
		lamp.expectRuns(t, "v1")
	})
}

func TestARestoredLedgerCostsOneConflict(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := (&device{command: succeed}).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		path := filepath.Join(gw.how.Dir, LedgerName)
		gw.publish(t, "fw", "v1")
		gw.expectVerdicts(t, "CONFIRMED lamp")
		backup, err := os.ReadFile(path)
		check.NoError(t, err)
		gw.publish(t, "fw", "v2")
		gw.expectVerdicts(t, "CONFIRMED lamp")
		check.NoError(t, os.WriteFile(path, backup, 0o600))
		for _, want := range []string{"FAILED lamp fw: " + engine.ErrSuperseded.Error(), "CONFIRMED lamp"} {
			gw.Stop()
			gw.Start()
			time.Sleep(2 * time.Second)
			gw.publish(t, "fw", "v3")
			gw.expectVerdicts(t, want)
		}
		lamp.expectRuns(t, "v1 v2 v3")
	})
}

func TestAnUnusableLedger(t *testing.T) {
	for name, tc := range map[string]struct{ file, warning string }{
		"damaged":   {filepath.Join("zyre", LedgerName), "the publication counter is damaged"},
		"read-only": {"zyre", "cannot store the publication counter"},
	} {
		t.Run(name, func(t *testing.T) {
			home := t.TempDir()
			check.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(home, tc.file)), 0o700))
			check.NoError(t, os.WriteFile(filepath.Join(home, tc.file), make([]byte, 100), 0o600))
			var logged strings.Builder
			f := ledgerFile{dir: filepath.Join(home, "zyre"), log: slog.New(slog.NewTextHandler(&logged, nil))}
			var counter uint64
			for range 2 {
				f.update(t.Context(), func(l *engine.Ledger) {
					l.Issue(nil)
					counter = l.Counter
				})
			}
			if counter != 2 || strings.Count(logged.String(), tc.warning) != 1 {
				t.Errorf("the counter is %d, and the log is %s", counter, &logged)
			}
		})
	}
}

// The samples are from a standing offer of /mnt/fw with the line "v2", which has failed.
func TestVersion1OfTheLedgerAndTheRecordsStillOpens(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := &device{command: succeed, prepare: func(dir string) error { return os.CopyFS(dir, os.DirFS("testdata/ordered-1/inbox")) }}
		lamp.start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{Stay: true})
		check.NoError(t, os.CopyFS(gw.how.Dir, os.DirFS("testdata/ordered-1/config")))
		gw.sources["fw"] = "/mnt/fw"
		gw.publish(t, "fw", "v2")
		gw.expectVerdicts(t, "FAILED lamp fw: the command ended with exit code 1")
		gw.Stop()
		lamp.Stop()
		lamp.prepare = nil
		gw.Start()
		time.Sleep(2 * time.Second)
		gw.publish(t, "fw", "v3")
		gw.run(time.Minute) // it is no longer fresh, so it needs both samples to be accepted
		lamp.Start()
		gw.run(10 * time.Second)
		lamp.expectRuns(t, "v3")
	})
}

// withMembers replaces the policy of a node, as a new roster would.
func withMembers(h *host, change func([]access.Member) []access.Member, keys ...*host) {
	guard := hooks.Guard(h.mesh.Node())
	var members []access.Member
	for _, other := range keys {
		members = append(members, hooks.Guard(other.mesh.Node()).Self())
	}
	guard.SetPolicy(access.OfRoster(change(members), nil, nil))
}

func TestPermissionsAreCheckedBeforeTheCommand(t *testing.T) {
	roster := meshtest.NewRoster(t, "gw publish *", "gw", "lamp")
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := (&device{cfg: roster.Config("lamp"), command: slowly(20*time.Second, nil)}).start(lan)
		gw := startPublisher(lan, roster.Config("gw"), Plan{})
		for _, name := range []string{"a", "b"} {
			gw.publish(t, name, name)
			gw.run(2 * time.Second)
		}
		withMembers(&lamp.host, slices.Clone, &lamp.host)
		time.Sleep(time.Minute)
		lamp.Stop()
		lamp.expectRuns(t, "a")
		if !strings.Contains(lamp.logged.String(), "no longer in the roster") {
			t.Errorf("the log is %s", &lamp.logged)
		}
	})
}

func TestARoleGetsTheFileEvenIfItComesLater(t *testing.T) {
	roster := meshtest.NewRoster(t, "gw publish *", "gw", "lamp light", "spot light", "door")
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := (&device{cfg: roster.Config("lamp"), command: succeed}).start(lan)
		door := (&device{cfg: roster.Config("door"), command: succeed}).start(lan)
		gw := startPublisher(lan, roster.Config("gw"), Plan{Stay: true, Role: "light"})
		gw.publish(t, "fw", "v1")
		gw.run(time.Minute)
		gw.expectVerdicts(t, "CONFIRMED lamp", "MISSING spot is not here")
		spot := (&device{cfg: roster.Config("spot"), command: succeed}).start(lan)
		gw.run(10 * time.Second)
		gw.expectVerdicts(t, "CONFIRMED lamp", "CONFIRMED spot")
		door.expectRuns(t, "")

		// The role moves from the lamp, which is still connected, to the door.
		withMembers(&gw.host, func(all []access.Member) []access.Member {
			all[0].Roles, all[1].Roles = all[1].Roles, all[0].Roles
			return all
		}, &lamp.host, &door.host, &spot.host, &gw.host)
		gw.publish(t, "fw", "v2")
		gw.run(time.Minute)
		gw.expectVerdicts(t, "CONFIRMED door", "CONFIRMED spot")
		lamp.expectRuns(t, "v1")
		door.expectRuns(t, "v2")
	})
}

func TestADeviceLosesItsRoleAndRegainsIt(t *testing.T) {
	roster := meshtest.NewRoster(t, "gw publish *", "gw", "lamp light", "spot light")
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := (&device{cfg: roster.Config("lamp"), command: succeed}).start(lan)
		spot := (&device{cfg: roster.Config("spot"), command: succeed}).start(lan)
		gw := startPublisher(lan, roster.Config("gw"), Plan{Stay: true, Role: "light"})
		setRoles := func(roles ...string) {
			for _, h := range []*host{&lamp.host, &gw.host} {
				withMembers(h, func(all []access.Member) []access.Member {
					all[0].Roles = roles
					return all
				}, &lamp.host, &spot.host, &gw.host)
			}
		}
		gw.publish(t, "fw", "v1")
		gw.expectVerdicts(t, "CONFIRMED lamp", "CONFIRMED spot")

		// The lamp is still subscribed, so it is sent small files, even before the tracker has their digests.
		setRoles()
		gw.run(time.Second)
		gw.news = nil
		gw.tracker.Note(&content.Event{Kind: content.Sent, Peer: lamp.mesh.Node().ID()})
		time.Sleep(time.Second)
		gw.publish(t, "fw", "v2")
		gw.run(time.Minute)
		expectReports(t, gw.news, "CONFIRMED spot")
		lamp.expectRuns(t, "v1")

		setRoles("light")
		gw.run(10 * time.Second)
		gw.expectVerdicts(t, "CONFIRMED lamp", "CONFIRMED spot")
		lamp.expectRuns(t, "v1 v2")
	})
}

func TestTheInventoryListsWhatTheCallerMayPublish(t *testing.T) {
	roster := meshtest.NewRoster(t, "gw publish *\ndesk publish fw", "gw", "desk", "lamp")
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := (&device{cfg: roster.Config("lamp"), command: slowly(0, &execute.FailedError{Code: 3})}).start(lan)
		gw := startPublisher(lan, roster.Config("gw"), Plan{})
		gw.publish(t, "fw", "v1")
		gw.publish(t, "secret", "v1")
		gw.finish(t)
		desk := startPublisher(lan, roster.Config("desk"), Plan{})
		peer, _ := desk.mesh.Node().Peer(lamp.mesh.Node().ID())
		got, err := FetchInventory(t.Context(), desk.mesh, Identify(desk.mesh.Node(), &peer), func() {})
		check.NoError(t, err)
		want := engine.Item{File: fileWith("fw", "v1"), State: engine.Failed, Exit: 3, Reason: "the command ended with exit code 3"}
		want.Seen = engine.History(gw.numbers.offers([]engine.File{want.File})[0].Stamp)
		want.Stamp = engine.Stamp(want.Seen)
		if len(got.Files) != 1 || got.Hidden != 1 || time.Since(time.Unix(got.Files[0].Time, 0)).Abs() > time.Minute {
			t.Fatalf("got %+v", got)
		}
		if got.Files[0].Time = 0; got.Files[0] != want {
			t.Errorf("got %+v", got.Files[0])
		}
	})
}

func TestAProgramIsNotConfirmedWhileItAsksItsUser(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := new(host)
		lamp.start(lan, zyre.Config{Name: "lamp"}, "", func(ctx context.Context) error {
			c, err := content.Attach(lamp.mesh.Node(), content.Options{Inbox: lamp.dir, Ask: func(context.Context, content.Event) bool {
				time.Sleep(8 * time.Second)
				return false
			}})
			if err != nil {
				return err
			}
			<-ctx.Done()
			return c.Close(context.Background())
		})
		gw := startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"lamp"}})
		gw.publish(t, "fw", "v1")
		gw.run(20 * time.Second)
		if got := gw.tracker.Verdicts(); len(gw.news) > 0 || got[0].Type != Failed {
			t.Errorf("the news is %+v, and the verdict %+v", gw.news, got)
		}
	})
}
