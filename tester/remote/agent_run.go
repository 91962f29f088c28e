package remote

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/zre"
)

// endTimeout is how long a process may take to exit gracefully.
const endTimeout = 20 * time.Second

// agentRun is the part of an agent in one run.
type agentRun struct {
	a          *agent
	controller zre.ID
	id         string
	ctx        context.Context // ends with the run
	stop       context.CancelFunc
	working    sync.WaitGroup // counts requests in progress, and the sender of records
	requests   atomic.Int32   // number of requests in progress

	sendMu sync.Mutex // held while a message is sent, so that numbers are in order
	n      uint64     // guarded by sendMu; number of the last message

	mu     sync.Mutex
	homes  map[string]actor.Home   // guarded by mu; the home of each node
	procs  map[string]*nodeProcess // guarded by mu; nodes with a process of their own; nil after close
	roster roster                  // guarded by mu

	house *actor.House
	out   *outbox
}

// nodeProcess is the process of one node.
type nodeProcess struct {
	*actor.Process
	out actor.Sink
}

func newAgentRun(a *agent, controller zre.ID, id string) *agentRun {
	p := &agentRun{
		a: a, controller: controller, id: id, homes: map[string]actor.Home{}, procs: map[string]*nodeProcess{},
		roster: roster{nodes: map[string]*rosterNode{}},
	}
	p.ctx, p.stop = context.WithCancel(context.Background())
	p.out = newOutbox(p.ctx, p.sendRecords)
	rec := actor.NewRecorder(p.out.source())
	p.house = actor.NewHouse(rec)
	p.working.Go(func() { rec.KeepTicking(p.ctx) })
	p.working.Go(p.out.run)
	return p
}

// send whispers to the controller. It waits for room, so records are delayed but never
// dropped. If it fails, the controller's EXIT shows that.
func (p *agentRun) send(e envelope, body []byte) {
	p.sendMu.Lock()
	defer p.sendMu.Unlock()
	p.n++
	e.Run = p.id
	e.N = p.n
	frames, err := p.a.secret.seal(p.a.node.ID(), p.controller, e, body)
	if err == nil {
		err = p.a.node.Whisper(p.ctx, p.controller, frames...)
	}
	if err != nil && p.ctx.Err() == nil {
		p.a.log.Warn("cannot send to the controller", "what", e.Kind, "why", err.Error())
	}
}

func (p *agentRun) sendRecords(body []byte) { p.send(envelope{Kind: kindRecords}, body) }

// answer sends the result of a request.
func (p *agentRun) answer(n int, v any, err error) {
	e := envelope{Kind: kindAnswer, Ask: n}
	var body []byte
	if err == nil && v != nil {
		body, err = json.Marshal(v)
	}
	if err != nil {
		e.Error = err.Error()
	}
	p.send(e, body)
}

// ask carries out a request in a goroutine of its own.
func (p *agentRun) ask(e envelope, ask actor.Ask) {
	if p.requests.Load() >= maxRequests {
		p.answer(e.Ask, nil, fmt.Errorf("remote: %d requests are in progress: wait for their answers", maxRequests))
		return
	}
	p.requests.Add(1)
	p.working.Go(func() {
		defer p.requests.Add(-1)
		v, err := p.do(ask, e.Apart)
		p.out.flush() // its records go before the answer
		p.answer(e.Ask, v, err)
	})
}

func (p *agentRun) do(ask actor.Ask, ownProcess bool) (any, error) {
	switch ask.Do {
	case doTime:
		return actor.Now(), nil
	case doKill, doSuspend, doWake:
		return nil, p.signal(ask)
	case actor.Start:
		return p.start(ask, ownProcess)
	case actor.Close, actor.Pause, actor.Resume, actor.Hush:
	default:
		return nil, fmt.Errorf("remote: agents don't support %q", ask.Do)
	}
	p.mu.Lock()
	home := p.homes[ask.Name]
	p.mu.Unlock()
	if home == nil {
		return nil, fmt.Errorf("remote: unknown node %q", ask.Name)
	}
	return nil, home.Do(p.ctx, ask, nil)
}

// start starts a node.
func (p *agentRun) start(ask actor.Ask, ownProcess bool) (any, error) {
	if err := checkSpec(ask.Spec); err != nil {
		return nil, err
	}
	s := *ask.Spec
	s.Interface = p.a.cfg.Node.Interface
	p.mu.Lock()
	node, err := p.roster.admit(s.Name, ownProcess)
	p.mu.Unlock()
	if err != nil {
		return nil, err
	}
	defer func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		node.starting = false
	}()
	home, err := p.home(s.Name, ownProcess)
	if err != nil {
		return nil, err
	}
	return actor.Launch(p.ctx, home, s)
}

// home returns where a node runs. A node with a process of its own keeps it until that is killed.
func (p *agentRun) home(name string, ownProcess bool) (actor.Home, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.procs == nil:
		return nil, errors.New("remote: the run has ended")
	case !ownProcess:
		p.homes[name] = p.house
	case p.procs[name] == nil:
		out := p.out.source()
		started, err := p.a.cfg.Process(out)
		if err != nil {
			return nil, err
		}
		p.procs[name] = &nodeProcess{started, out}
		p.homes[name] = started
	}
	return p.homes[name], nil
}

// signal kills, suspends or wakes the process of a node.
func (p *agentRun) signal(ask actor.Ask) error {
	p.mu.Lock()
	proc := p.procs[ask.Name]
	if ask.Do == doKill && proc != nil {
		delete(p.procs, ask.Name)
		delete(p.homes, ask.Name)
	}
	p.mu.Unlock()
	if proc == nil {
		return fmt.Errorf("remote: %q does not run in its own process", ask.Name)
	}
	switch ask.Do {
	case doKill:
		proc.out.Time(actor.Now()) // its node crashes at this time
		return proc.Kill()
	case doSuspend:
		return proc.Suspend()
	}
	return proc.Wake()
}

// close stops all nodes, gracefully or not.
func (p *agentRun) close(gracefully bool) error {
	p.mu.Lock()
	procs := p.procs
	p.procs = nil
	p.mu.Unlock()
	var ending sync.WaitGroup
	for _, proc := range procs {
		ending.Go(func() {
			_ = proc.Wake() // a sleeping process cannot end
			if gracefully {
				_ = proc.End(endTimeout)
			} else {
				_ = proc.Kill()
			}
		})
	}
	err := p.house.Close()
	ending.Wait()
	return err
}

// release ends the run at the controller's request: nodes leave, the last records are
// sent, and then the answer.
func (p *agentRun) release(n int) {
	err := p.close(true)
	p.out.flush()
	p.answer(n, nil, err)
	p.stop()
	p.working.Wait()
}

// abandon ends the run without an answer.
func (p *agentRun) abandon() {
	p.stop()
	_ = p.close(false) // there is no controller to tell
	p.working.Wait()
}
