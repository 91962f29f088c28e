package servicerules

import (
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/zre"
)

// maxVerdicts limits the cache of a Checker, because peers choose the names.
const maxVerdicts = 4096

// Checker applies the current rules of a node. It caches its verdicts until the rules change, so the cost of a
// call does not depend on the number of rules. It is not safe for concurrent use.
type Checker struct {
	guard    *access.Guard
	policy   *access.Policy // of the verdicts
	verdicts map[question]bool
}

type question struct {
	key  curve.Key
	verb access.Verb
	name string
}

// NewChecker returns a Checker for the node of g.
func NewChecker(g *access.Guard) *Checker {
	return &Checker{guard: g, verdicts: map[question]bool{}}
}

// Key returns a peer's authenticated key.
func (c *Checker) Key(peer zre.ID) curve.Key { return c.guard.Key(peer) }

// Scope is like the function Scope.
func (c *Checker) Scope(key curve.Key) string { return Scope(c.guard.Policy(), key) }

// Allows is like the function Allows.
func (c *Checker) Allows(key curve.Key, verb access.Verb, name string, body []byte) bool {
	policy := c.guard.Policy()
	if !policy.HasRules() || name == offers {
		return Allows(policy, key, verb, name, body)
	}
	if policy != c.policy || len(c.verdicts) >= maxVerdicts {
		c.policy = policy
		clear(c.verdicts)
	}
	q := question{key, verb, name}
	allowed, known := c.verdicts[q]
	if !known {
		allowed = Allows(policy, key, verb, name, nil)
		c.verdicts[q] = allowed
	}
	return allowed
}

// Check returns an *access.Refusal unless Allows is true. It logs refusals with rate limiting.
func (c *Checker) Check(key curve.Key, verb access.Verb, name string, body []byte) error {
	if c.Allows(key, verb, name, body) {
		return nil
	}
	return c.guard.Check(key, verb, name)
}
