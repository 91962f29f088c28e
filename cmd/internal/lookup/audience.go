package lookup

import (
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/naming"
	"github.com/zyremesh/go-zyre/zyre"
)

// A Match says whether a pending node is a recipient of a command.
type Match uint8

// The values of Match.
const (
	No    Match = iota
	Maybe       // the node has not said enough about itself
	Yes
)

// An Audience recognizes the recipients of a command among the pending nodes. It must not keep its argument.
type Audience func(*hooks.Pending) Match

// of is like calling a, which may be nil.
func (a Audience) of(p *hooks.Pending) Match {
	switch {
	case a != nil:
		return a(p)
	case p.Kind == hooks.PendingFilters:
		return No
	}
	return Maybe
}

func matchIf(isRecipient bool) Match {
	if isRecipient {
		return Yes
	}
	return No
}

// WithGroups returns the audience of the nodes for whose groups isRecipient returns true.
func WithGroups(isRecipient func(groups []string) bool) Audience {
	return func(p *hooks.Pending) Match {
		switch {
		case p.Kind == hooks.PendingFilters:
			return No
		case !p.HasHello:
			return Maybe
		}
		return matchIf(isRecipient(p.Groups))
	}
}

// InGroup returns the audience of a group, in any spelling that SameName accepts.
func InGroup(group string) Audience {
	isGroup := func(g string) bool { return g == group || SameName(g, group) }
	return WithGroups(func(groups []string) bool { return slices.ContainsFunc(groups, isGroup) })
}

// Subscribers is the audience of a topic message.
func Subscribers(p *hooks.Pending) Match {
	if p.Kind == hooks.PendingFilters || !p.HasHello {
		return Maybe
	}
	return matchIf(slices.Contains(p.Groups, naming.TopicGroup))
}

// Called returns the audience of the nodes that FindNodes would find for who.
func Called(node *zyre.Node, who string) Audience {
	id, notID := zyre.ParseID(who)
	return func(p *hooks.Pending) Match {
		policy := hooks.Guard(node).Policy()
		isMember := policy.IsReserved(who)
		switch {
		case p.Kind == hooks.PendingFilters:
			return No
		case isMember && !p.Key.IsZero():
			return matchIf(policy.HasName(p.Key, who))
		case isMember:
			return Maybe
		case notID == nil && !p.ID.IsZero():
			return matchIf(p.ID == id)
		case !p.HasHello:
			return Maybe
		}
		hasPrefix := len(who) >= MinPrefix && strings.HasPrefix(p.ID.String(), strings.ToUpper(who))
		return matchIf(hasPrefix || SameName(p.Name, who))
	}
}

// Certain returns the part of an audience that is known to belong to it.
func Certain(a Audience) Audience {
	return func(p *hooks.Pending) Match { return matchIf(a.of(p) == Yes) }
}

// WithoutSilent returns an audience that, once node has a peer, omits the unidentified nodes whose silence a
// slow link would not explain.
func WithoutSilent(node *zyre.Node, a Audience) Audience {
	return func(p *hooks.Pending) Match {
		isSilent := !p.HasHello && (p.MayBeOffline || p.Silence >= slowPlainDial)
		if isSilent && node.Stats().Peers > 0 {
			return No
		}
		return a.of(p)
	}
}

// ScopeOf returns the scope of a command that addresses all nodes that who refers to.
func ScopeOf(node *zyre.Node, who string) Scope {
	if hooks.Guard(node).Policy().IsReserved(who) {
		return AllNamed
	}
	return Named
}
