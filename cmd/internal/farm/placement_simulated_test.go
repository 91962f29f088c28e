//go:build long

package farm

import (
	"context"
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyretest"
)

// slowSetup returns a command whose setup takes d.
func slowSetup(d time.Duration) func(context.Context, *Task) error {
	return func(ctx context.Context, t *Task) error {
		if t.Options.Setup != "" {
			return clock.Sleep(ctx, d)
		}
		return perform(ctx, t)
	}
}

func TestAFewJobsAreSpreadOverAllWorkers(t *testing.T) {
	long.ParallelIfQuick(t)
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addCustom(t, lan, "first", 8, slowSetup(0))
		r := start(t.Context(), caller, Config{Tree: snapshot(t, "x"), Setup: "x"}, 6, "sleep 1m")
		time.Sleep(400 * time.Millisecond)
		addCustom(t, lan, "late", 8, slowSetup(0))
		addCustom(t, lan, "slow", 8, slowSetup(3*time.Second))
		r.want(t, "", map[string]int{slept: 6})
		wantText(t, fmt.Sprint(r.byName), "map[first:2 late:2 slow:2]")
	})
}

func TestAHangingSetupDelaysNoJobForLong(t *testing.T) {
	long.ParallelIfQuick(t)
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addCustom(t, lan, "a", 8, slowSetup(0))
		addCustom(t, lan, "b", 8, slowSetup(time.Hour))
		r := start(t.Context(), caller, Config{Tree: snapshot(t, "x"), Setup: "x", Remind: true}, 2, "sleep 70s")
		r.want(t, "", map[string]int{slept: 2})
		r.wantWithin(t, 76*time.Second)
		const reminder = "still running: sleep 70s (on a 610000, 30s), sleep 70s (on a 610000, 25s), --setup on b 620000"
		if r.countNotices("still running") != 2 || r.countNotices(reminder) != 1 {
			t.Errorf("notices: %q", r.notices)
		}
	})
}

func TestTheSlowestJobsStartFirst(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addWorker(lan, "w", 1, false)
		cfg := Config{Estimate: func(input string) (time.Duration, bool) {
			took, err := time.ParseDuration(input)
			return took, err == nil
		}}
		input, lines := io.Pipe()
		r := new(run).start(t.Context(), caller, cfg, input)
		io.WriteString(lines, "1ms\n2ms\n3s\nnew\n9s\n")
		time.Sleep(time.Minute) // An open pipe must not hold back these jobs.
		io.WriteString(lines, "1h\n")
		lines.Close()
		r.want(t, "", map[string]int{"ok:": 6})
		wantText(t, fmt.Sprint(r.numbers), "[4 5 3 1 2 6]")
	})
}
