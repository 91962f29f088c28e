// Package swarm is part of tester: it runs the stress test from the ZeroMQ Guide ("Testing and
// Simulation") over real sockets on loopback. Every 0.5 to 1 s, one of many nodes starts, stops or
// is killed, while all nodes exchange messages and change groups. Their records are checked as they
// arrive.
package swarm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/tester/internal/ledger"
	"github.com/zyremesh/go-zyre/tester/internal/poll"
	"github.com/zyremesh/go-zyre/tester/internal/together"
	"github.com/zyremesh/go-zyre/tester/tally"
	"github.com/zyremesh/go-zyre/tester/trace"
)

// The parameters from the Guide.
const (
	minToggle = 500 * time.Millisecond // shortest time between two changes
	maxToggle = time.Second
	groups    = 10
)

const (
	defaultSettle    = 3 * time.Second
	askTimeout       = 30 * time.Second
	progressInterval = 10 * time.Second
)

// Config describes a swarm.
type Config struct {
	Nodes    int           // 2 or more
	Duration time.Duration // how long nodes are started and stopped
	Seed     uint64        // determines what happens to each node, and what nodes send
	Port     int           // a beacon port that no other node uses
	// Process starts a program that calls actor.Serve. Only a node in its own process can be
	// killed. If nil, all nodes run in this process and stop gracefully.
	Process func(sink actor.Sink) (*actor.Process, error)
	// Files is the number of files that a process may open; if zero, it is unlimited.
	Files int
	// Settle is the time allowed for all nodes to connect at the end. The default is 3 s, or three
	// beacon intervals.
	Settle time.Duration
	// Trace, if set, receives the history.
	Trace *trace.Writer
	// Violated, if set, receives a line for each violation when it is found.
	Violated func(line string)
	// Progress, if set, is called every ten seconds.
	Progress func(at time.Duration, m tally.Moment)
}

// Outcome is the result of a swarm.
type Outcome struct {
	ledger.Result
	Processes int           // number of processes with nodes, including this one
	Met       time.Duration // time until all nodes were connected at the end
}

// Run runs a swarm. It returns an error if the swarm could not run, ctx ended, or the nodes did not
// connect at the end. The Outcome contains the violations even if there is an error.
func Run(ctx context.Context, cfg Config) (Outcome, error) {
	if cfg.Nodes < 2 || cfg.Duration <= 0 {
		return Outcome{}, fmt.Errorf("swarm: %d nodes for %v: expected at least 2 nodes and a positive duration", cfg.Nodes, cfg.Duration)
	}
	cfg.Settle = cmp.Or(cfg.Settle, defaultSettle)
	s := &swarm{
		cfg: cfg, rng: rand.New(rand.NewPCG(cfg.Seed, 0)),
		ledger: ledger.New(ledger.Config{Trace: cfg.Trace, Violated: cfg.Violated}),
	}
	err := s.startHosts()
	if err == nil {
		err = s.run(ctx)
	}
	out := Outcome{Processes: s.processes(), Met: s.met}
	err = errors.Join(err, together.Each(s.nodeHosts(), (*nodeHost).end))
	out.Result = s.ledger.Finish()
	return out, err
}

// swarm is the state of a run. One goroutine calls its methods.
type swarm struct {
	cfg    Config
	rng    *rand.Rand
	ledger *ledger.Ledger
	slots  []*slot
	shared []*nodeHost // homes of many nodes
	met    time.Duration
}

// run runs the swarm.
func (s *swarm) run(ctx context.Context) error {
	for _, sl := range s.slots {
		if err := s.start(ctx, sl); err != nil {
			return err
		}
	}
	next := time.After(s.toggleInterval())
	over := time.After(s.cfg.Duration)
	progress := time.Tick(progressInterval)
	for {
		select {
		case <-next:
			if err := s.toggle(ctx); err != nil {
				return err
			}
			next = time.After(s.toggleInterval())
		case <-progress:
			if s.cfg.Progress != nil {
				s.cfg.Progress(s.ledger.Now(), s.ledger.Moment())
			}
		case <-over:
			return s.quiesce(ctx)
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (s *swarm) toggleInterval() time.Duration {
	return minToggle + time.Duration(s.rng.Int64N(int64(maxToggle-minToggle)))
}

// quiesce starts all nodes, waits until they have connected, makes their applications quiet, and marks the time
// at which all guarantees must hold.
func (s *swarm) quiesce(ctx context.Context) error {
	for _, sl := range s.slots {
		if !sl.up {
			if err := s.start(ctx, sl); err != nil {
				return err
			}
		}
	}
	began := time.Now()
	want := len(s.slots) * (len(s.slots) - 1)
	var pairs int
	err := poll.Within(ctx, s.cfg.Settle, 20*time.Millisecond, func() bool {
		pairs = s.ledger.Moment().Pairs
		return pairs == want
	})
	s.met = time.Since(began)
	if err != nil {
		return fmt.Errorf("after %v without a change, only %d of %d pairs are connected: %w", s.cfg.Settle, pairs, want, err)
	}
	for _, sl := range s.slots {
		if err := s.ask(ctx, sl, actor.Ask{Do: actor.Hush, Name: sl.name}); err != nil {
			return err
		}
	}
	if err := s.ledger.AwaitQuiet(ctx, askTimeout); err != nil {
		return err
	}
	s.ledger.Mark(history.Quiet, "")
	return nil
}
