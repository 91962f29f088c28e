package cluster

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/netlab"
)

// chaosScenarios combine all faults.
func chaosScenarios() []Scenario {
	chaosOf := func(length time.Duration) func(context.Context, *testbed) error {
		return connected(func(ctx context.Context, s *testbed, _ time.Duration) error { return chaos(ctx, s, length) })
	}
	return []Scenario{
		{
			Name: "chaos", Takes: 70 * time.Second, play: chaosOf(time.Minute),
			About: "for a minute, random hosts are disconnected, suspended, stopped or killed, and recover; no rule is violated, and all nodes reconnect within 3 s afterwards",
		},
		{
			Name: "chaos-short", Quick: true, Takes: 25 * time.Second, play: chaosOf(20 * time.Second),
			About: "the same for 20 s",
		},
	}
}

// chaos repeatedly injects a fault at a random host, and finally clears all faults.
func chaos(ctx context.Context, s *testbed, length time.Duration) error {
	rng := rand.New(rand.NewPCG(s.cfg.Seed, 1))
	over := time.Now().Add(length)
	asleep := map[*host]bool{}
	for time.Now().Before(over) {
		h := s.all[rng.IntN(len(s.all))]
		if err := s.randomFault(ctx, h, rng.IntN(7), asleep); err != nil {
			return err
		}
		if err := clock.Sleep(ctx, time.Duration(200+rng.IntN(1800))*time.Millisecond); err != nil {
			return err
		}
	}
	if err := signalAll(slices.Collect(maps.Keys(asleep)), (*actor.Process).Wake); err != nil {
		return err
	}
	return s.recover(ctx)
}

// randomFault causes one of seven faults. A sleeping host is woken up instead.
func (s *testbed) randomFault(ctx context.Context, h *host, what int, asleep map[*host]bool) error {
	if asleep[h] {
		delete(asleep, h)
		s.fault("%s resumes", h.spec.Name)
		return h.proc.Wake()
	}
	switch what {
	case 0, 1:
		d := []netlab.Direction{netlab.In, netlab.Out}[what]
		s.fault("%s is disconnected, %s", h.spec.Name, d)
		return h.Cut(ctx, eth, d)
	case 2, 3:
		s.fault("%s is reconnected", h.spec.Name)
		return h.Mend(ctx, eth)
	case 4:
		asleep[h] = true
		s.fault("%s is suspended", h.spec.Name)
		return h.proc.Suspend()
	case 5:
		s.fault("%s is killed and restarts", h.spec.Name)
		if err := killed(ctx, s, h); err != nil {
			return err
		}
		return s.relaunch(ctx, h, false)
	default:
		s.fault("%s stops and restarts with a new ID", h.spec.Name)
		if err := stopped(ctx, s, h); err != nil {
			return err
		}
		return s.relaunch(ctx, h, true)
	}
}
