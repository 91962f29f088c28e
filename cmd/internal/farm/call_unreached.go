package farm

import (
	"fmt"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

// warnOfUnreached writes warnings about the members that a call to these instances misses.
func (r *callRequest) warnOfUnreached(instances []zyre.Peer) {
	node := r.Mesh.Node()
	offline, idle := r.unreachedMembers(instances)
	var late []string
	present, _ := r.instances(r.Body)
	for _, p := range present {
		who, _ := node.Identity(p.ID)
		if i, isListed := slices.BinarySearch(idle, who.Name); isListed {
			late = append(late, who.Name)
			idle = slices.Delete(idle, i, i+1)
		}
	}
	slices.Sort(late)
	warn := func(reason string, names []string, hint string) {
		if len(names) > 0 {
			lookup.Warn(r.Stderr, "not called, because "+reason+": "+console.Escape(strings.Join(names, ", "))+hint)
		}
	}
	warn("they are not connected", offline, lookup.LeafHint(node))
	warn(fmt.Sprintf("they do not offer %q", r.baseName()), idle, "")
	warn("they appeared after the call", late, "")
}

// unreachedMembers returns the sorted names of the members that are expected to offer the service, but
// have none of the instances. A member is expected if a rule other than "*" lets it serve, or if it may
// serve and resembles an instance: they share a role, or neither has one. The owner is usually
// a workstation, so the lack of a role does not make it a device.
func (r *callRequest) unreachedMembers(instances []zyre.Peer) (offline, idle []string) {
	node := r.Mesh.Node()
	guard := hooks.Guard(node)
	policy := guard.Policy()
	if !policy.HasNames() {
		return nil, nil
	}
	membersOf := func(peers []zyre.Peer) map[string]access.Member {
		members := map[string]access.Member{} // by name, because a keyring may list several keys for one
		for _, p := range peers {
			m, _ := policy.Member(console.KeyOf(node, p.Headers))
			members[m.Name] = m
		}
		return members
	}
	reached, online := membersOf(instances), membersOf(node.Peers())
	isServing := map[string]bool{} // by role
	servesWithoutRole := false
	for _, m := range reached {
		servesWithoutRole = servesWithoutRole || len(m.Roles) == 0
		for _, role := range m.Roles {
			isServing[role] = true
		}
	}
	owner := ownerKey(guard)
	mayServe := func(key curve.Key) bool { return access.AllowsService(policy, key, access.Serve, r.Service, r.Body) }
	for _, m := range policy.Members() {
		_, isReached := reached[m.Name]
		if isReached || m.Name == "" || m.Key == guard.Self().Key || !mayServe(m.Key) {
			continue
		}
		_, isOnline := online[m.Name]
		hasOwnRule := policy.HasRules() && !policy.Allows(m.Key, access.Serve, "*")
		isExpected := hasOwnRule || slices.ContainsFunc(m.Roles, func(role string) bool { return isServing[role] })
		mayBeDevice := servesWithoutRole && len(m.Roles) == 0 && m.Key != owner
		mayBeMissing := isExpected || mayBeDevice
		switch {
		case isOnline && isExpected:
			idle = append(idle, m.Name)
		case !isOnline && mayBeMissing:
			offline = append(offline, m.Name)
		}
	}
	slices.Sort(offline)
	slices.Sort(idle)
	return slices.Compact(offline), idle
}

// ownerKey returns the key of the roster's owner, or the zero key without a roster.
func ownerKey(guard *access.Guard) curve.Key {
	source, hasRoster := guard.Roster().(interface{ Enforced() *rosterfile.Roster })
	if !hasRoster {
		return curve.Key{}
	}
	return source.Enforced().Members[0].Key
}
