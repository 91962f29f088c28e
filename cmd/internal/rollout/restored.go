package rollout

import (
	"context"
	"errors"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/clock"
)

var errOfferChanged = errors.New("the offer has changed")

// listAttempts is how often a receiver is asked for the inventory that explains its conflict.
const listAttempts = 3

type itemsByName = map[string][]engine.Item

// listForReview returns the files of a receiver, or nil if fetch keeps failing. Its conflicts then keep their reasons.
func listForReview(ctx context.Context, fetch func() (Inventory, error)) itemsByName {
	for attempt := 1; ; attempt++ {
		if inventory, err := fetch(); err == nil {
			return ItemsByName(inventory.Files)
		}
		if attempt == listAttempts || clock.Sleep(ctx, time.Second) != nil {
			return nil
		}
	}
}

// reviews reports whether explainConflict covers a publication. Larger offers are left out, to limit the work that
// a receiver can cause; recorders never count their devices as up to date. The caller must hold p.mu.
func (p *Publisher) reviews(pub *publication) bool {
	return pub.Source != "" && len(p.publications) <= MaxSnapshotFiles
}

// explainConflict finds out whether a receiver has rejected a standing offer because the ledger was restored
// from a backup, and then changes the reason. After an error, the receiver must be queried again.
func (p *Publisher) explainConflict(ctx context.Context, file engine.File, sent *engine.Offer, result *engine.Result, list func() itemsByName) error {
	p.mu.Lock()
	pub := p.publications[file]
	isReviewed := pub != nil && sent != nil && p.reviews(pub)
	p.mu.Unlock()
	if !isReviewed || result.Reason != engine.ErrSuperseded.Error() {
		return nil
	}
	items := list()[file.Name]
	isForgotten := p.review(ctx, pub, sent, items[:min(len(items), MaxSnapshotFiles)])
	if current := p.offers([]engine.File{file})[0]; current != nil && current.Stamp != sent.Stamp {
		return errOfferChanged
	}
	if isForgotten {
		result.Reason = engine.ForgottenReason
	}
	return nil
}

// review applies engine.Ledger.Review to a publication. It writes the ledger only if that changes it.
func (p *Publisher) review(ctx context.Context, pub *publication, sent *engine.Offer, inventory []engine.Item) bool {
	p.turn <- struct{}{}
	defer func() { <-p.turn }()
	offered := &engine.LedgerEntry{Slot: pub.Slot, Offer: *sent}
	next, isForgotten := p.ledger.peek().Review(offered, inventory, newOrigin())
	if isForgotten && (next.Account != pub.Account || next.Stamp != sent.Stamp) {
		p.ledger.update(context.WithoutCancel(ctx), func(l *engine.Ledger) { next, isForgotten = l.Review(offered, inventory, newOrigin()) })
	}
	if !isForgotten {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	pub.Account = next.Account
	if next.Stamp != pub.Stamp {
		next.Label = pub.Label
		pub.Offer = next.Offer
	}
	return true
}
