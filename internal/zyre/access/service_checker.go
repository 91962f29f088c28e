package access

import (
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zre"
)

// maxVerdicts limits the cache of a ServiceChecker, because peers choose the names.
const maxVerdicts = 4096

// ServiceChecker applies the current rules of a node. It caches its verdicts until the rules change, so the cost of a
// call does not depend on the number of rules. It is not safe for concurrent use.
type ServiceChecker struct {
	guard    *Guard
	policy   *Policy // the rules under which the cached verdicts were made
	verdicts map[question]bool
}

type question struct {
	key  curve.Key
	verb Verb
	name string
}

// NewServiceChecker returns a ServiceChecker for the node of g.
func NewServiceChecker(g *Guard) *ServiceChecker {
	return &ServiceChecker{guard: g, verdicts: map[question]bool{}}
}

// Key returns a peer's authenticated key.
func (c *ServiceChecker) Key(peer zre.ID) curve.Key { return c.guard.Key(peer) }

// Scope is like the function Scope.
func (c *ServiceChecker) Scope(key curve.Key) string { return ServiceScope(c.guard.Policy(), key) }

// Allows is like the function Allows.
func (c *ServiceChecker) Allows(key curve.Key, verb Verb, name string, body []byte) bool {
	policy := c.guard.Policy()
	if !policy.HasRules() || name == offers {
		return AllowsService(policy, key, verb, name, body)
	}
	if policy != c.policy || len(c.verdicts) >= maxVerdicts {
		c.policy = policy
		clear(c.verdicts)
	}
	q := question{key, verb, name}
	allowed, known := c.verdicts[q]
	if !known {
		allowed = AllowsService(policy, key, verb, name, nil)
		c.verdicts[q] = allowed
	}
	return allowed
}

// Check returns an *Refusal unless Allows is true. It logs refusals with rate limiting.
func (c *ServiceChecker) Check(key curve.Key, verb Verb, name string, body []byte) error {
	if c.Allows(key, verb, name, body) {
		return nil
	}
	return c.guard.Check(key, verb, name)
}
