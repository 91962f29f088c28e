package rollout

import (
	"errors"
	"fmt"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
)

// vet returns the offer itself, or its withheld form if it could downgrade a receiver of release 0.7.0 or
// earlier. offer may be nil.
func (p *Publisher) vet(peer engine.Identity, file engine.File, offer *engine.Offer, list listFunc) (*engine.Offer, error) {
	if offer == nil || !offer.NeedsVetting() {
		return offer, nil
	}
	var offered engine.LedgerEntry
	p.mu.Lock()
	if pub := p.publications[file]; pub != nil && p.reviews(pub) {
		offered = pub.LedgerEntry
	}
	p.mu.Unlock()
	if offered.Stamp != offer.Stamp {
		return offer, nil
	}
	all, err := list()
	if err != nil && !errors.Is(err, errLongInventory) {
		return nil, fmt.Errorf("cannot check the receiver's version: %w", err)
	}
	p.turn <- struct{}{}
	ledger, _ := p.ledger.peek() // Without it, the offer still has most of the evidence.
	<-p.turn
	if ledger.MayDowngrade(&offered, all[file.Name], func(role string) bool { return hasRole(p.node, peer.Key, role) }) {
		return offer.Withheld(), nil
	}
	return offer, nil
}

// listRejection returns the inventory of a receiver that has applied engine.Offer.Only itself.
func listRejection(file engine.File) listFunc {
	return func() (itemsByName, error) {
		return itemsByName{file.Name: {{File: file, Reason: engine.ErrForgotten.Error()}}}, nil
	}
}
