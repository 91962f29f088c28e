//go:build long && linux

package fleet

import (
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
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/service"
)

func (h *rigged) running() string {
	text, _ := os.ReadFile(h.path("version")) // there is none before the first install
	return string(text)
}

func (f *fleet) setRoles(name string, roles ...string) {
	check.NoError(f.t, roster.SetRoles(f.Dir(meshtest.Owner), name, roles...))
	f.Distribute()
}

func TestADeviceFollowsItsRole(t *testing.T) {
	for name, selecting := range map[string]func(role string) publish.Options{
		"role":    func(role string) publish.Options { return publish.Options{Role: role} },
		"batches": func(role string) publish.Options { return publish.Options{Role: role, Batch: 5} },
		"expect":  func(role string) publish.Options { return publish.Options{Expect: []string{role}} },
	} {
		t.Run(name, func(t *testing.T) {
			hosttest.NewHome(t)
			simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
				f.setRoles("door", "stable")
				f.setRoles("lamp", "beta")
				gw := f.riggedRecorder("gw1")
				var installs atomic.Int64
				lamp := f.riggedDevice("lamp", deviceOptions{installed: func(string, bool) { installs.Add(1) }})
				for _, role := range []string{"stable", "beta"} {
					opt := selecting(role)
					opt.Label = role
					f.standingOffer("owner", "", opt)
				}
				time.Sleep(time.Minute)
				expect := func(version, behind string, roles ...string) {
					t.Helper()
					f.setRoles("lamp", roles...)
					time.Sleep(30 * time.Second)
					check.Equal(t, fmt.Sprint("version for ", roles), lamp.running(), version)
					check.Equal(t, fmt.Sprint("behind for ", roles), gw.metric("device_behind", "lamp"), behind)
				}
				for range 3 { // more often than an install loop may repeat
					expect("stable", "0", "stable")
					expect("beta", "0", "beta")
				}
				expect("stable", "0", "stable")
				expect("beta", "0", "stable", "beta")
				check.Equal(t, "installs with both roles", installs.Load(), 9)
				lamp.halt(lamp.Stop)
				lamp.Start()
				expect("beta", "0", "Beta", "stable")
				check.Equal(t, "installs after a reboot", installs.Load(), 9)
				lamp.halt(lamp.Stop)
				expect("beta", "1", "stable")
				lamp.Start()
				expect("stable", "0", "stable")
				hotfix := f.publisher(publish.Options{Label: "hotfix", Expect: []string{"lamp"}}, io.Discard, nil)
				check.NoError(t, f.run(f.publisherConfig(), hotfix))
				expect("hotfix", "0", "beta")
			})
		})
	}
}

func TestARollbackUnderItsOwnNameNeedsAReinstall(t *testing.T) {
	hosttest.NewHome(t)
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		lamp := f.riggedDevice("lamp", deviceOptions{})
		door := f.riggedDevice("door", deviceOptions{})
		check.NoError(t, os.WriteFile(lamp.path("version"), []byte("factory"), 0o666))
		rollOut := func(label string, opt publish.Options) error {
			opt.Label = label
			opt.As = "fw-" + label
			return f.run(f.publisherConfig(), f.publisher(opt, io.Discard, nil))
		}
		var warnings strings.Builder
		onlyLamp := publish.Options{Expect: []string{"lamp"}, Stderr: &warnings}
		check.NoError(t, rollOut("1", onlyLamp))
		check.NoError(t, rollOut("2", onlyLamp))
		check.Equal(t, "the version of a device that is not selected", door.running(), "")
		wantLines(t, warnings.String(), "leaving out door:")
		wantLines(t, fmt.Sprint(rollOut("1", onlyLamp)), "now runs 2", "--reinstall")

		// A standing offer goes on to the next device, although none may fail.
		source := filepath.Join(t.TempDir(), "fw-1")
		replaceFile(t, source, "1")
		offer := f.standingOffer("owner", source, publish.Options{Label: "1", Expect: []string{"lamp", "door"}, Batch: 1})
		time.Sleep(30 * time.Second)
		check.Equal(t, "versions", lamp.running()+door.running(), "21")
		offer.Stop()

		onlyLamp.Reinstall = true
		check.NoError(t, rollOut("1", onlyLamp))
		check.Equal(t, "the version after a reinstall", lamp.running(), "1")
		onlyLamp.Reinstall = false
		check.NoError(t, rollOut("1", onlyLamp))
	})
}

func TestADeviceThatRestartsDuringARunCountsOnce(t *testing.T) {
	hosttest.NewHome(t)
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		lamp := f.riggedDevice("lamp", deviceOptions{})
		var out strings.Builder
		done := make(chan error, 1)
		publisher := f.publisher(publish.Options{Label: "1", Expect: []string{"lamp"}, Wait: time.Minute}, &out, nil)
		interruption := time.After(installTime * 3 / 4)
		f.start(f.publisherConfig(), func(ctx context.Context, m *service.Mesh, dir string) error {
			done <- publisher(ctx, m, dir)
			return nil
		})
		<-interruption
		lamp.halt(lamp.Stop)
		lamp.Start()
		check.NoError(t, <-done)
		wantLines(t, out.String(), `"sent":1,"had":0`)
	})
}
