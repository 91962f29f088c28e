package meshdir

import (
	"cmp"
	"path/filepath"
	"slices"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/zyre"
)

// The methods in this file are for the result of Choose, after it has been claimed.

// Predecessors returns the directories that still have the user's notes and Settings, although the passphrase has
// changed since. They are in the order of privateFirst.
func (d *Dir) Predecessors() []*Dir {
	return d.privateFirst(d.filter(func(other *Dir) bool { return d.isInFamily(other) && other.record.Passed == nil }))
}

// Earlier returns the directories whose histories the user can read in this one, most recently used first. A mesh
// that admits everybody has none.
func (d *Dir) Earlier() []*Dir {
	if !d.IsPrivate() {
		return nil
	}
	return d.filter(func(other *Dir) bool { return d.isInFamily(other) || d.follows(other) })
}

// rank returns record.Rank for Claim.
func (d *Dir) rank() int {
	if !d.IsNew && !d.IsChosen {
		return d.record.Rank
	}
	highest := 0
	for _, other := range d.others {
		highest = max(highest, other.record.Rank)
	}
	return highest + 1
}

// IsReplacedBy reports whether both meshes are private, and the user has chosen the related one later than this one.
// Merely running in a mesh again does not change that, because a stale login item does so too.
func (d *Dir) IsReplacedBy(other *Dir) bool {
	if !d.IsPrivate() || d.IsOpenRelative(other) || d.follows(other) {
		return false
	}
	return cmp.Or(cmp.Compare(other.record.Rank, d.record.Rank), other.created.Compare(d.created)) > 0
}

// ContactsLeftBehind returns the nodes that the user knew in the encrypted meshes that this one has replaced.
func (d *Dir) ContactsLeftBehind() map[zyre.ID]bool {
	nodes := map[zyre.ID]bool{}
	for _, other := range slices.DeleteFunc(d.Earlier(), d.IsReplacedBy) {
		for _, contact := range other.profile.Contacts {
			nodes[contact.Node] = contact.Key != curve.Key{}
		}
	}
	return nodes
}

// Previous returns the directory that the user has left for this one with this start, or nil.
func (d *Dir) Previous() *Dir {
	found := d.filter(func(other *Dir) bool {
		if d.IsNew {
			return d.isInFamily(other) || d.follows(other)
		}
		return d.isInFamily(other) && other.saved.After(d.saved)
	})
	found = d.privateFirst(found)
	// The mark decides before the time, which copying a directory changes.
	if i := slices.IndexFunc(found, func(other *Dir) bool { return other.record.Passed == nil }); i >= 0 {
		return found[i]
	}
	return nil
}

// privateFirst moves the meshes that admit everybody to the end, so that one unencrypted run does not decide what a
// new passphrase inherits. Otherwise, the most recently used one stays first.
func (d *Dir) privateFirst(dirs []*Dir) []*Dir {
	slices.SortStableFunc(dirs, func(a, b *Dir) int { return order.FalseFirst(d.IsOpenRelative(a), d.IsOpenRelative(b)) })
	return dirs
}

// IsOpenRelative reports whether the mesh of a related directory admits everybody.
func (d *Dir) IsOpenRelative(other *Dir) bool {
	plain := mesh{cluster: d.mesh.cluster}
	anyKey := mesh{cluster: d.mesh.cluster, security: &zyre.Security{Allow: zyre.AllowAny}}
	return other.name() == Open || other.record.Kind == plain.kind() || other.record.Kind == anyKey.kind()
}

// IsGuessed reports whether the mesh of a related directory is unknown, so that it may be in another cluster.
func (d *Dir) IsGuessed() bool { return !d.isRecorded() && d.name() != Open }

// isReturn reports whether the user has left the directory since its last run. Claim calls it with the old record.
// isCertain is false if that may only seem so, because a copy has changed the times of the files.
func (d *Dir) isReturn() (isReturn, isCertain bool) {
	// A roster sets no mark, and neither does a move that has failed or had no history.
	successors := d.filter(func(other *Dir) bool {
		isNewer := other.saved.After(d.saved)
		if other.follows(d) {
			return isNewer || !d.record.WasLeft
		}
		isRelative := other.family() == d.mesh.family() && !d.mesh.dependsOnList() // a family can have several lists
		return isNewer && isRelative && !d.IsOpenRelative(other)
	})
	if isLeft := d.record.Passed != nil; isLeft || d.IsNew {
		return isLeft, isLeft
	}
	return len(successors) > 0, slices.ContainsFunc(successors, func(other *Dir) bool { return other.record.Passed == nil })
}

// IsPrivate reports whether the mesh is encrypted, and does not admit everybody.
func (d *Dir) IsPrivate() bool {
	m := d.mesh
	return m.secret != "" || (m.security != nil && m.admission() != "any")
}

// filter returns the other directories in which a chat has run, and that match.
func (d *Dir) filter(matches func(*Dir) bool) []*Dir {
	return slices.DeleteFunc(slices.Clone(d.others), func(other *Dir) bool { return other.IsNew || !matches(other) })
}

// isInFamily reports whether another mesh differs only in its passphrase, or in having one.
func (d *Dir) isInFamily(other *Dir) bool {
	if other.family() == "" {
		// Release 0.5.0 has left no record. A roster or keyring would have left authenticated names.
		hasNewPassphrase := d.IsNew && d.mesh.secret != ""
		hadOnlyPassphrase := other.profile.Name != "" && len(other.contactKeys(true)) == 0
		return other == d.others[0] && hasNewPassphrase && hadOnlyPassphrase
	}
	hasOtherList := other.record.List != "" && d.mesh.matchList(filepath.Dir(d.Path), other.record) == otherMesh
	return other.family() == d.record.Family && other.record.Kind != d.record.Kind && !hasOtherList
}

// family returns "" if it is unknown.
func (d *Dir) family() string {
	if d.record.Family == "" && d.name() == Open {
		return new(mesh).family()
	}
	return d.record.Family
}

func (d *Dir) follows(other *Dir) bool { return slices.Contains(d.record.Follows, other.name()) }

// chooseFollowed returns record.Follows for a roster: the meshes of its cluster that have at most a passphrase,
// unless the user has already left them for another roster. The result is not nil.
func (d *Dir) chooseFollowed() []string {
	names := []string{}
	plain := mesh{cluster: d.mesh.cluster}
	for _, old := range d.others {
		isRival := func(other *Dir) bool { return other.follows(old) && other.family() != d.mesh.family() }
		if old.family() == plain.family() && !slices.ContainsFunc(d.others, isRival) {
			names = append(names, old.name())
		}
	}
	return names
}
