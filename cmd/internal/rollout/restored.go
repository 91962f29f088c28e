package rollout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/clock"
)

var errOfferChanged = errors.New("the offer has changed")

// recheckBackoff is the delay before a review that has failed is repeated.
var recheckBackoff = backoff.Policy{First: 10 * time.Second, Max: 10 * time.Minute}

type itemsByName = map[string][]engine.Item

type listFunc func() (itemsByName, error)

// reviews reports whether explainConflict covers a publication. Larger offers are left out, to limit the work that
// a receiver can cause; recorders never count their devices as up to date. The caller must hold p.mu.
func (p *Publisher) reviews(pub *publication) bool {
	return pub.Source != "" && len(p.publications) <= MaxSnapshotFiles
}

// explainConflict finds out whether a receiver has rejected a standing offer because the ledger was restored
// from a backup, and then changes the reason. After an error, the receiver must be queried again.
// If list is nil, it does nothing.
func (c client) explainConflict(ctx context.Context, peer engine.Identity, file engine.File, sent *engine.Offer, result *engine.Result, list listFunc) error {
	p := c.publisher
	p.mu.Lock()
	pub := p.publications[file]
	isReviewed := list != nil && pub != nil && p.reviews(pub)
	p.mu.Unlock()
	if !isReviewed || (result.Reason != engine.ErrSuperseded.Error() && result.Reason != engine.ErrForgotten.Error()) {
		return nil
	}
	isForgotten, err := p.review(ctx, peer, pub, sent, list)
	if current := p.offers([]engine.File{file})[0]; current != nil && current.Stamp != sent.Stamp {
		return errOfferChanged
	}
	if isForgotten {
		result.Reason = engine.ErrForgotten.Error()
	} else if err != nil && ctx.Err() == nil && p.markUnchecked(pub, peer) {
		p.ledger.log.Warn("cannot check whether a device's version is a hotfix, so such versions count as unknown until a retry succeeds; "+
			"if that persists, restart zyre on the device and this offer", "file", file.Name, "peer", peer.ID, "error", err)
		p.work.Go(func() { c.recheck(peer, file, pub) })
	}
	return nil
}

// markUnchecked records that a receiver's review has failed, and reports whether that is new.
func (p *Publisher) markUnchecked(pub *publication, peer engine.Identity) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if pub.unchecked == nil {
		pub.unchecked = map[engine.Identity]bool{}
	}
	isNew := !pub.unchecked[peer]
	pub.unchecked[peer] = true
	return isNew
}

// recheck repeats a review until it succeeds, the receiver leaves or the file changes. It holds up no batch.
func (c client) recheck(peer engine.Identity, file engine.File, pub *publication) {
	p := c.publisher
	defer func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(pub.unchecked, peer)
	}()
	for delay := recheckBackoff.First; clock.Sleep(p.ctx, delay) == nil; delay = recheckBackoff.Next(delay) {
		offer := p.offers([]engine.File{file})[0]
		if _, isConnected := p.node.Peer(peer.ID); !isConnected || offer == nil {
			return
		}
		if _, err := p.review(p.ctx, peer, pub, offer, func() (itemsByName, error) { return c.inventory(p.ctx, peer) }); err == nil {
			return
		}
	}
}

// review applies engine.Ledger.Review to a publication. It writes the ledger only if that changes it.
func (p *Publisher) review(ctx context.Context, peer engine.Identity, pub *publication, sent *engine.Offer, list listFunc) (isForgotten bool, err error) {
	all, err := list()
	if err != nil {
		return false, fmt.Errorf("no inventory: %w", err)
	}
	offered := &engine.LedgerEntry{Slot: pub.Slot, Offer: *sent}
	inventory := all[pub.Name][:min(len(all[pub.Name]), MaxSnapshotFiles)]
	p.turn <- struct{}{}
	defer func() { <-p.turn }()
	if memory := p.ledger.inMemory; memory != nil && strings.HasPrefix(string(sent.Stamp), memory.Origin) {
		return false, nil // Only this process has used that origin.
	}
	ledger, err := p.ledger.peek()
	if ledger.Find(offered) < 0 {
		return false, fmt.Errorf("%s: %w", LedgerName, cmp.Or(err, errors.New("it no longer has this offer")))
	}
	next, isForgotten := ledger.Review(offered, inventory, newOrigin())
	if !isForgotten {
		return false, nil
	}
	if next.Account != pub.Account || next.Stamp != sent.Stamp {
		p.ledger.update(context.WithoutCancel(ctx), func(l *engine.Ledger) { next, isForgotten = l.Review(offered, inventory, newOrigin()) })
	}
	if next.Stamp == "" { // Another process has just replaced the entry.
		return false, nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	pub.Account = next.Account
	if next.Stamp != pub.Stamp {
		next.Label = pub.Label
		pub.Offer = next.Offer
	}
	return isForgotten, nil
}
