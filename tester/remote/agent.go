package remote

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/defaultlog"
	"github.com/zyremesh/go-zyre/internal/base/loglimit"
	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// AgentConfig specifies which controllers an agent accepts, and how it runs nodes.
type AgentConfig struct {
	// Name is the agent's name in plans: up to 64 letters, digits, dots, hyphens or underscores.
	Name string
	// Team selects the controllers that the agent accepts. They must sign their messages with
	// Token. If Token is shorter than MinToken, the agent and its nodes use loopback only.
	Team, Token string
	// Node is the configuration of the agent's own node. The nodes under test use its
	// Interface too.
	Node zyre.Config
	// Process starts a program that calls actor.Serve, for nodes that will be killed or
	// suspended.
	Process func(sink actor.Sink) (*actor.Process, error)
	// Logger receives the agent's runs and any rejected controllers. If nil, warnings go to slog.Default.
	Logger *slog.Logger
	// Ready, if set, is called once the agent is discoverable.
	Ready func(n *zyre.Node)
}

// Serve runs an agent, which makes this host available for distributed tests, until ctx ends. It
// returns an error if its node cannot start.
func Serve(ctx context.Context, cfg AgentConfig) error {
	if !IsName(cfg.Name) {
		return fmt.Errorf("remote: agent name %q: expected 1 to 64 letters, digits, dots, hyphens or underscores", cfg.Name)
	}
	cfg.Logger = defaultlog.Or(cfg.Logger)
	if err := cfg.confine(); err != nil {
		return err
	}
	a := &agent{cfg: cfg, log: cfg.Logger, secret: newSigner(cfg.Token, rand.Text()), last: map[zre.ID]uint64{}}
	node := cfg.Node
	node.Headers = map[string]string{}
	maps.Copy(node.Headers, cfg.Node.Headers)
	node.Headers[agentHeader] = cfg.Name
	node.Headers[nonceHeader] = a.secret.nonce
	node.Groups = append([]string{groupPrefix + cfg.Team}, node.Groups...)
	var err error
	a.node, err = zyre.Start(ctx, node)
	if err != nil {
		return err
	}
	defer a.leave()
	if cfg.Ready != nil {
		cfg.Ready(a.node)
	}
	for ev, err := range a.node.Events(ctx) {
		if err != nil {
			return nil // ctx has ended
		}
		a.handleEvent(&ev)
	}
	return nil
}

// agent is the state of Serve. Only its goroutine uses the fields.
type agent struct {
	cfg    AgentConfig
	log    *slog.Logger
	secret signer
	node   *zyre.Node
	run    *agentRun         // nil if the agent is free
	last   map[zre.ID]uint64 // highest message number of each controller
	parts  sync.WaitGroup    // counts runs that are ending

	refusals loglimit.Limiter[string]
}

// refuse logs a refused message. Unauthorized peers cannot fill the log with them.
func (a *agent) refuse(from zre.ID, why string) {
	if _, ok := a.refusals.Allow(why, time.Now()); ok {
		a.log.Warn("refused a message", "from", from.String(), "why", why)
	}
}

const leaveTimeout = 5 * time.Second

func (a *agent) leave() {
	a.end("the agent is exiting")
	a.parts.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), leaveTimeout)
	defer cancel()
	_ = a.node.Close(ctx) // the node is closed even after an error
}

// end ends the current run.
func (a *agent) end(why string) {
	if a.run == nil {
		return
	}
	a.log.Info("run ended", "controller", a.run.controller.String(), "why", why)
	a.parts.Go(a.run.abandon)
	a.run = nil
}

func (a *agent) handleEvent(ev *zyre.Event) {
	switch ev.Kind {
	case zyre.Exit:
		if a.run != nil && a.run.controller == ev.Peer {
			a.end("the controller has left: " + ev.Reason)
		}
	case zyre.Whisper:
		e, body, err := a.secret.open(ev.Peer, a.node.ID(), ev.Frames)
		switch {
		case err != nil:
			a.refuse(ev.Peer, err.Error())
		case e.N <= a.last[ev.Peer]:
			a.refuse(ev.Peer, "the message is outdated or was replayed")
		case a.last[ev.Peer] == 0 && len(a.last) >= maxControllers:
			a.refuse(ev.Peer, "this agent has reached its limit of controllers: restart it")
		default:
			a.last[ev.Peer] = e.N
			a.handle(ev.Peer, e, body)
		}
	}
}

// handle carries out a signed message of a controller.
func (a *agent) handle(from zre.ID, e envelope, body []byte) {
	if e.Kind == kindClaim {
		a.claim(from, e)
		return
	}
	if a.run == nil || a.run.controller != from || a.run.id != e.Run {
		a.refuse(from, "it belongs to another run")
		return
	}
	switch e.Kind {
	case kindAsk:
		var ask actor.Ask
		if err := json.Unmarshal(body, &ask); err != nil {
			a.run.answer(e.Ask, nil, err)
			return
		}
		a.run.ask(e, ask)
	case kindRelease:
		a.log.Info("run ended", "controller", from.String(), "why", "the test finished")
		run := a.run
		a.run = nil
		a.parts.Go(func() { run.release(e.Ask) })
	}
}

// claim begins a run, if there is none.
func (a *agent) claim(from zre.ID, e envelope) {
	p := newAgentRun(a, from, e.Run)
	if a.run != nil {
		p.answer(e.Ask, nil, errors.New("the agent is busy with another run"))
		a.parts.Go(p.abandon)
		return
	}
	a.run = p
	a.log.Info("run started", "controller", from.String())
	p.answer(e.Ask, nil, nil)
}
