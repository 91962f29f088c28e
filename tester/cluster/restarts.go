package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/tester/internal/poll"
)

// restartScenarios test nodes that restart quickly.
func restartScenarios() []Scenario {
	return []Scenario{
		{
			Name: "restart-storm", Takes: 25 * time.Second,
			About: "a node stops gracefully and restarts with the same ID, 100 times at intervals of 50 ms; every other node reports exactly 100 ENTER and 100 EXIT",
			play: connected(func(ctx context.Context, s *testbed, from time.Duration) error {
				return restartStorm(ctx, s, from, 100, false, stopped)
			}),
		},
		{
			Name: "restart-new", Quick: true, Takes: 8 * time.Second,
			About: "a node stops gracefully and restarts with a new ID on the same port, 20 times at intervals of 50 ms; every other node reports exactly 20 ENTER and 20 EXIT",
			play: connected(func(ctx context.Context, s *testbed, from time.Duration) error {
				return restartStorm(ctx, s, from, 20, true, stopped)
			}),
		},
		{
			Name: "kill-storm", Quick: true, Takes: 12 * time.Second,
			About: "a node's process is killed (kill -9) and restarts with the same ID and port, 20 times; every other node reports exactly 20 ENTER and 20 EXIT",
			play: connected(func(ctx context.Context, s *testbed, from time.Duration) error {
				return restartStorm(ctx, s, from, 20, false, killed)
			}),
		},
		{
			Name: "kill-new", Takes: 12 * time.Second,
			About: "a node's process is killed and restarts with a new ID on the same port, 20 times; every other node reports exactly 20 ENTER and 20 EXIT",
			play: connected(func(ctx context.Context, s *testbed, from time.Duration) error {
				return restartStorm(ctx, s, from, 20, true, killed)
			}),
		},
		{
			Name: "polite-stop", Quick: true, Takes: 3 * time.Second, play: connected(gracefulStop),
			About: "a node stops gracefully; all others report EXIT with reason goodbye within 100 ms",
		},
		{
			Name: "crash", Quick: true, Takes: 4 * time.Second, play: connected(crash),
			About: "a node's process is killed; all others report EXIT with reason refused within a second",
		},
	}
}

const (
	restartInterval = 50 * time.Millisecond
	stopTimeout     = 100 * time.Millisecond // until all nodes have detected a graceful stop
	crashTimeout    = time.Second            // until all nodes have detected a crash
)

var errLateExit = errors.New("the last EXIT arrived too late")

// endFunc ends a node.
type endFunc func(context.Context, *testbed, *host) error

func stopped(ctx context.Context, _ *testbed, h *host) error {
	h.running = false
	return actor.Dismiss(ctx, h.proc, h.spec.Name)
}

// killed kills the process of a node, and starts a new one.
func killed(ctx context.Context, s *testbed, h *host) error {
	h.running = false
	h.source.Killing()
	if err := h.proc.Kill(); err != nil {
		return err
	}
	return s.startProcess(ctx, h)
}

// restartStorm stops and restarts a node a number of times.
func restartStorm(ctx context.Context, s *testbed, from time.Duration, times int, as bool, end endFunc) error {
	restarting, others := s.all[0], s.all[1:]
	for range times {
		if err := end(ctx, s, restarting); err != nil {
			return err
		}
		if err := clock.Sleep(ctx, restartInterval); err != nil {
			return err
		}
		if err := s.relaunch(ctx, restarting, as); err != nil {
			return err
		}
		if err := clock.Sleep(ctx, restartInterval); err != nil {
			return err
		}
		// Keep each run alive until every other node has seen it.
		if _, err := s.reachAll(ctx, recoveryTimeout, s.all...); err != nil {
			return err
		}
	}
	enters, exits := 0, 0
	for _, e := range s.observationsOf(from, history.Enter, history.Exit) {
		switch {
		case restarting.ids[e.by]:
			continue
		case !restarting.ids[e.peer]:
			return fmt.Errorf("%s, although neither was restarted", s.describe(e))
		case e.kind == history.Enter:
			enters++
		default:
			exits++
		}
	}
	s.note("ENTER and EXIT events", fmt.Sprintf("%d and %d on %d other nodes", enters, exits, len(others)))
	if want := times * len(others); enters != want || exits != want {
		return fmt.Errorf("%d ENTER and %d EXIT events on %d other nodes: expected %d of each", enters, exits, len(others), want)
	}
	return nil
}

func gracefulStop(ctx context.Context, s *testbed, from time.Duration) error {
	return s.gone(ctx, stopped, from, "goodbye", stopTimeout)
}

func crash(ctx context.Context, s *testbed, from time.Duration) error {
	return s.gone(ctx, killed, from, "refused", crashTimeout)
}

// gone ends the first node, and checks that the others report its EXIT in time.
func (s *testbed) gone(ctx context.Context, end endFunc, from time.Duration, reason string, within time.Duration) error {
	h, others := s.all[0], s.all[1:]
	if err := end(ctx, s, h); err != nil {
		return err
	}
	var exits []observation
	err := poll.Within(ctx, 2*crashTimeout, 10*time.Millisecond, func() bool {
		exits = s.watch.since(from, func(e observation) bool { return e.kind == history.Exit && e.peer == h.place.ID })
		return len(exits) >= len(others)
	})
	if err != nil {
		return fmt.Errorf("only %d of %d hosts reported EXIT: %w", len(exits), len(others), err)
	}
	var longest time.Duration
	for _, e := range exits {
		longest = max(longest, e.at-from)
		if e.reason != reason {
			return fmt.Errorf("%s: expected reason %s", s.describe(e), reason)
		}
	}
	s.took("all had reported EXIT after", longest)
	if longest > within {
		return fmt.Errorf("%w: after %v, expected at most %v", errLateExit, longest, within)
	}
	return nil
}
