//go:build long

package rollout

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAFailedCommandDoesNotRunAgainIfItsResultIsZeroed(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := (&device{command: slowly(0, &execute.FailedError{Code: 3})}).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		gw.publish(t, "fw", "v1")
		gw.expectVerdicts(t, "FAILED lamp fw: the command ended with exit code 3")
		gw.Stop()
		lamp.Stop()

		// Only the first line survives, which is the marker of the baseline.
		marker, rest, _ := strings.Cut(lamp.journal(t), "\n")
		damaged := append([]byte(marker+"\n"), make([]byte, len(rest))...)
		check.NoError(t, os.WriteFile(filepath.Join(lamp.dir, JournalName), damaged, 0o600))
		lamp.Start()
		time.Sleep(10 * time.Second)
		lamp.reboot() // the journal is no longer damaged
		lamp.Stop()
		lamp.expectRuns(t, "v1")
		if warnings := strings.Count(lamp.logged.String(), "skipped the damaged part"); warnings != 1 {
			t.Errorf("%d warnings in %s", warnings, &lamp.logged)
		}
	})
}

// The publisher may have been removed from the roster while the device was off.
func TestAnInterruptedCommandWaitsForTheCurrentRoster(t *testing.T) {
	roster := meshtest.NewRoster(t, "gw publish *", "gw", "lamp")
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := &device{cfg: roster.Config("lamp")}
		var wasSettled []bool
		lamp.command = func(context.Context, *execute.Command) error {
			select {
			case <-hooks.Guard(lamp.mesh.Node()).Settled():
				wasSettled = append(wasSettled, true)
			default:
				wasSettled = append(wasSettled, false)
			}
			return execute.ErrStopped
		}
		lamp.start(lan)
		gw := startPublisher(lan, roster.Config("gw"), Plan{})
		gw.publish(t, "fw", "v1")
		gw.run(10 * time.Second)
		lamp.reboot()
		lamp.Stop()
		if !slices.Equal(wasSettled, []bool{true, true}) {
			t.Errorf("the roster was settled at the starts of the command: %v, want [true true]", wasSettled)
		}
	})
}

// With --count, the receiver can be done before it has discovered the publisher again.
func TestAResumedCommandIsConfirmedBeforeTheReceiverExits(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := &device{}
		lamp.command = func(context.Context, *execute.Command) error { return execute.ErrStopped }
		lamp.start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{Wait: time.Minute})
		gw.publish(t, "fw", "v1")
		gw.run(10 * time.Second)
		lamp.Stop()

		link := zyretest.Link{Delay: 20 * time.Millisecond}
		lan.SetLink(lamp.Host, gw.Host, link)
		lan.SetLink(gw.Host, lamp.Host, link)
		lamp.command = succeed
		lamp.Start()
		stopped := make(chan struct{})
		time.AfterFunc(10*time.Millisecond, func() {
			defer close(stopped)
			lamp.Stop()
		})
		gw.expectVerdicts(t, "CONFIRMED lamp")
		<-stopped
		lamp.expectRuns(t, "v1 v1")
	})
}
