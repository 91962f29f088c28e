package rollout

import (
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// SplitExpected splits the comma-separated values of --expect into names and roles.
func SplitExpected(values []string) (words []string, err error) {
	for _, value := range values {
		for word := range strings.SplitSeq(value, ",") {
			word = strings.TrimSpace(word)
			if word == "" {
				return nil, console.Usagef("--expect %q: a name is empty", value)
			}
			words = append(words, word)
		}
	}
	return words, nil
}

// resolve returns the devices that names and roles stand for under a policy, without duplicates.
// role, unless it is empty, adds its members, of which there may be none yet.
func resolve(policy *access.Policy, words []string, role string) (devices []engine.Device, err error) {
	add := func(d engine.Device) {
		if !slices.ContainsFunc(devices, func(other engine.Device) bool { return other.Name == d.Name }) {
			devices = append(devices, d)
		}
	}
	for _, word := range words {
		members := slices.Concat(policy.Owners(word), policy.WithRole(word))
		switch {
		case !policy.HasNames():
			add(deviceByClaim(word))
		case len(members) == 0 && policy.IsRoster():
			return nil, console.Usagef("--expect %q: no member of the roster has this name or role: see zyre roster list", word)
		case len(members) == 0:
			return nil, console.Usagef("--expect %q: no key in --allow has this name", word)
		case policy.IsRoster():
			for _, m := range members {
				add(deviceByKey(m.Name, m.Key))
			}
		default: // a keyring may list several keys under one name
			var keys []curve.Key
			for _, m := range members {
				keys = append(keys, m.Key)
			}
			add(deviceByKey(word, keys...))
		}
	}
	for _, m := range policy.WithRole(role) {
		add(deviceByKey(m.Name, m.Key))
	}
	return devices, nil
}

// checkRole returns an error if the role of a plan cannot get the files. A standing offer may wait
// for the first member.
func checkRole(policy *access.Policy, plan Plan) error {
	switch {
	case !policy.IsRoster():
		return console.Usagef("--role needs a roster, which assigns the roles: pass --roster, or use --group")
	case len(policy.WithRole(plan.Role)) > 0:
	case !plan.Stay:
		return console.Usagef("--role %q: no member of the roster has this role: see zyre roster list", plan.Role)
	case plan.Logger != nil:
		plan.Logger.Warn("no member of the roster has this role yet: see zyre roster list", "role", plan.Role)
	}
	return nil
}

// hasRole reports whether the owner of key currently has the role. Every key has the empty role.
func hasRole(node *zyre.Node, key curve.Key, role string) bool {
	return role == "" || hooks.Guard(node).Policy().HasRole(key, role)
}

// deviceByKey returns a device whose nodes authenticate with one of the keys.
func deviceByKey(name string, keys ...curve.Key) engine.Device {
	return engine.Device{Name: name, Matches: func(p *engine.Peer) bool { return slices.Contains(keys, p.Key) }}
}

// deviceByClaim returns a device whose nodes claim that name or ID. A prefix of an ID does not
// match, because a name such as 1004 could be the prefix of an unrelated node.
func deviceByClaim(name string) engine.Device {
	id, err := zyre.ParseID(name)
	return engine.Device{Name: name, Matches: func(p *engine.Peer) bool {
		hasID := err == nil && p.ID == id
		return hasID || lookup.SameName(p.Name, name)
	}}
}
