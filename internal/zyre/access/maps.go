package access

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/curve"
)

// MapRights describes one key's permissions on one shared map under one policy. Map names cannot
// contain a slash, so a key of one map is never mistaken for a key of another.
type MapRights struct {
	policy *Policy
	key    curve.Key
	name   string
	keeps  bool
}

// OnMap returns the rights of the owner of key on the map with that name.
func (p *Policy) OnMap(key curve.Key, name string) MapRights {
	return MapRights{policy: p, key: key, name: name, keeps: p.Allows(key, Keep, name)}
}

// Keeps reports whether the member has the keep permission, which covers every key of the map.
func (r MapRights) Keeps() bool { return r.keeps }

// Writes reports whether the member may write a key of the map.
func (r MapRights) Writes(key string) bool {
	return r.keeps || r.policy.Allows(r.key, Write, r.name+"/"+key)
}

// WritesBelow reports whether the member may write any key that begins with prefix.
func (r MapRights) WritesBelow(prefix string) bool {
	return r.keeps || r.policy.AllowsBelow(r.key, Write, r.name+"/"+prefix)
}

// Refusal returns the error for a key that the member may not write.
func (r MapRights) Refusal(key string) error {
	m, _ := r.policy.Member(r.key)
	return &Refusal{Member: m.String(), Verb: Write, Object: r.name + "/" + key}
}

// Summary returns a short fingerprint of the rights. It changes when they do, and is the same on all
// nodes that have the same rules.
func (r MapRights) Summary() string {
	switch {
	case r.keeps:
		return "keep"
	case !r.WritesBelow(""):
		return "none"
	}
	m := r.policy.members[r.key]
	var objects []string
	for _, who := range m.words {
		for _, p := range r.policy.grants[grantee{who, Write}] {
			if p.matchesBelow(m.Name, r.name+"/") {
				objects = append(objects, strings.ReplaceAll(strings.Join(p.parts, Any), ownName, m.Name))
			}
		}
	}
	slices.Sort(objects)
	sum := sha256.Sum256([]byte(strings.Join(slices.Compact(objects), "\n")))
	return hex.EncodeToString(sum[:8])
}
