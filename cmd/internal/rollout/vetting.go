package rollout

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/fairshare"
	"github.com/zyremesh/go-zyre/service"
)

// vet returns the offer itself, or its withheld form if it could downgrade a receiver of release 0.7.0 or
// earlier. offer may be nil.
func (p *Publisher) vet(ctx context.Context, peer engine.Identity, file engine.File, offer *engine.Offer, list listFunc) (*engine.Offer, error) {
	if offer == nil || !offer.NeedsVetting() {
		return offer, nil
	}
	var offered engine.LedgerEntry
	p.mu.Lock()
	pub := p.publications[file]
	isReviewed := pub != nil && p.reviews(pub)
	if pub != nil {
		offered = pub.LedgerEntry
	}
	p.mu.Unlock()
	if offered.Stamp != offer.Stamp {
		return nil, errOfferChanged
	}
	if !isReviewed {
		return offer, nil
	}
	all, err := list()
	if err != nil && !errors.Is(err, errLongInventory) {
		return nil, fmt.Errorf("cannot check the receiver's version: %w", err)
	}
	var probeErr error
	evidence := engine.Evidence{
		Ledger: func() engine.Ledger {
			ledger, _ := p.ledger.peek() // Without it, the offer still has most of the evidence.
			return ledger
		},
		HasRole: func(role string) bool { return hasRole(p.node, peer.Key, role) },
		HasStamp: func(own engine.File, stamp engine.Stamp) (hasStamp bool) {
			hasStamp, probeErr = p.probe(ctx, peer, own, stamp)
			return hasStamp || probeErr != nil
		},
	}
	if offered.MayDowngrade(all[file.Name], evidence) {
		return offer.Withheld(), probeErr
	}
	return offer, nil
}

// probe reports whether a receiver's own version of a file has a stamp.
func (p *Publisher) probe(ctx context.Context, peer engine.Identity, own engine.File, stamp engine.Stamp) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, inspectTimeout)
	defer cancel()
	answer, err := p.askOrder(ctx, peer, own, engine.Probe(stamp))
	return answer.Seen != "", err
}

// askOrder returns a receiver's answer to an offer, without waiting for a transfer. offer may be nil.
func (p *Publisher) askOrder(ctx context.Context, peer engine.Identity, file engine.File, offer *engine.Offer) (engine.Update, error) {
	req := Request{Run: rand.Text(), Files: []engine.File{file}, OrderOnly: true}
	if offer != nil {
		req.Offers = []*engine.Offer{offer}
	}
	var updates []engine.Update
	body, err := p.mesh.Call(ctx, access.ResultsService, Encode(req), OnlyTo(peer)...)
	if err == nil {
		err = UnmarshalChecked(body, new(ShortList), &updates)
	}
	if err != nil || len(updates) == 0 {
		return engine.Update{}, err
	}
	return updates[0], nil
}

// vetForCaller is like vet, for a receiver that has asked for the offer. Any member may ask, so each has only one
// inventory read at a time.
func (p *Publisher) vetForCaller(ctx context.Context, call *service.Request, file engine.File, offer *engine.Offer) (*engine.Offer, error) {
	caller := engine.Identity{ID: call.Caller, Key: call.CallerKey}
	return p.vet(ctx, caller, file, offer, func() (itemsByName, error) {
		peer, _ := p.node.Peer(call.Caller) // If it has left, the call is canceled.
		owner := fairshare.OwnerAt(call.CallerKey, peer.Endpoint)
		if _, isBusy := p.vetting.LoadOrStore(owner, true); isBusy {
			return nil, service.ErrBusy
		}
		defer p.vetting.Delete(owner)
		return newClient(p.mesh).inventory(ctx, caller)
	})
}

// listRejection returns the inventory of a receiver that has applied engine.Offer.Only itself.
func listRejection(file engine.File) listFunc {
	return func() (itemsByName, error) {
		return itemsByName{file.Name: {{File: file, Reason: engine.ErrForgotten.Error()}}}, nil
	}
}
