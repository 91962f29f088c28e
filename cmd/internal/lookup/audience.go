package lookup

import (
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/zyre"
)

func matchIf(isRecipient bool) waitrule.Match {
	if isRecipient {
		return waitrule.Yes
	}
	return waitrule.No
}

// WithGroups returns the audience of the nodes for whose groups isRecipient returns true.
func WithGroups(isRecipient func(groups []string) bool) waitrule.Audience {
	return func(p *hooks.Pending) waitrule.Match {
		switch {
		case p.Kind == hooks.PendingFilters:
			return waitrule.No
		case !p.HasHello:
			return waitrule.Maybe
		}
		return matchIf(isRecipient(p.Groups))
	}
}

// InGroup returns the audience of a group, in any spelling that SameName accepts.
func InGroup(group string) waitrule.Audience {
	isGroup := func(g string) bool { return g == group || SameName(g, group) }
	return WithGroups(func(groups []string) bool { return slices.ContainsFunc(groups, isGroup) })
}

// Subscribers is the audience of a topic message.
func Subscribers(p *hooks.Pending) waitrule.Match {
	if p.Kind == hooks.PendingFilters || !p.HasHello {
		return waitrule.Maybe
	}
	return matchIf(slices.Contains(p.Groups, naming.TopicGroup))
}

// Called returns the audience of the nodes that FindNodes would find for who.
func Called(node *zyre.Node, who string) waitrule.Audience {
	id, notID := zyre.ParseID(who)
	return func(p *hooks.Pending) waitrule.Match {
		policy := hooks.Guard(node).Policy()
		isMember := policy.IsReserved(who)
		switch {
		case p.Kind == hooks.PendingFilters:
			return waitrule.No
		case isMember && !p.Key.IsZero():
			return matchIf(policy.HasName(p.Key, who))
		case isMember:
			return waitrule.Maybe
		case notID == nil && !p.ID.IsZero():
			return matchIf(p.ID == id)
		case !p.HasHello:
			return waitrule.Maybe
		}
		hasPrefix := len(who) >= MinPrefix && strings.HasPrefix(p.ID.String(), strings.ToUpper(who))
		return matchIf(hasPrefix || SameName(p.Name, who))
	}
}

// Certain returns the part of an audience that is known to belong to it.
func Certain(a waitrule.Audience) waitrule.Audience {
	return func(p *hooks.Pending) waitrule.Match { return matchIf(a.Of(p) == waitrule.Yes) }
}

// WithoutSilent returns an audience that, once node has a peer, omits the unidentified nodes whose silence a
// slow link would not explain.
func WithoutSilent(node *zyre.Node, a waitrule.Audience) waitrule.Audience {
	return func(p *hooks.Pending) waitrule.Match {
		isSilent := !p.HasHello && (p.MayBeOffline || p.Silence >= slowPlainDial)
		if isSilent && node.Stats().Peers > 0 {
			return waitrule.No
		}
		return a.Of(p)
	}
}

// ScopeOf returns the scope of a command that addresses all nodes that who refers to.
func ScopeOf(node *zyre.Node, who string) waitrule.Scope {
	if hooks.Guard(node).Policy().IsReserved(who) {
		return waitrule.AllNamed
	}
	return ScopeOfOne(node, who)
}

// ScopeOfOne returns the scope of a command that picks one node for who. A full ID cannot become ambiguous, so
// other nodes matter only with a roster: they may have a newer one, which removes the recipient.
func ScopeOfOne(node *zyre.Node, who string) waitrule.Scope {
	policy := hooks.Guard(node).Policy()
	if _, notID := zyre.ParseID(who); notID != nil || policy.IsRoster() || policy.IsReserved(who) {
		return waitrule.Named
	}
	return waitrule.One
}
