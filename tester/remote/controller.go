package remote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/tester/internal/ledger"
	"github.com/zyremesh/go-zyre/tester/internal/together"
	"github.com/zyremesh/go-zyre/tester/plan"
	"github.com/zyremesh/go-zyre/tester/report"
	"github.com/zyremesh/go-zyre/tester/tally"
	"github.com/zyremesh/go-zyre/tester/trace"
	"github.com/zyremesh/go-zyre/zyre"
)

// Config specifies the plan that a controller runs, and the agents to use.
type Config struct {
	Plan *plan.Plan
	// Team and Token must match those of the agents.
	Team, Token string
	// Node is the configuration of the controller's own node.
	Node zyre.Config
	// Wait is the timeout for discovering the agents. The default is 30 s.
	Wait time.Duration
	// Trace, if set, receives the history.
	Trace *trace.Writer
	// Violated, if set, receives a line for each violation when it is found. Progress
	// receives the steps of the run.
	Violated, Progress func(line string)
}

const (
	defaultWait = 30 * time.Second
	askTimeout  = 30 * time.Second
)

// ErrNoAgents is matched by the error of a Run that did not find enough agents.
var ErrNoAgents = errors.New("not enough agents")

// Run runs a plan. It always returns a report. A non-nil error explains why the report is
// incomplete.
func Run(ctx context.Context, cfg Config) (*report.Report, error) {
	c := &controller{
		cfg: cfg, plan: cfg.Plan, rng: rand.New(rand.NewPCG(cfg.Plan.Seed, 0)),
		ledger: ledger.New(ledger.Config{Trace: cfg.Trace, Violated: cfg.Violated}),
		found:  map[zyre.ID]*agentHandle{}, agentsChanged: make(chan struct{}, 1),
	}
	c.report = &report.Report{Plan: cfg.Plan.Name, Seed: cfg.Plan.Seed, Began: time.Now()}
	err := c.run(ctx)
	c.fill(err)
	return c.report, err
}

// controller is the state of Run.
type controller struct {
	cfg           Config
	plan          *plan.Plan
	rng           *rand.Rand
	ledger        *ledger.Ledger
	report        *report.Report
	node          *zyre.Node
	agents        []*agentHandle // the agents that take part, by name
	nodes         []*testNode
	participants  participants
	agentsChanged chan struct{} // holds a token when found has changed

	mu    sync.Mutex               // also guards testNode.faulted
	found map[zyre.ID]*agentHandle // guarded by mu; agents of the team
}

func (c *controller) run(ctx context.Context) error {
	node, err := zyre.Start(ctx, c.cfg.Node)
	if err != nil {
		return err
	}
	c.node = node
	listening, stop := context.WithCancel(context.WithoutCancel(ctx))
	var listener sync.WaitGroup
	listener.Go(func() { c.listen(listening) })
	err = c.play(ctx)
	for _, h := range c.agents {
		h.end("")
	}
	leaving, cancel := context.WithTimeout(context.WithoutCancel(ctx), leaveTimeout)
	defer cancel()
	_ = node.Close(leaving) // agents that miss the last messages end their nodes anyway
	stop()
	listener.Wait()
	return err
}

// listen handles the events of the controller's node until ctx ends.
func (c *controller) listen(ctx context.Context) {
	team := groupPrefix + c.cfg.Team
	candidates := map[zyre.ID]*agentHandle{} // agents that have not joined the team's group yet
	for ev, err := range c.node.Events(ctx) {
		if err != nil {
			return
		}
		switch ev.Kind {
		case zyre.Enter:
			if IsName(ev.Headers[agentHeader]) {
				candidates[ev.Peer] = newAgentHandle(c.node, c.ledger, &c.participants, c.cfg.Token, &ev)
			}
		case zyre.Join:
			if h := candidates[ev.Peer]; h != nil && ev.Group == team {
				c.add(h)
			}
		case zyre.Exit:
			delete(candidates, ev.Peer)
			c.exited(&ev)
		case zyre.Whisper:
			c.mu.Lock()
			h := c.found[ev.Peer]
			c.mu.Unlock()
			if h == nil {
				continue
			}
			if err := h.receive(ev.Frames); err != nil {
				h.end(err.Error())
			}
		}
	}
}

func (c *controller) add(h *agentHandle) {
	c.mu.Lock()
	c.found[h.id] = h
	c.mu.Unlock()
	clock.Wake(c.agentsChanged)
}

func (c *controller) exited(ev *zyre.Event) {
	c.mu.Lock()
	h := c.found[ev.Peer]
	delete(c.found, ev.Peer)
	c.mu.Unlock()
	if h != nil {
		h.end("EXIT, reason " + ev.Reason)
		clock.Wake(c.agentsChanged)
	}
}

func (c *controller) progress(format string, args ...any) {
	if c.cfg.Progress != nil {
		c.cfg.Progress(fmt.Sprintf(format, args...))
	}
}

// play runs the plan on the agents.
func (c *controller) play(ctx context.Context) error {
	if err := c.claimAgents(ctx); err != nil {
		return err
	}
	err := c.checkAgents()
	if err == nil {
		err = c.startNodes(ctx)
	}
	if err == nil {
		c.progress("%d nodes on %d agents for %v", len(c.nodes), len(c.agents), c.plan.Duration)
		err = c.runTimeline(ctx)
	}
	if err == nil {
		err = c.quiesce(ctx)
	}
	if others := c.participants.others(); others != "" {
		c.progress("excluded from the results, because they are not in the plan: %s", others)
	}
	return errors.Join(err, c.release(context.WithoutCancel(ctx)))
}

// checkAgents rejects a plan with a part that applies to no node, because its report would falsely indicate success.
func (c *controller) checkAgents() error {
	names := make([]string, len(c.agents))
	for i, h := range c.agents {
		names[i] = h.name
	}
	if nothing := c.plan.Nothing(names); nothing != "" {
		return fmt.Errorf("%w: %s", plan.ErrPlan, nothing)
	}
	return nil
}

// claimAgents waits for enough agents, claims all that are connected by then, and measures their clocks.
func (c *controller) claimAgents(ctx context.Context) error {
	wait := cmp.Or(c.cfg.Wait, defaultWait)
	late := time.After(wait)
	for {
		team := c.team()
		if len(team) >= c.plan.Agents {
			return c.claim(ctx, team)
		}
		select {
		case <-c.agentsChanged:
		case <-late:
			err := fmt.Errorf("%w: found %d of %d agents of team %s within %v", ErrNoAgents, len(team), c.plan.Agents, c.cfg.Team, wait)
			if isWeak(c.cfg.Token) {
				err = fmt.Errorf("%w; without a token of at least %d bytes, agents accept connections only on loopback", err, MinToken)
			}
			return err
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// team returns the agents that are connected, by name.
func (c *controller) team() []*agentHandle {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.SortedFunc(maps.Values(c.found), func(a, b *agentHandle) int {
		return cmp.Or(strings.Compare(a.name, b.name), a.id.Compare(b.id))
	})
}

func (c *controller) claim(ctx context.Context, team []*agentHandle) error {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	names := map[string]bool{}
	for _, h := range team {
		if names[h.name] {
			return fmt.Errorf("two agents are named %s: give them distinct names", h.name)
		}
		names[h.name] = true
		if err := h.call(ctx, envelope{Kind: kindClaim}, nil, nil); err != nil {
			return fmt.Errorf("%w (do the tokens differ?)", err)
		}
		c.agents = append(c.agents, h)
		if err := h.measureClock(ctx); err != nil {
			return err
		}
		c.progress("agent %s has joined, its clock is off by %v", h.name, tally.Round(h.skew))
	}
	return nil
}

// release releases all remaining agents.
func (c *controller) release(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, askTimeout+endTimeout)
	defer cancel()
	return each(c.agents, func(h *agentHandle) error {
		return h.call(ctx, envelope{Kind: kindRelease}, nil, nil)
	})
}

// each calls do concurrently for some agents or nodes. A lost agent is not an error: the report mentions it.
func each[T any](items []T, do func(T) error) error {
	return together.Each(items, func(item T) error {
		if err := do(item); !errors.Is(err, errLost) {
			return err
		}
		return nil
	})
}

// quiesce makes all applications quiet once all nodes have connected, and marks the time at which all guarantees must hold.
func (c *controller) quiesce(ctx context.Context) error {
	began := time.Now()
	for {
		nodes := len(c.present())
		m := c.ledger.Moment()
		if m.Nodes == nodes && m.Pairs == nodes*(nodes-1) {
			break
		}
		if time.Since(began) > c.plan.Settle {
			return fmt.Errorf("%v after the last fault, only %d of %d pairs are connected", c.plan.Settle, m.Pairs, nodes*(nodes-1))
		}
		if err := clock.Sleep(ctx, 50*time.Millisecond); err != nil {
			return err
		}
	}
	c.progress("all nodes reconnected after %v", time.Since(began).Round(10*time.Millisecond))
	err := each(c.present(), func(p *testNode) error {
		return p.ask(ctx, actor.Ask{Do: actor.Hush, Name: p.spec.Name})
	})
	if err != nil {
		return err
	}
	if err := c.ledger.AwaitQuiet(ctx, askTimeout); err != nil {
		return err
	}
	c.ledger.Mark(history.Quiet, "")
	// The nodes are stopped next. Within the error of an agent's clock, that could seem to precede the mark.
	var clockError time.Duration
	for _, h := range c.agents {
		h.mu.Lock()
		clockError = max(clockError, h.skewError)
		h.mu.Unlock()
	}
	return clock.Sleep(ctx, clockError)
}

// fill completes the report.
func (c *controller) fill(err error) {
	r := c.report
	result := c.ledger.Finish()
	r.Took = time.Since(r.Began)
	r.Figures = result.Figures
	r.Seconds = result.Seconds
	r.Count = result.Count
	r.Violations = result.Violations
	if err != nil {
		r.Failed = strings.ReplaceAll(err.Error(), context.Canceled.Error(), "interrupted")
	}
	for _, h := range c.agents {
		a := report.Agent{Name: h.name, Skew: h.skew, Error: h.skewError}
		for _, p := range c.nodes {
			if p.agent == h {
				a.Nodes++
			}
		}
		if h.lost != "" {
			a.Lost = fmt.Sprintf("lost (%s) with %d nodes; their events after %v are unknown", h.lost, a.Nodes, h.lastRecordAt.Round(10*time.Millisecond))
		}
		r.Agents = append(r.Agents, a)
	}
	r.Judge(c.plan.Expect)
}
