package access

import (
	"encoding/hex"
	"maps"
	"slices"

	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/curve"
)

// Member is the owner of a key. Its Roles are shared, and must not be changed.
type Member struct {
	Key   curve.Key
	Name  string // empty if the key is not listed with a name
	Roles []string
}

// String returns the member's name, or a prefix of its key if it has no name.
//
//go:noinline // saves space
func (m Member) String() string {
	if m.Name != "" {
		return m.Name
	}
	return "key-" + hex.EncodeToString(m.Key[:4])
}

// Policy holds the members and rules of a keyring or roster. It is immutable. A nil Policy has no
// members and no rules.
type Policy struct {
	roster  bool
	members map[curve.Key]*member
	names   map[string][]owner // by folded name; a former member's name has no owners
	roles   map[string]bool    // folded
	grants  map[grantee][]pattern
}

type member struct {
	Member
	words []string // Any, and the folded name and roles
}

// owner is a key with one of its names, as the list spells it.
type owner struct {
	key  curve.Key
	name string
}

// grantee is the first two columns of a rule: a folded name or role (or Any), and a verb.
type grantee struct {
	who  string
	verb Verb
}

// OfKeyring returns the policy for a list of keys. A name may have several keys, and a key may have
// several names, in which case Member returns the first.
func OfKeyring(list []curve.Listed) *Policy {
	p := &Policy{members: make(map[curve.Key]*member, len(list)), names: map[string][]owner{}}
	for _, l := range list {
		if m := p.members[l.Key]; m == nil || m.Name == "" {
			p.members[l.Key] = &member{Key: l.Key, Name: l.Name}
		}
		if word := Fold(l.Name); word != "" {
			p.names[word] = append(p.names[word], owner{l.Key, l.Name})
		}
	}
	return p
}

// OfRoster returns the policy for a roster. The names in former are reserved: no key can use them.
func OfRoster(members []Member, former []string, rules []Rule) *Policy {
	p := &Policy{
		roster: true, members: make(map[curve.Key]*member, len(members)), names: make(map[string][]owner, len(members)),
		roles: map[string]bool{}, grants: map[grantee][]pattern{},
	}
	for _, name := range former {
		p.names[Fold(name)] = nil
	}
	for _, m := range members {
		name := Fold(m.Name)
		p.names[name] = []owner{{m.Key, m.Name}}
		words := []string{Any, name}
		for _, role := range m.Roles {
			role = Fold(role)
			p.roles[role] = true
			words = append(words, role)
		}
		p.members[m.Key] = &member{m, words}
	}
	for _, rule := range rules {
		p.grant(rule)
	}
	return p
}

func (p *Policy) grant(rule Rule) {
	for _, verb := range verbs {
		if rule.Verb != verb && rule.Verb != Any {
			continue
		}
		to := grantee{Fold(rule.Who), verb}
		for _, object := range rule.Objects {
			p.grants[to] = append(p.grants[to], newPattern(verb, object))
			if verb == Write {
				p.grantTopics(to.who, object)
			}
		}
	}
}

// IsRoster reports whether the policy comes from a roster, in which every key has a name.
func (p *Policy) IsRoster() bool { return p != nil && p.roster }

// RosterSize returns the number of members, or 0 without a roster.
func (p *Policy) RosterSize() int {
	if !p.IsRoster() {
		return 0
	}
	return len(p.members)
}

// HasRules reports whether the policy has rules, and so may deny an action.
func (p *Policy) HasRules() bool { return p != nil && len(p.grants) > 0 }

// Member returns the owner of key, and whether the key is listed.
func (p *Policy) Member(key curve.Key) (Member, bool) {
	if p != nil && p.members[key] != nil {
		return p.members[key].Member, true
	}
	return Member{Key: key}, false
}

// IsReserved reports whether name is reserved for specific keys, because it belongs or belonged to a
// member.
func (p *Policy) IsReserved(name string) bool {
	if p == nil || len(p.names) == 0 {
		return false
	}
	_, ok := p.names[Fold(name)]
	return ok
}

// IsRole reports whether any member has the role.
func (p *Policy) IsRole(role string) bool { return p.IsRoster() && p.roles[Fold(role)] }

// HasName reports whether key is listed under name. If several names in a keyring fold to the same
// form, an exact match takes precedence.
func (p *Policy) HasName(key curve.Key, name string) bool {
	if p == nil {
		return false
	}
	owners := p.names[Fold(name)]
	if slices.ContainsFunc(owners, func(o owner) bool { return o.name == name }) {
		return slices.Contains(owners, owner{key, name})
	}
	return slices.ContainsFunc(owners, func(o owner) bool { return o.key == key })
}

// Owners returns the members for whose keys HasName is true.
func (p *Policy) Owners(name string) (members []Member) {
	if p == nil {
		return nil
	}
	for _, o := range p.names[Fold(name)] {
		isListed := slices.ContainsFunc(members, func(m Member) bool { return m.Key == o.key })
		if p.HasName(o.key, name) && !isListed {
			members = append(members, p.members[o.key].Member)
		}
	}
	return members
}

// HasRole reports whether the owner of key has that role.
func (p *Policy) HasRole(key curve.Key, role string) bool {
	if !p.IsRoster() || p.members[key] == nil {
		return false
	}
	return slices.Contains(p.members[key].words[2:], Fold(role))
}

// WithRole returns the members that have a role, sorted by name.
func (p *Policy) WithRole(role string) (members []Member) {
	if !p.IsRole(role) {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(p.names)) {
		for _, o := range p.names[name] {
			if p.HasRole(o.key, role) {
				members = append(members, p.members[o.key].Member)
			}
		}
	}
	return members
}

// HasNames reports whether any key is listed with a name.
func (p *Policy) HasNames() bool { return p != nil && len(p.names) > 0 }

// ShownName returns the name to display for a node that authenticated with key, and announces claim
// as its name. The result is claim, unless that is a name or role that belongs only to other keys.
func (p *Policy) ShownName(key curve.Key, claim string) string {
	if p == nil || len(p.names) == 0 {
		return claim
	}
	isTaken := p.IsReserved(claim) || p.IsRole(claim)
	if !isTaken || p.HasName(key, claim) || p.HasRole(key, claim) {
		return claim
	}
	m, _ := p.Member(key)
	return m.String()
}

// Allows reports whether the owner of key may perform verb on object. A roster denies everything to
// unlisted keys. Keep on a map implies Write on all its keys, but the caller must check that
// separately.
func (p *Policy) Allows(key curve.Key, verb Verb, object string) bool {
	return p.search(key, verb, object, (*pattern).matches)
}

// AllowsBelow reports whether Allows is true for any object that begins with prefix.
func (p *Policy) AllowsBelow(key curve.Key, verb Verb, prefix string) bool {
	return p.search(key, verb, prefix, (*pattern).matchesBelow)
}

func (p *Policy) search(key curve.Key, verb Verb, object string, match func(p *pattern, name, object string) bool) bool {
	if !p.IsRoster() {
		return true
	}
	m := p.members[key]
	if m == nil || !p.HasRules() {
		return m != nil
	}
	object = norm.NFC.String(object)
	for _, who := range m.words {
		patterns := p.grants[grantee{who, verb}]
		for i := range patterns {
			if match(&patterns[i], m.Name, object) {
				return true
			}
		}
	}
	return false
}
