package rollout

import (
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
	"github.com/zyremesh/go-zyre/zyre"
)

// device is a receiver that the user expects.
type device struct {
	name string
	keys []curve.Key // that prove the name; empty if it is only a claim
}

// is reports whether a peer that has proved key is a node of the device. The first digits of an ID
// do not count, because another node may have the digits of a name such as 1004.
func (d *device) is(p *zyre.Peer, key curve.Key) bool {
	if len(d.keys) > 0 {
		return slices.Contains(d.keys, key)
	}
	id, err := zyre.ParseID(d.name)
	return err == nil && id == p.ID || lookup.SameName(p.Name, d.name)
}

// SplitExpected returns the words in the values of --expect.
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

// resolve returns the devices that words mean under a policy, each once.
func resolve(policy *access.Policy, words []string) (devices []device, err error) {
	add := func(d device) {
		if !slices.ContainsFunc(devices, func(other device) bool { return other.name == d.name }) {
			devices = append(devices, d)
		}
	}
	for _, word := range words {
		members := slices.Concat(policy.Owners(word), policy.WithRole(word))
		switch {
		case !policy.HasNames():
			add(device{name: word})
		case len(members) == 0 && policy.IsRoster():
			return nil, console.Usagef("--expect %q: no member of the roster has this name or role: see zyre roster list", word)
		case len(members) == 0:
			return nil, console.Usagef("--expect %q: no key in --allow has this name", word)
		case policy.IsRoster():
			for _, m := range members {
				add(device{m.Name, []curve.Key{m.Key}})
			}
		default: // a keyring may have several keys for one name
			d := device{name: word}
			for _, m := range members {
				d.keys = append(d.keys, m.Key)
			}
			add(d)
		}
	}
	return devices, nil
}
