package zyre_test

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A host that sleeps is unreachable, and then finds that its wall clock has jumped.
func TestASessionThatEndsDuringASleepHasExpired(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		addLoopNode(lan, zyre.Config{Name: "server", Evasive: time.Second, Expired: 3 * time.Second}, nil)
		laptop, host := addLoopNode(lan, zyre.Config{Name: "laptop"}, nil)
		time.Sleep(2 * time.Second)
		lan.Partition(host)
		host.SetClock(time.Now().Add(time.Hour))
		time.Sleep(10 * time.Second)
		lan.Heal()
		for ev := range laptop.Events(t.Context()) {
			if ev.Kind == zyre.Exit {
				check.Equal(t, "the reason", ev.Reason, zyre.ReasonExpired)
				break
			}
		}
		check.Equal(t, "the time since OversleptAt", time.Since(hooks.Of(laptop).OversleptAt()), 0)
	})
}
