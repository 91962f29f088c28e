package remote

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/tester/plan"
	"github.com/zyremesh/go-zyre/tester/report"
	"github.com/zyremesh/go-zyre/zre"
)

// testNode is a node under test.
type testNode struct {
	agent      *agentHandle
	spec       actor.Spec
	ownProcess bool // it has a process of its own

	faulted bool // guarded by the controller's mu; true while a fault affects it
}

func (p *testNode) ask(ctx context.Context, ask actor.Ask) error {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	return p.agent.ask(ctx, p.ownProcess, ask, nil)
}

// startNodes starts the nodes of the plan, one after the other on each agent.
func (c *controller) startNodes(ctx context.Context) error {
	for _, h := range c.agents {
		for i := range c.plan.Nodes {
			n := &c.plan.Nodes[i]
			if !n.RunsOn(h.name) {
				continue
			}
			for k := range n.Count {
				c.nodes = append(c.nodes, c.newNode(h, n, k+1))
			}
		}
	}
	if len(c.nodes) < 2 {
		return fmt.Errorf("the plan puts %d nodes on these agents, but at least 2 are required", len(c.nodes))
	}
	return each(c.agents, func(h *agentHandle) error {
		for _, p := range c.nodes {
			if p.agent == h {
				if err := c.start(ctx, p); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

func (c *controller) newNode(h *agentHandle, n *plan.Nodes, k int) *testNode {
	p := &testNode{agent: h, spec: actor.Spec{
		Name: plan.NodeName(n.Name, k, h.name), ID: c.newID().String(), Mesh: "plan", Groups: n.Groups, Contest: n.Contest,
		BeaconPort: c.plan.Mesh.Port, Interval: c.plan.Mesh.Interval, Evasive: c.plan.Mesh.Evasive, Expired: c.plan.Mesh.Expired,
		Seed: c.rng.Uint64(), Talk: n.Talk,
	}}
	for i := range c.plan.Faults {
		if f := &c.plan.Faults[i]; f.Do == plan.Kill || f.Do == plan.Suspend {
			p.ownProcess = p.ownProcess || len(f.Choose([]string{p.spec.Name}, c.rng)) > 0
		}
	}
	return p
}

func (c *controller) newID() zre.ID {
	id := actor.RandomID(c.rng)
	c.participants.add(id)
	return id
}

// start starts a node. The history waits for the first records, in case they come from a
// new process.
func (c *controller) start(ctx context.Context, p *testNode) error {
	defer c.ledger.Hold()()
	p.spec.Life++
	spec := p.spec
	return p.ask(ctx, actor.Ask{Do: actor.Start, Spec: &spec})
}

// present returns the nodes whose agents are connected.
func (c *controller) present() []*testNode {
	return slices.DeleteFunc(slices.Clone(c.nodes), func(p *testNode) bool { return !p.agent.isPresent() })
}

// timedAction is the start or the end of a fault, with its time. It may still be running when the next one
// starts, as a graceful stop can be.
type timedAction struct {
	at    time.Duration
	begin func()
}

// actions are the actions in progress.
type actions struct {
	sync.WaitGroup
	ctx  context.Context // ended by the first action that fails
	fail context.CancelCauseFunc
}

func (a *actions) begin(act func() error) {
	a.Go(func() {
		if err := act(); err != nil {
			a.fail(err)
		}
	})
}

// runTimeline causes the faults of the plan, each at its time. At the end of the
// duration, it undoes all that remain.
func (c *controller) runTimeline(ctx context.Context) error {
	began := time.Now()
	a := &actions{}
	a.ctx, a.fail = context.WithCancelCause(ctx)
	defer a.fail(nil)
	var todo []timedAction
	for _, m := range c.plan.Timeline() {
		todo = append(todo, timedAction{m.At, func() {
			if undo := c.injectFault(a, m); undo != nil {
				todo = append(todo, timedAction{c.plan.Until(m), undo})
			}
		}})
	}
	for len(todo) > 0 && a.ctx.Err() == nil {
		next := 0
		for i := range todo {
			if todo[i].at < todo[next].at {
				next = i
			}
		}
		now := todo[next]
		todo = slices.Delete(todo, next, next+1)
		if clock.Sleep(a.ctx, now.at-time.Since(began)) == nil {
			now.begin()
		}
	}
	_ = clock.Sleep(a.ctx, c.plan.Duration-time.Since(began)) // the cause of ctx is more informative
	a.Wait()
	return context.Cause(a.ctx)
}

// injectFault applies a fault to nodes that do not already have one, and returns a function that
// undoes it.
func (c *controller) injectFault(a *actions, m plan.Moment) (undo func()) {
	f := &c.plan.Faults[m.Fault]
	affected := c.choose(f)
	if len(affected) == 0 {
		return nil
	}
	c.noteFault(f.Do, affected, false)
	word := map[string]string{plan.Stop: actor.Close, plan.Kill: doKill, plan.Suspend: doSuspend, plan.Pause: actor.Pause}[f.Do]
	c.sleep(f, affected, true)
	done := make(chan struct{})
	a.begin(func() error {
		defer close(done)
		return each(affected, func(p *testNode) error {
			return p.ask(a.ctx, actor.Ask{Do: word, Name: p.spec.Name})
		})
	})
	return func() { c.undo(a, f, affected, done) }
}

// choose chooses the nodes of a fault, and marks them.
func (c *controller) choose(f *plan.Fault) (affected []*testNode) {
	c.mu.Lock()
	defer c.mu.Unlock()
	byName := map[string]*testNode{}
	var names []string
	for _, p := range c.present() {
		if !p.faulted {
			byName[p.spec.Name] = p
			names = append(names, p.spec.Name)
		}
	}
	slices.Sort(names)
	for _, name := range f.Choose(names, c.rng) {
		byName[name].faulted = true
		affected = append(affected, byName[name])
	}
	return affected
}

// undo starts, wakes or resumes the nodes of a fault, once that has happened.
func (c *controller) undo(a *actions, f *plan.Fault, affected []*testNode, done <-chan struct{}) {
	affected = slices.DeleteFunc(affected, func(p *testNode) bool { return !p.agent.isPresent() })
	if len(affected) == 0 {
		return
	}
	word := map[string]string{plan.Suspend: doWake, plan.Pause: actor.Resume}[f.Do]
	c.noteFault(cmp.Or(word, "start again"), affected, true)
	c.sleep(f, affected, false)
	if f.As == plan.New && word == "" {
		for _, p := range affected {
			p.spec.ID = c.newID().String()
			p.spec.Life = 0
		}
	}
	a.begin(func() error {
		<-done
		return each(affected, func(p *testNode) error {
			defer func() {
				c.mu.Lock()
				defer c.mu.Unlock()
				p.faulted = false
			}()
			if word == "" {
				return c.start(a.ctx, p)
			}
			return p.ask(a.ctx, actor.Ask{Do: word, Name: p.spec.Name})
		})
	})
}

// sleep records that a fault has suspended nodes, or that they have resumed.
func (c *controller) sleep(f *plan.Fault, players []*testNode, asleep bool) {
	if f.Do != plan.Suspend && f.Do != plan.Pause {
		return
	}
	for _, p := range players {
		if id, err := zre.ParseID(p.spec.ID); err == nil {
			c.ledger.Asleep(id, asleep)
		}
	}
}

// noteFault records a fault or its end.
func (c *controller) noteFault(what string, players []*testNode, over bool) {
	var names []string
	for _, p := range players {
		names = append(names, p.spec.Name)
	}
	text := what + " " + strings.Join(names, ", ")
	c.report.Faults = append(c.report.Faults, report.Event{At: c.ledger.Now(), Text: text, Over: over})
	c.ledger.Mark(history.Fault, text)
	c.progress("%v: %s", c.ledger.Now().Round(100*time.Millisecond), text)
}
