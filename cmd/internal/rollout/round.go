package rollout

import (
	"context"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/base/clock"
)

// IssueRound returns the offer, as JSON, that covers all files in one round of the mirror of a directory. Queries
// have that offer too.
func (p *Publisher) IssueRound(ctx context.Context, top string) []byte {
	p.turn <- struct{}{}
	defer func() { <-p.turn }()
	var offer engine.Offer
	p.ledger.update(ctx, func(l *engine.Ledger) {
		request := engine.OrderRequest{Slot: engine.Slot{Name: top + "/", Role: p.Role}, SHA256: engine.NoContent, IsExplicit: true}
		offer = l.Issue([]engine.OrderRequest{request})[0].Offer
	})
	offer.Claim = p.claim()
	offer.Label = p.Label
	p.mu.Lock()
	defer p.mu.Unlock()
	p.round = &offer
	return Encode(offer)
}

// NoteRefusal learns from the reason for which a receiver has refused a file of a round. If that has seen the number
// before, the ledger may have been restored from a backup, and a new origin lets the next round succeed.
func (p *Publisher) NoteRefusal(reason string) {
	if strings.Contains(reason, engine.ErrSuperseded.Error()) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.isBehind = true
		clock.Wake(p.learned)
	}
}
