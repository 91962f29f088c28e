package rollout

import (
	"bytes"
	"context"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
)

const (
	// MaxOffers is the number of standing offers of one member that are recorded.
	MaxOffers = 16
	// MaxOffersSize limits them together as JSON, in bytes. It allows for thousands of names in --expect.
	MaxOffersSize = 128 << 10
)

// StandingOffer describes a run of "zyre publish --stay". Its slices are replaced, and never modified.
type StandingOffer struct {
	Files   []engine.Target `json:"files"`             // at most MaxSnapshotFiles
	Omitted bool            `json:"omitted,omitempty"` // it has more files
	Role    string          `json:"role,omitempty"`
	Expect  []string        `json:"expect,omitempty"` // only without Role
	Stopped bool            `json:"stopped,omitempty"`
	// Gone is how long the recorder has run since it lost the publisher, or 0 while that is connected.
	Gone time.Duration `json:"gone,omitempty"`
}

// StandingRequest asks a publisher in StandingGroup for its StandingOffer, or a recorder for all of them.
type StandingRequest struct {
	Standing bool   `json:"standing"`
	Known    string `json:"known,omitempty"` // see Request.Known
}

// without returns o without some of its files.
func (o StandingOffer) without(isExcluded func(engine.Target) bool) StandingOffer {
	o.Files = slices.DeleteFunc(slices.Clone(o.Files), isExcluded)
	return o
}

// AllowedFor returns o with only the files that the owner of key may publish.
func (o StandingOffer) AllowedFor(policy *access.Policy, key curve.Key) StandingOffer {
	return o.without(func(t engine.Target) bool { return !policy.Allows(key, access.Publish, t.Name) })
}

// OffersAllowedFor applies AllowedFor to each offer, and omits those that have no files left.
func OffersAllowedFor(offers []StandingOffer, policy *access.Policy, key curve.Key) (allowed []StandingOffer) {
	for _, o := range offers {
		if o = o.AllowedFor(policy, key); len(o.Files) > 0 {
			allowed = append(allowed, o)
		}
	}
	return allowed
}

// ExceedsLimits reports whether o is larger than any publisher's own description.
func (o StandingOffer) ExceedsLimits() bool {
	return len(o.Files) > MaxSnapshotFiles || len(o.Role) > access.MaxWord || slices.ContainsFunc(o.Files, engine.Target.ExceedsLimits)
}

// covers reports whether o has the role of other, and selects at least the same devices.
func (o StandingOffer) covers(other *StandingOffer) bool {
	if isSameRole := access.Fold(o.Role) == access.Fold(other.Role); !isSameRole || len(o.Expect) == 0 {
		return isSameRole
	}
	selected := o.SelectedWords()
	return len(other.Expect) > 0 && !slices.ContainsFunc(other.Expect, func(word string) bool { return !selected[access.Fold(word)] })
}

// After returns what remains of an offer that is gone, now that next exists. A running offer takes over the
// names that it offers to all the same devices. One that is gone too does so only with the same or a later publication.
func (o StandingOffer) After(next *StandingOffer) StandingOffer {
	if o.Gone == 0 || !next.covers(&o) {
		return o
	}
	return o.without(func(old engine.Target) bool {
		return slices.ContainsFunc(next.Files, func(t engine.Target) bool {
			isSameName := t.Group == old.Group && t.Name == old.Name
			return isSameName && (next.Gone == 0 || engine.History(t.Stamp).Covers(old.Stamp))
		})
	})
}

// describeOffer updates what recorders are told. The caller must hold t.storing.
func (t *Tracker) describeOffer() {
	if !t.plan.Stay {
		return
	}
	p := t.publisher
	var files []engine.File // up to one more than fit
	for _, f := range t.stored.files {
		if len(files) > MaxSnapshotFiles {
			break
		}
		if t.plan.IsRenamed == nil || !t.plan.IsRenamed(f.Name) { // A device with a command would stay behind.
			files = append(files, f)
		}
	}
	listed := files[:min(len(files), MaxSnapshotFiles)]
	o := StandingOffer{Files: p.targets(listed), Omitted: len(listed) < len(files), Role: t.plan.Role}
	if len(o.Files) < len(listed) {
		return // A file has changed, and setFiles follows.
	}
	if slices.ContainsFunc(o.Files, func(f engine.Target) bool { return f.Account.Last != "" }) {
		// A restored ledger is repaired by running the same roll-out once, next to this one.
		_ = t.stored.lock.Close() // it may be nil, and was not written
		t.stored.lock = nil
	}
	if o.Role == "" {
		o.Expect = t.plan.Expect
	}
	_, o.Stopped = t.Batch()
	body := Encode(o)
	p.mu.Lock()
	defer p.mu.Unlock()
	if !bytes.Equal(body, p.standing) {
		p.standing = body
		p.changed.Broadcast()
	}
}

// targets describes those of the files that are still published.
func (p *Publisher) targets(files []engine.File) (targets []engine.Target) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, f := range files {
		if pub := p.publications[f]; pub != nil {
			targets = append(targets, pub.Target())
			targets[len(targets)-1].IsUnchecked = len(pub.unchecked) > 0
		}
	}
	return targets
}

// serveStanding returns the StandingOffer to a recorder as soon as its engine.Tag differs from known.
func (p *Publisher) serveStanding(ctx context.Context, call *service.Request, known string) ([]byte, error) {
	return p.recorders.serveChange(ctx, call, known, p.ctx.Done(), func() ([]byte, <-chan struct{}, <-chan time.Time) {
		p.mu.Lock()
		defer p.mu.Unlock()
		return p.standing, p.changed.Next(), nil
	})
}

// SelectedWords returns the folded names and roles that o is meant for. It is empty for all receivers.
func (o StandingOffer) SelectedWords() map[string]bool {
	if o.Role != "" {
		return map[string]bool{access.Fold(o.Role): true}
	}
	words := map[string]bool{}
	for _, word := range o.Expect {
		words[access.Fold(word)] = true
	}
	return words
}
