package rollout

import (
	"slices"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

// resolver finds the devices that names and roles stand for. It remembers the last result for each.
type resolver map[string][]engine.Device

// resolve returns the devices under a policy, without duplicates. role, unless it is empty, adds its
// members, of which there may be none yet. A word that the policy no longer knows keeps its devices, so
// that they are reported as missing, and the other words still follow the policy.
func (known resolver) resolve(policy *access.Policy, words []string, role string) (devices []engine.Device, err error) {
	var former []engine.Device
	for _, word := range words {
		current, err := resolveWord(policy, word)
		switch {
		case err == nil:
			known[word] = current
			devices = append(devices, current...)
		case known[word] == nil:
			return nil, err
		default:
			former = append(former, slices.DeleteFunc(slices.Clone(known[word]), func(d engine.Device) bool {
				_, isMember := policy.Member(d.Selectors[0].Key)
				return isMember && policy.IsRoster() // It was the last one to leave a role.
			})...)
		}
	}
	for _, m := range policy.WithRole(role) {
		devices = append(devices, deviceByKey(m.Name, m.Key))
	}
	isListed := map[string]bool{}
	return slices.DeleteFunc(append(devices, former...), func(d engine.Device) bool {
		isDuplicate := isListed[d.Name]
		isListed[d.Name] = true
		return isDuplicate
	}), nil
}

func resolveWord(policy *access.Policy, word string) (devices []engine.Device, err error) {
	members := slices.Concat(policy.Owners(word), policy.WithRole(word))
	switch {
	case !policy.HasNames():
		return []engine.Device{deviceByClaim(word)}, nil
	case len(members) == 0 && policy.IsRoster():
		return nil, console.Usagef("--expect %q: no member of the roster has this name or role: see zyre roster list", word)
	case len(members) == 0:
		return nil, console.Usagef("--expect %q: no key in --allow has this name", word)
	case policy.IsRoster():
		for _, m := range members {
			devices = append(devices, deviceByKey(m.Name, m.Key))
		}
		return devices, nil
	}
	var keys []curve.Key // a keyring may list several under one name
	for _, m := range members {
		keys = append(keys, m.Key)
	}
	return []engine.Device{deviceByKey(word, keys...)}, nil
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
	d := engine.Device{Name: name}
	for _, key := range keys {
		d.Selectors = append(d.Selectors, engine.Selector{Key: key})
	}
	return d
}

// deviceByClaim returns a device whose nodes claim that name or ID. A prefix of an ID does not
// match, because a name such as 1004 could be the prefix of an unrelated node.
func deviceByClaim(name string) engine.Device {
	d := engine.Device{Name: name, Selectors: []engine.Selector{{Claim: lookup.NormalName(name)}}}
	if id, err := zyre.ParseID(name); err == nil {
		d.Selectors = append(d.Selectors, engine.Selector{ID: id})
	}
	return d
}
