package rollout

import (
	"cmp"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// table calls use with the publisher's table of results.
func (c client) table(use func(*verdict.Table)) { hooks.Of(c.publisher.content).Results(use) }

func (c client) statusOf(peer engine.Identity) (status verdict.Status) {
	c.table(func(t *verdict.Table) { status = t.StatusOf(peer) })
	return status
}

func (c client) stateOf(peer engine.Identity, f engine.File) (state verdict.Kind, reason string) {
	c.table(func(t *verdict.Table) { state, reason = t.Result(peer, f) })
	return state, reason
}

// transfer implements engine.TallyConfig.Transfer.
func (t *Tracker) transfer(peer engine.Identity, f engine.File) engine.Result {
	switch state, reason := t.stateOf(peer, f); {
	case state.HasArrived():
		return engine.Result{State: engine.OK}
	case state == verdict.Failed, state == verdict.Declined:
		return engine.Result{State: engine.Refused, Reason: cmp.Or(console.WithoutPackages(reason), "the client did not store the file")}
	}
	return engine.Result{State: engine.Absent}
}
