package rollout

import (
	"fmt"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/disk/rosterfile"
)

// RecorderService is the service that a Recorder offers. Unlike access.ResultsService, it is subject
// to the roster's rules.
const RecorderService = "zyre-inventory"

// recorderRule decides which members may be recorders. A recorder sees every file, so a rule must name
// its service: a wildcard that was written for other services must not grant that. It is safe for
// concurrent use.
type recorderRule struct {
	guard *access.Guard

	mu     sync.Mutex
	policy *access.Policy // guarded by mu; from which rules was derived
	rules  []access.Rule  // guarded by mu; those that name RecorderService, without their other objects
}

// check returns an error that matches access.ErrDenied unless the owner of key may be a recorder.
func (r *recorderRule) check(key curve.Key) error {
	policy := r.guard.Policy()
	member, isListed := policy.Member(key)
	if isListed && policy.IsRoster() && !policy.HasRules() {
		return nil
	}
	if isListed && policy.HasRules() {
		rules, err := r.literalRules(policy)
		if err != nil {
			return fmt.Errorf("cannot read the roster's rules: %w", err)
		}
		literal := access.OfRoster([]access.Member{member}, nil, rules)
		if literal.HasRules() && literal.Allows(key, access.Serve, RecorderService) {
			return nil
		}
	}
	refusal := &access.Refusal{Member: member.String(), Verb: access.Serve, Object: RecorderService}
	return fmt.Errorf(`%w; a recorder needs the rule "%s serve %s", and a wildcard does not count`, refusal, member, RecorderService)
}

// literalRules returns the rules that name RecorderService. A Policy does not distinguish them from
// wildcards, so they are read from the stored roster, which is at least as new.
func (r *recorderRule) literalRules(policy *access.Policy) ([]access.Rule, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if policy == r.policy {
		return r.rules, nil
	}
	dir, isStored := r.guard.Roster().AddressBook().(rosterfile.Dir)
	if !isStored {
		return nil, nil
	}
	stored, err := dir.Load()
	if err != nil {
		return nil, err
	}
	all, err := access.ParseRules(stored.Rules)
	if err != nil {
		return nil, err
	}
	r.policy = policy
	r.rules = nil
	for _, rule := range all {
		if slices.Contains(rule.Objects, RecorderService) {
			rule.Objects = []string{RecorderService}
			r.rules = append(r.rules, rule)
		}
	}
	return r.rules, nil
}
