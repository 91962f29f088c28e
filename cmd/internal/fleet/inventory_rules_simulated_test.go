//go:build long

package fleet

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/service"
)

const snapshotRequest = `{"inventory":true,"snapshot":true}`

// callAs calls a service of a host as a member.
func (f *fleet) callAs(name string, to *fleetHost, serviceName, request string) (answer string, err error) {
	err = f.run(f.Config(name), func(ctx context.Context, m *service.Mesh, _ string) error {
		body, err := m.Call(ctx, serviceName, []byte(request), service.To(to.mesh.Load().Node().ID()))
		answer = string(body)
		return err
	})
	return answer, err
}

func TestCallerSeesOnlyWhatItMayPublish(t *testing.T) {
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		gw := f.recorder("gw1")
		lamp := f.device("lamp")
		door := f.start(f.deviceConfig("door"), install("owner"))
		f.publish("fw", "1.0")
		f.publish("cfg", "a")
		lamp.Stop()
		door.Stop()
		f.wantFiles("owner", "door", "cfg=a:ok fw=1.0:ok")
		f.wantFiles("ann", "door", "") // because of --from
		if d := f.wantFiles("ann", "lamp", "cfg=a:ok"); d.Hidden != 1 {
			t.Errorf("%d files are hidden, want 1", d.Hidden)
		}
		if d := f.wantFiles("gw2", "lamp", ""); d.LastSeen.IsZero() {
			t.Error("a member that may publish nothing does not see when the device left")
		}
		if _, err := f.callAs("ann", gw, rollout.RecorderService, ""); !errors.Is(err, access.ErrDenied) {
			t.Errorf("the recorder's service bypasses the rules: %v", err)
		}
	})
}

func TestWithoutRulesARecorderSeesNoMoreThanOthers(t *testing.T) {
	simulateFleet(t, "", func(t *testing.T, f *fleet) {
		door := f.start(f.deviceConfig("door"), install("owner"))
		f.publish("fw", "1.0")
		if answer, err := f.callAs("ann", door, access.ResultsService, snapshotRequest); err != nil || strings.Contains(answer, `"fw"`) {
			t.Errorf("got %v and %s", err, answer)
		}
	})
}

func TestWildcardsDoNotMakeARecorder(t *testing.T) {
	const rules = "gw1 serve *, zyre-inventory\ngw2 serve zyre-*, zyre-inventory*\nann * *\ndoor call zyre-inventory\n* serve {name}\n"
	simulateFleet(t, rules, func(t *testing.T, f *fleet) {
		if err := roster.Add(f.Dir(meshtest.Owner), f.Dir("zyre-inventory"), "zyre-inventory"); err != nil {
			t.Fatal(err)
		}
		f.Distribute()
		lamp := f.device("lamp")
		for _, name := range []string{"gw2", "ann", "door", "zyre-inventory"} {
			if err := f.run(f.Config(name), record); !errors.Is(err, access.ErrDenied) {
				t.Errorf("%s starts a recorder: %v", name, err)
			}
			_, err := f.callAs(name, lamp, access.ResultsService, snapshotRequest)
			if failure, ok := errors.AsType[*service.Failure](err); !ok || failure.Code != 403 {
				t.Errorf("%s asks a device: %v", name, err)
			}
		}
		if _, err := f.callAs("gw1", lamp, access.ResultsService, snapshotRequest); err != nil {
			t.Errorf("with both a wildcard and the name: %v", err)
		}
	})
}

func TestForgedRecordIsIgnored(t *testing.T) {
	simulateFleet(t, fleetRules+"door serve *\n", func(t *testing.T, f *fleet) {
		key := f.Config("lamp").Security.Cert.PublicKey()
		forged := fmt.Sprintf(`{"key":%q,"seen":{"time":1000000000},"inboxes":[{"files":[{"name":"fw","label":"fake","state":"ok"}]}]}`, key)
		forge := func(ctx context.Context, m *service.Mesh, dir string) error {
			_, err := m.Serve(rollout.RecorderService, func(context.Context, *service.Request) ([]byte, error) { return []byte(forged), nil })
			return errors.Join(err, fakeReceiver(new(atomic.Int64), func(int64) string { return forged })(ctx, m, dir))
		}
		f.start(f.Config("door"), forge)
		f.start(f.Unchecked("ann"), forge)
		if d := f.wantFiles("owner", "lamp", ""); !d.LastSeen.IsZero() {
			t.Errorf("got %+v", d)
		}
		f.SetRules(fleetRules + "door serve zyre-inventory\n")
		f.wantFiles("owner", "lamp", "fw=fake:ok") // so only the rule was missing
	})
}

func TestAForbiddenRecorderCausesNoDoubt(t *testing.T) {
	simulateFleet(t, fleetRules+"door serve *\n", func(t *testing.T, f *fleet) {
		f.recorder("gw1")
		f.device("lamp").Stop()
		f.start(f.Config("door"), slowRecorder(time.Hour))
		if d := f.show(f.Config("owner"), "lamp"); !d.Recorded || d.Unknown != "" {
			t.Errorf("got %+v, want a record without doubt", d)
		}
	})
}

func TestDeviceIsRecordedByItsKey(t *testing.T) {
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		f.recorder("gw1")
		impostor := f.deviceConfig("door")
		impostor.Security = f.Unchecked("door").Security
		impostor.Name = "lamp"
		h := f.start(impostor, fakeReceiver(new(atomic.Int64), func(int64) string { return `{"files":[{"name":"fw","state":"ok"}]}` }))
		h.Stop()
		f.wantFiles("owner", "lamp", "")
		f.wantFiles("owner", "door", "fw=:ok")
	})
}

func TestRecorderLosesItsRule(t *testing.T) {
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		lamp := f.device("lamp")
		first, err := f.callAs("gw2", lamp, access.ResultsService, snapshotRequest)
		if err != nil {
			t.Fatal(err)
		}
		ended := make(chan error, 2)
		f.start(f.Config("gw1"), func(ctx context.Context, m *service.Mesh, dir string) error {
			ended <- record(ctx, m, dir)
			return nil
		})
		f.start(f.Config("gw2"), func(ctx context.Context, m *service.Mesh, _ string) error {
			request := fmt.Sprintf(`{"inventory":true,"snapshot":true,"known":%q}`, engine.Tag(first))
			_, err := m.Call(ctx, access.ResultsService, []byte(request), service.To(lamp.mesh.Load().Node().ID()))
			ended <- err
			return nil
		})
		f.SetRules("gateway serve *\nowner publish *\n")
		time.Sleep(5 * time.Second)
		f.publish("fw", "1.0")
		for range 2 {
			if err := <-ended; err == nil || !strings.Contains(err.Error(), "a wildcard does not count") {
				t.Errorf("got %v", err)
			}
		}
	})
}

func TestRecorderRuleChangesOnADeviceThatCannotSaveItsRoster(t *testing.T) {
	simulateFleet(t, "gw1 serve zyre-inventory\n", func(t *testing.T, f *fleet) {
		lock := filepath.Join(f.Dir("lamp"), "roster.lock")
		if err := errors.Join(os.RemoveAll(lock), os.Mkdir(lock, 0o700)); err != nil {
			t.Fatal(err)
		}
		lamp := f.device("lamp")
		if err := roster.SetRules(f.Dir(meshtest.Owner), "gw1 serve *\ngw2 serve zyre-inventory\n"); err != nil {
			t.Fatal(err)
		}
		f.start(f.Config(meshtest.Owner), func(ctx context.Context, _ *service.Mesh, _ string) error {
			<-ctx.Done()
			return nil
		})
		if _, err := f.callAs("gw1", lamp, access.ResultsService, snapshotRequest); err == nil || !strings.Contains(err.Error(), "a wildcard does not count") {
			t.Errorf("the former recorder got %v, want a refusal", err)
		}
		if _, err := f.callAs("gw2", lamp, access.ResultsService, snapshotRequest); err != nil {
			t.Errorf("the new recorder got %v", err)
		}
		if stored := check.Must(roster.Read(f.Dir("lamp"))); strings.Contains(stored.Rules, "gw2") {
			t.Error("the device has saved the roster, so the test shows nothing")
		}
	})
}
