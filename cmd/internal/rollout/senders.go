package rollout

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// A senderRequest asks a publisher for its engine.Claim.
type senderRequest struct {
	Sender bool `json:"sender,omitempty"`
}

// claimOf tells the inbox what a publisher says of itself.
func (r *Receiver) claimOf(ctx context.Context, a *hooks.Arrival) (hooks.Claim, error) {
	if !slices.Contains(a.Groups, NumbersGroup) {
		return hooks.Claim{}, nil
	}
	claim, err := r.fetchClaim(ctx, engine.Identity{ID: a.Peer, Key: a.Key})
	return hooks.Claim{Origin: claim.Origin(), Force: claim.TakesOver, IsSingleRun: !slices.Contains(a.Groups, StandingGroup)}, err
}

// fetchClaim asks a publisher for its claim, unless that is known or would change nothing.
func (r *Receiver) fetchClaim(ctx context.Context, from engine.Identity) (claim engine.Claim, err error) {
	if known, ok := r.claims.Load(from.ID); ok {
		return known.(engine.Claim), nil
	}
	forceMatters := r.command == nil && hooks.Guard(r.node).Policy().IsRoster()
	if r.node.Curve() != nil && !forceMatters {
		return claim, nil
	}
	if ctx.Err() != nil {
		return claim, ctx.Err()
	}
	body := Encode(struct {
		engine.File
		senderRequest
	}{engine.File{SHA256: engine.NoContent}, senderRequest{true}})
	body, err = r.mesh.Call(ctx, access.ResultsService, body, OnlyTo(from)...)
	failure, hasFailed := errors.AsType[*service.Failure](err)
	switch {
	case hasFailed && failure.Code == codeNotFound: // It makes no claim.
	case err != nil:
		return claim, errtext.New("cannot find out who the sender is: "+err.Error(), err)
	case json.Unmarshal(body, &claim) != nil || !claim.IsValid():
		return engine.Claim{}, errtext.New("the publisher sent a malformed publication", filemq.ErrDeclined)
	}
	r.noteClaim(from.ID, claim)
	return claim, nil
}

// noteClaim remembers the claim of a publisher while it is connected.
func (r *Receiver) noteClaim(peer zyre.ID, claim engine.Claim) {
	r.claims.Store(peer, claim)
	if _, isConnected := r.node.Peer(peer); !isConnected {
		r.claims.Delete(peer)
	}
}

// forgetClaim is a zyre.Observer.Event. A claim belongs to one run, although the next one may have the same ID.
func (r *Receiver) forgetClaim(ev *zyre.Event) {
	if ev.Kind == zyre.Enter || ev.Kind == zyre.Exit {
		r.claims.Delete(ev.Peer)
	}
}
