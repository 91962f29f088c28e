//go:build long

package rollout

import (
	"context"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func reinstalling(name string, command func(context.Context, *execute.Command) error) *device {
	return &device{cfg: zyre.Config{Name: name, Groups: []string{ReinstallGroup}}, command: command}
}

func TestReinstallRunsOnceOnTheExpectedDevices(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		keeper := reinstalling("keeper", succeed).start(lan)
		other := reinstalling("other", succeed).start(lan)
		unable := (&device{cfg: zyre.Config{Name: "unable"}, command: succeed}).start(lan)
		deleter := reinstalling("deleter", nil)
		deleter.command = func(context.Context, *execute.Command) error { return os.Remove(filepath.Join(deleter.dir, "fw")) }
		deleter.start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		gw.publish(t, "fw", "v1")
		gw.expectVerdicts(t, "CONFIRMED deleter", "CONFIRMED keeper", "CONFIRMED other", "CONFIRMED unable")
		gw.Stop()

		gw = startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"keeper", "deleter", "unable"}, Reinstall: true, Wait: time.Minute})
		gw.publish(t, "fw", "v1")
		gw.finish(t)
		keeper.reboot()
		deleter.reboot()
		gw.run(20 * time.Second)
		gw.expectVerdicts(t, "CONFIRMED deleter", "CONFIRMED keeper",
			"FAILED unable it cannot reinstall, and was left out: --reinstall needs zyre receive")
		expectReports(t, gw.news, "CONFIRMED deleter", "CONFIRMED keeper")
		keeper.expectRuns(t, "v1 v1")
		deleter.expectRuns(t, "v1 v1")
		other.expectRuns(t, "v1")
		unable.expectRuns(t, "v1")
	})
}

func TestTheInboxLearnsWhichFilesHaveFailed(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		good := reinstalling("good", succeed).start(lan)
		bad := reinstalling("bad", func(context.Context, *execute.Command) error { return &execute.FailedError{Code: 3} }).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		gw.publish(t, "fw", "v1")
		gw.finish(t)
		for _, d := range []*device{good, bad} {
			isInstalled, hasFailed := d.receiver.outcome(d.receiver.inbox.Receipts()[0].File)
			check.Equal(t, d.cfg.Name+" has installed it", isInstalled, d == good)
			check.Equal(t, d.cfg.Name+" may delete it to make room", hasFailed, d == bad)
		}
	})
}

func TestAFailedReinstallStopsTheBatches(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		var runs atomic.Int32
		succeedTwice := func(context.Context, *execute.Command) error {
			if runs.Add(1) > 2 {
				return &execute.FailedError{Code: 3}
			}
			return nil
		}
		reinstalling("a", succeedTwice).start(lan)
		second := reinstalling("b", succeedTwice).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		gw.publish(t, "fw", "v1")
		gw.expectVerdicts(t, "CONFIRMED a", "CONFIRMED b")
		gw.Stop()

		gw = startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"a", "b"}, Reinstall: true, Batch: 1, Wait: time.Minute})
		gw.publish(t, "fw", "v1")
		gw.expectVerdicts(t, "FAILED a fw: the command ended with exit code 3", "UNTOUCHED b the roll-out stopped before its turn")
		second.expectRuns(t, "v1")
	})
}
