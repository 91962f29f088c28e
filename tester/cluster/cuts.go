package cluster

import (
	"context"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/netlab"
)

// expired is when a silent peer exits: the default of zyre.Config.
const expired = 30 * time.Second

// surelyExpired is when the last session has ended: a second after the limit in docs/reference/guarantees.md.
const surelyExpired = expired + 8*time.Second

// cutDurations are outage durations near the critical thresholds: the beacon interval, the evasive
// and expiry timeouts, and TCP's retransmissions after about 0.2, 0.4, 0.8 … 12.8, 25.6 s.
var cutDurations = []time.Duration{
	time.Second, 5 * time.Second, 8 * time.Second, 20 * time.Second, 29 * time.Second, 31 * time.Second, 2 * time.Minute,
}

// cutScenarios test networks that fail and recover.
func cutScenarios() []Scenario {
	var all []Scenario
	for _, d := range []netlab.Direction{netlab.In, netlab.Out, netlab.Both} {
		for _, length := range cutDurations {
			what := map[netlab.Direction]string{
				netlab.In: "incoming", netlab.Out: "outgoing", netlab.Both: "incoming and outgoing",
			}[d]
			all = append(all, Scenario{
				Name:  fmt.Sprintf("cut-%s-%gs", d, length.Seconds()),
				Quick: length == 5*time.Second,
				Takes: length + 5*time.Second,
				About: fmt.Sprintf("one host's %s packets are dropped for %v; the mesh recovers within 3 s", what, length),
				play:  connected(func(ctx context.Context, s *testbed, from time.Duration) error { return cut(ctx, s, from, d, length) }),
			})
		}
	}
	for _, length := range []time.Duration{8 * time.Second, 20 * time.Second} {
		all = append(all, Scenario{
			Name:  fmt.Sprintf("cut-ipv4-%gs", length.Seconds()),
			Takes: length + 5*time.Second,
			About: fmt.Sprintf("like cut-both-%gs, but without IPv6, so there is no second address to try", length.Seconds()),
			play: connected(func(ctx context.Context, s *testbed, from time.Duration) error {
				return cut(ctx, s, from, netlab.Both, length)
			}, withoutIPv6),
		})
	}
	all = append(all, linkScenarios()...)
	return append(all, Scenario{
		Name: "partition", Takes: 45 * time.Second, play: connected(partition),
		About: "the network is partitioned for 38 s; each node reports EXIT for exactly the nodes on the other side; all reconnect within 3 s afterwards",
	})
}

func cut(ctx context.Context, s *testbed, from time.Duration, d netlab.Direction, length time.Duration) error {
	victim := s.all[0]
	if err := victim.Cut(ctx, eth, d); err != nil {
		return err
	}
	if err := clock.Sleep(ctx, length); err != nil {
		return err
	}
	if err := victim.Mend(ctx, eth); err != nil {
		return err
	}
	if err := s.recovered(ctx); err != nil {
		return err
	}
	s.noteExits(from)
	for _, e := range s.exits(from) {
		// An outage must not affect the other hosts. If it is shorter than the expiry timeout, no
		// peer may exit.
		if e.by != victim.place.ID && e.peer != victim.place.ID {
			return fmt.Errorf("%s, although neither was disconnected", s.describe(e))
		}
		if length < expired {
			return fmt.Errorf("%s, although the outage lasted only %v", s.describe(e), length)
		}
	}
	return nil
}

func partition(ctx context.Context, s *testbed, from time.Duration) error {
	few, many := s.all[:len(s.all)/2], s.all[len(s.all)/2:]
	if err := s.split(ctx); err != nil {
		return err
	}
	if err := clock.Sleep(ctx, surelyExpired); err != nil {
		return err
	}
	side := map[string]bool{}
	for _, h := range few {
		side[h.place.ID] = true
	}
	across := 0
	for _, e := range s.exits(from) {
		if side[e.by] == side[e.peer] {
			return fmt.Errorf("%s, although both are on the same side of the partition", s.describe(e))
		}
		across++
	}
	if want := 2 * len(few) * len(many); across != want {
		return fmt.Errorf("%d EXIT events across the partition within %v: expected %d", across, surelyExpired, want)
	}
	return s.recover(ctx)
}

// split partitions the network between the two halves of the hosts.
func (s *testbed) split(ctx context.Context) error {
	var all []*netlab.Host
	for _, h := range s.all {
		all = append(all, h.Host)
	}
	return s.lab.Split(ctx, eth, all[:len(all)/2], all[len(all)/2:])
}

// chattyApp makes the applications talk during faults, so that there are messages to
// lose.
var chattyApp = actor.Talk{Greet: true, Answer: true, Churn: 3, Every: 100 * time.Millisecond}
