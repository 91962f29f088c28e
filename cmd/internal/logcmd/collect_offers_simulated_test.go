package logcmd

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A stamp has the time of its writer's clock, which may be wrong.
func TestAWatchedMapHasTheEntriesOfAWrongClock(t *testing.T) {
	for _, skew := range []time.Duration{-time.Hour, time.Hour} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			collector := meshtest.AddHost(lan, "collector").Mesh
			settings, err := shared.Open(t.Context(), meshtest.AddHost(lan, "owner").Mesh, "settings", shared.Options{})
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = settings.Close(context.Background()) }()
			now := time.Now()
			millis := now.Add(skew).UnixMilli()
			stamp := engine.Stamp{Time: uint64(millis) << 16, Writer: collector.Node().ID()}
			request := fmt.Appendf(nil, "ZKV1 SET k\nstamp: %v\ntime: %d\nttl: 60000\n\nv", stamp, millis)
			if _, err := collector.Call(t.Context(), "map/settings.write", request); err != nil {
				t.Fatal(err)
			}
			w := watchedMap{content: engine.NewMap(collector.Node().ID(), engine.Limits{})}
			got := w.look(t.Context(), collector, "settings")
			if got.Keys != 1 || time.UnixMilli(got.Changed).Sub(now).Abs() > time.Second {
				t.Errorf("with a clock that is off by %v at %d: %+v", skew, now.UnixMilli(), got)
			}
		})
	}
}
