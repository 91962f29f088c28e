package cluster

import (
	"context"
	"errors"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/tester/actor"
)

// discoveryScenarios test nodes that stall while they first connect.
func discoveryScenarios() []Scenario {
	return []Scenario{{
		Name: "frozen-meeting", Takes: 20 * time.Second, play: frozenDiscovery,
		About: "two halves of the nodes take turns running for 2.5 s during discovery, as on an overloaded host; all connect, and none reports EXIT",
	}}
}

func frozenDiscovery(ctx context.Context, s *testbed) error {
	const turns, turnLength = 6, 2500 * time.Millisecond
	hosts, err := s.hosts(ctx, s.n)
	if err != nil {
		return err
	}
	suspend, wake := (*actor.Process).Suspend, (*actor.Process).Wake
	frozen, running := hosts[:s.n/2], hosts[s.n/2:]
	err = errors.Join(s.launchAll(ctx, frozen...), signalAll(frozen, suspend))
	err = errors.Join(err, s.launchAll(ctx, running...), clock.Sleep(ctx, interval/2))
	for i := 0; i < turns && err == nil; i++ {
		frozen, running = running, frozen
		err = errors.Join(signalAll(frozen, suspend), signalAll(running, wake), clock.Sleep(ctx, turnLength))
	}
	if err := errors.Join(err, signalAll(frozen, wake)); err != nil {
		return err
	}
	took, err := s.reachAll(ctx, connectTimeout, hosts...)
	s.took("all reached after", took)
	return errors.Join(err, clock.Sleep(ctx, recoveryTimeout), s.noExit(0))
}

// signalAll suspends or wakes the processes of hosts.
func signalAll(hosts []*host, signal func(*actor.Process) error) (err error) {
	for _, h := range hosts {
		err = errors.Join(err, signal(h.proc))
	}
	return err
}
