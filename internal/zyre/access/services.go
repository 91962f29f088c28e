package access

import (
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/curve"
)

// IsCurrent reports whether a listed key has that name. Unlike IsReserved, it is false for the name
// of a removed member.
func (p *Policy) IsCurrent(name string) bool { return p != nil && len(p.names[Fold(name)]) > 0 }

// AllowsEndpoint reports whether a rule with a dot in its object grants the owner of key any endpoint
// of a service.
func (p *Policy) AllowsEndpoint(key curve.Key, verb Verb, service string) bool {
	hasDot := func(part string) bool { return strings.Contains(part, ".") }
	return p.search(key, verb, service+".", func(object *pattern, name, prefix string) bool {
		return slices.ContainsFunc(object.parts, hasDot) && object.matchesBelow(name, prefix)
	})
}
