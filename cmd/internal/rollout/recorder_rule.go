package rollout

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
)

// RecorderService is the service that a Recorder offers. Unlike access.ResultsService, it is subject
// to the roster's rules.
const RecorderService = "zyre-inventory"

// RecorderRule decides which members may be recorders. A recorder sees every file, so a rule must name
// its service: a wildcard that was written for other services must not grant that. It is safe for
// concurrent use.
type RecorderRule struct {
	Guard *access.Guard

	watches callSlots

	mu     sync.Mutex
	roster *rosterfile.Roster // guarded by mu; from which rules was derived
	rules  []access.Rule      // guarded by mu; those that name RecorderService, without their other objects
}

// Check returns an error that matches access.ErrDenied unless the owner of key may be a recorder.
func (r *RecorderRule) Check(key curve.Key) error {
	// A Policy does not distinguish names from wildcards, and the stored roster may be outdated.
	source, hasRoster := r.Guard.Roster().(interface{ Enforced() *rosterfile.Roster })
	if hasRoster && r.allows(source.Enforced(), key) {
		return nil
	}
	member, _ := r.Guard.Policy().Member(key)
	refusal := &access.Refusal{Member: member.String(), Verb: access.Serve, Object: RecorderService}
	return fmt.Errorf(`%w; a recorder needs the rule "%s serve %s", and a wildcard does not count`, refusal, member, RecorderService)
}

func (r *RecorderRule) allows(roster *rosterfile.Roster, key curve.Key) bool {
	member, isListed := roster.Policy.Member(key)
	if !isListed || !roster.Policy.HasRules() {
		return isListed
	}
	literal := access.OfRoster([]access.Member{member}, nil, r.literalRules(roster))
	return literal.HasRules() && literal.Allows(key, access.Serve, RecorderService)
}

// literalRules returns the rules that name RecorderService.
func (r *RecorderRule) literalRules(roster *rosterfile.Roster) []access.Rule {
	r.mu.Lock()
	defer r.mu.Unlock()
	if roster == r.roster {
		return r.rules
	}
	r.roster = roster
	r.rules = nil
	all, _ := access.ParseRules(roster.Rules) // a signed roster's rules always parse
	for _, rule := range all {
		if slices.Contains(rule.Objects, RecorderService) {
			rule.Objects = []string{RecorderService}
			r.rules = append(r.rules, rule)
		}
	}
	return r.rules
}

// maxWatches is the number of recorders' calls that may wait for a change of one inbox, or of one offer.
const maxWatches = 16

// serveChange answers a recorder with the body that describe returns, once that is not nil and its engine.Tag differs
// from known. Until then it sends nothing, so that a recorder causes no traffic while nothing happens. It calls describe
// again after changed or retry.
func (r *RecorderRule) serveChange(ctx context.Context, call *service.Request, known string, closing <-chan struct{},
	describe func() (body []byte, changed <-chan struct{}, retry <-chan time.Time),
) ([]byte, error) {
	if err := r.Check(call.CallerKey); err != nil {
		return nil, service.Fail(codeForbidden, err.Error())
	}
	owner := fairshare.OwnerAt(call.CallerKey, "")
	if !r.watches.add(owner, 1, maxWatches) {
		return nil, service.ErrBusy
	}
	defer r.watches.add(owner, -1, maxWatches)
	for {
		body, changed, retry := describe()
		if err := r.Check(call.CallerKey); err != nil {
			return nil, service.Fail(codeForbidden, err.Error())
		}
		if body != nil && engine.Tag(string(body)) != known {
			return body, nil
		}
		select {
		case <-retry:
		case <-changed:
		case <-closing: // Closing a service does not cancel its handlers.
			if !clock.IsClosed(changed) { // The last result must not be lost.
				return nil, service.ErrBusy
			}
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// callSlots counts the open calls of each owner. It is safe for concurrent use.
type callSlots struct {
	mu   sync.Mutex
	open fairshare.Ledger // guarded by mu
}

// add changes the count of an owner, and reports whether there was room.
func (s *callSlots) add(owner fairshare.Owner, delta, limit int64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if delta > 0 && !s.open.Allows(owner, delta, limit) {
		return false
	}
	s.open.Add(owner, delta)
	return true
}
