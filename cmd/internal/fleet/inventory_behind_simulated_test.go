//go:build long && linux

package fleet

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/publish"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	stoppedMetric  = `offer_stopped\{.*`
	outdatedMetric = `offer_outdated\{.*`
)

func replaceFile(t *testing.T, path, text string) {
	check.NoError(t, os.WriteFile(path+".new", []byte(text), 0o666))
	check.NoError(t, os.Rename(path+".new", path))
}

func (f *fleet) standingConfig(member string) zyre.Config {
	cfg := f.Config(member)
	cfg.Headers = map[string]string{rollout.Header: rollout.AsksAll}
	cfg.Groups = []string{rollout.NumbersGroup, rollout.StandingGroup}
	return cfg
}

// standingOffer offers the file at source, or the version opt.Label if that is empty.
func (f *fleet) standingOffer(member, source string, opt publish.Options) *fleetHost {
	opt.Stay = true
	main := f.publisher(opt, io.Discard, func(dir string) string { return cmp.Or(source, filepath.Join(dir, "fw")) })
	return f.start(f.standingConfig(member), func(ctx context.Context, m *service.Mesh, dir string) error {
		if err := main(ctx, m, dir); ctx.Err() == nil { // otherwise, it lists the devices that did not confirm
			return err
		}
		return nil
	})
}

func wantLines(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing in\n%s", part, text)
		}
	}
}

func TestAStoppedOfferIsShownUntilADayAfterItHasGone(t *testing.T) {
	hosttest.NewHome(t)
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		gw := f.riggedRecorder("gw1")
		second := f.recorder("gw2")
		f.device("lamp")
		f.device("door").setVersion(t, "1")
		offer := f.standingOffer("owner", "", publish.Options{Label: "bad", Expect: []string{"lamp", "door"}, Batch: 1})
		const stopped = "the offer of fw (bad) from owner has stopped"
		text := f.summary(false)
		wantLines(t, text, "  behind: it lacks fw (bad)\n", " 1 behind\n", "  failed: fw (bad): locked\n")
		check.Equal(t, "mentions with two recorders", strings.Count(text, stopped), 1)
		wantLines(t, f.summary(true), `"status":"ok","online":true,"behind":true`, `"statuses":{"ok":1},"behind":1}`, "warning: "+stopped)
		if text = check.Must(f.list(f.Config("ann"), false)); strings.Contains(text, "fw") {
			t.Errorf("a member that may not publish the file sees it:\n%s", text)
		}
		offer.Stop()
		check.Equal(t, "mentions once it is gone", strings.Count(f.summary(false), "is gone, and had stopped"), 1)
		second.Stop()
		gw.halt(gw.Stop)
		path := filepath.Join(*gw.dir.Load(), "fleet")
		almostADay := fmt.Sprintf(`"gone":%d,"was":`, 24*time.Hour-time.Minute)
		replaceFile(t, path, strings.ReplaceAll(gw.record(), `"gone":`, almostADay))
		for _, want := range []string{"1", ""} {
			gw.Start()
			time.Sleep(40 * time.Second)
			check.Equal(t, "behind", gw.metric("device_behind", "door"), want)
			check.Equal(t, "stopped", gw.metric(stoppedMetric, ""), "")
			gw.halt(gw.Stop)
		}
	})
}

func TestOffersAreSubjectToTheRules(t *testing.T) {
	hosttest.NewHome(t)
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		gw := f.riggedRecorder("gw1")
		f.start(f.deviceConfig("lamp"), install("ann"))
		offerOf := func(name string) program {
			return fakeReceiver(new(atomic.Int64), func(int64) string { return `{"files":[{"name":"` + name + `","sha256":"00"}]}` })
		}
		f.start(f.standingConfig("ann"), offerOf("fw"))
		check.Equal(t, "behind a forbidden offer", gw.metric("device_behind", "lamp"), "")
		offer := f.standingOffer("owner", "", publish.Options{Label: "1"})
		check.Equal(t, "behind an offer that --from excludes", gw.metric("device_behind", "lamp"), "0")
		if answer, err := f.callAs("door", offer, access.ResultsService, `{"standing":true}`); err == nil {
			t.Errorf("a member that is not a recorder is told %s", answer)
		}
		f.start(f.standingConfig("ann"), offerOf("cfg"))
		check.Equal(t, "behind an allowed offer", gw.metric("device_behind", "lamp"), "1")
		f.SetRules("gateway serve zyre-inventory\nowner publish *\n")
		time.Sleep(3 * time.Second)
		check.Equal(t, "behind once it is forbidden", gw.metric("device_behind", "lamp"), "0")
	})
}

func TestAForbiddenOfferTakesOverNothing(t *testing.T) {
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		f.recorder("gw1")
		offer := func(member string) *fleetHost {
			return f.start(f.standingConfig(member), func(ctx context.Context, m *service.Mesh, _ string) error {
				_, err := m.Serve(access.ResultsService, func(ctx context.Context, call *service.Request) ([]byte, error) {
					if strings.Contains(string(call.Body), "known") {
						<-ctx.Done() // The offer does not change.
					}
					return []byte(`{"files":[{"name":"cfg","sha256":"00"}]}`), ctx.Err()
				})
				<-ctx.Done()
				return err
			})
		}
		owner := offer("owner")
		offer("ann")
		f.SetRules("gateway serve zyre-inventory\nowner publish *\n")
		time.Sleep(3 * time.Second)
		owner.Stop()
		wantLines(t, f.summary(false), "the offer of cfg (00) from owner is gone")
	})
}

func TestAnIgnoredOfferIsNotAFailureButADeadReceiverIsUnknown(t *testing.T) {
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		r := &trial{fleet: f, gw: f.riggedRecorder("gw1"), lamp: f.riggedDevice("lamp", deviceOptions{})}
		offerOutdatedVersion(r)
		f.wantFiles("owner", "lamp", "fw=2:ok fw=1:refused")
		wantLines(t, f.summary(false), "  ok\n")
		check.Equal(t, "failures", r.gw.metric("device_failed_installs", "lamp"), "0")
		r.lamp.halt(r.lamp.Stop)
		f.start(f.Config("lamp"), func(ctx context.Context, _ *service.Mesh, _ string) error {
			<-ctx.Done()
			return nil
		})
		check.Equal(t, "failures without a receiver", r.gw.metric("device_failed_installs", "lamp"), "")
		check.Equal(t, "the doubt", f.show(f.Config("owner"), "lamp").Unknown, UnknownReceiver)
		wantLines(t, f.summary(false), "no receiver: it has had one")
		check.Equal(t, "a reason in JSON", strings.Contains(f.summary(true), `"no receiver","reason"`), false)
	})
}

func TestARepairedDeviceNoLongerCountsAsFailed(t *testing.T) {
	hosttest.NewHome(t)
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		gw := f.riggedRecorder("gw1")
		lamp := f.device("lamp")
		f.standingOffer("owner", "", publish.Options{Label: "bad", Expect: []string{"lamp", "door", "ann"}, Batch: 1, MaxFailures: 1})
		f.publish("fw", "hotfix")
		time.Sleep(5 * time.Second)
		lamp.Stop()
		for i, name := range []string{"door", "ann"} {
			f.device(name)
			time.Sleep(5 * time.Second)
			check.Equal(t, "stopped after "+name+" has failed", gw.metric(stoppedMetric, ""), fmt.Sprint(i))
		}
		f.publish("fw", "hotfix")
		time.Sleep(5 * time.Second)
		check.Equal(t, "stopped after all were repaired", gw.metric(stoppedMetric, ""), "1")
	})
}

func TestExpectListsTheOtherInstallers(t *testing.T) {
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		f.device("lamp")
		f.device("door")
		f.device("ann")
		for batch := range 2 {
			var warnings strings.Builder
			opt := publish.Options{Label: fmt.Sprint(batch), Expect: []string{"lamp"}, Batch: batch, Stderr: &warnings}
			check.NoError(t, f.run(f.publisherConfig(), f.publisher(opt, io.Discard, nil)))
			check.Equal(t, warnings.String(), strings.Count(warnings.String(), "leaving out ann, door:"), 1)
		}
	})
}

func TestMovingTheFileAwayAndBackChangesNothing(t *testing.T) {
	hosttest.NewHome(t)
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		var installs atomic.Int64
		f.recorder("gw1")
		f.riggedDevice("lamp", deviceOptions{installed: func(string, bool) { installs.Add(1) }})
		source := filepath.Join(t.TempDir(), "fw")
		replaceFile(t, source, "1")
		f.standingOffer("owner", source, publish.Options{Expect: []string{"lamp"}, Batch: 1})
		for range 3 { // enough for an install loop
			time.Sleep(10 * time.Second)
			check.NoError(t, os.Remove(source))
			time.Sleep(10 * time.Second)
			wantLines(t, f.summary(false), "it lacks fw")
			replaceFile(t, source, "1")
		}
		time.Sleep(10 * time.Second)
		wantLines(t, f.summary(true), `"status":"ok","online":true,"behind":false`)
		check.Equal(t, "installs", installs.Load(), 1)
	})
}
