package rollout

import (
	"fmt"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

// RecorderService is the service that a Recorder offers. Unlike access.ResultsService, it is subject
// to the roster's rules.
const RecorderService = "zyre-inventory"

// RecorderRule decides which members may be recorders. A recorder sees every file, so a rule must name
// its service: a wildcard that was written for other services must not grant that. It is safe for
// concurrent use.
type RecorderRule struct {
	Guard *access.Guard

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
