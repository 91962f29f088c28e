package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/tester/internal/ledger"
	"github.com/zyremesh/go-zyre/tester/internal/together"
	"github.com/zyremesh/go-zyre/tester/netlab"
	"github.com/zyremesh/go-zyre/tester/tally"
	"github.com/zyremesh/go-zyre/tester/trace"
)

// MinHosts and MaxHosts are the limits of Config.Hosts.
const (
	MinHosts = 3
	MaxHosts = 50
)

// Config configures how scenarios are run.
type Config struct {
	Hosts   int      // MinHosts to MaxHosts
	Seed    uint64   // seed of random choices
	Program []string // a program that calls actor.Serve, with its arguments
	Env     []string // its environment, without variables that select interfaces; if nil, inherited
	Stderr  io.Writer
	// Trace returns a writer for the history of a scenario. Trace and its result may be
	// nil.
	Trace func(scenario string) (*trace.Writer, error)
	// Violated, if set, receives a line for each violation when it is found.
	Violated func(scenario, line string)
}

// Outcome is the result of a scenario.
type Outcome struct {
	Scenario   string
	Failed     error // expectation that was not met
	Notes      []Note
	Took       time.Duration
	Violations []string // the first hundred
	Count      int      // number of violations
	Figures    tally.Figures
}

// OK reports whether the scenario succeeded.
func (o *Outcome) OK() bool { return o.Failed == nil && o.Count == 0 }

// Play runs one scenario on a new network, which it removes afterwards. It returns an error if the
// scenario could not be run: see netlab.ErrUnable.
func Play(ctx context.Context, sc Scenario, cfg Config) (out Outcome, err error) {
	if cfg.Hosts < MinHosts || cfg.Hosts > MaxHosts {
		return out, fmt.Errorf("cluster: %d hosts: expected %d to %d", cfg.Hosts, MinHosts, MaxHosts)
	}
	out = Outcome{Scenario: sc.Name}
	cfg.Env = withoutInterfaces(cfg.Env)
	began := time.Now()
	var file *trace.Writer
	if cfg.Trace != nil {
		if file, err = cfg.Trace(sc.Name); err != nil {
			return out, err
		}
	}
	lab, err := netlab.New(ctx)
	if err != nil {
		return out, err
	}
	s := newTestbed(&cfg, lab, sc.Name, file)
	s.lan, err = lab.Bridge(ctx)
	if err == nil {
		out.Failed = sc.play(ctx, s)
		if out.Failed == nil {
			out.Failed = s.quiesce(ctx)
		}
		err = ctx.Err() // then the interruption is the failure
	}
	err = errors.Join(err, s.leave(), lab.Close())
	r := s.ledger.Finish()
	out.Notes = s.notes
	out.Violations = r.Violations
	out.Count = r.Count
	out.Figures = r.Figures
	out.Took = time.Since(began)
	if file != nil {
		err = errors.Join(err, file.Close())
	}
	return out, err
}

func newTestbed(cfg *Config, lab *netlab.Lab, name string, file *trace.Writer) *testbed {
	s := &testbed{
		cfg: cfg, n: cfg.Hosts, lab: lab, talk: chattyApp, watch: new(observations),
		rng: rand.New(rand.NewPCG(cfg.Seed, 0)),
	}
	s.ledger = ledger.New(ledger.Config{Trace: file, Seen: s.watch.add, Violated: func(line string) {
		if cfg.Violated != nil {
			cfg.Violated(name, line)
		}
	}})
	return s
}

// quiesce makes all applications quiet, and marks the time at which all guarantees must hold.
func (s *testbed) quiesce(ctx context.Context) error {
	for _, h := range s.all {
		if h.running {
			if err := h.proc.Do(ctx, actor.Ask{Do: actor.Hush, Name: h.spec.Name}, nil); err != nil {
				return err
			}
		}
	}
	if err := s.ledger.AwaitQuiet(ctx, quiesceTimeout); err != nil {
		return err
	}
	if !s.separateMeshes {
		s.ledger.Mark(history.Quiet, "")
	}
	return nil
}

const quiesceTimeout = 30 * time.Second

// leave stops all processes gracefully and at the same time.
func (s *testbed) leave() error {
	return together.Each(s.all, func(h *host) error {
		if h.proc == nil {
			return nil
		}
		_ = h.proc.Wake() // a sleeping process cannot end
		return h.proc.End(endTimeout)
	})
}

// withoutInterfaces removes the variables that choose interfaces from an environment.
func withoutInterfaces(env []string) []string {
	if env == nil {
		env = os.Environ()
	}
	return slices.DeleteFunc(slices.Clone(env), func(v string) bool {
		return strings.HasPrefix(v, "ZYRE_INTERFACE=") || strings.HasPrefix(v, "ZSYS_INTERFACE=")
	})
}
