package meshdir

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/zyre"
)

// ErrAmbiguous matches the error of Choose if a directory may or may not belong to the mesh.
var ErrAmbiguous = errors.New("the mesh is ambiguous")

// A match is how well a directory fits a mesh. Higher is better.
type match int

const (
	otherMesh match = iota
	doubtful
	moved     // its list is gone, and the keys fit
	copied    // its list has the same keys, and another path
	named     // it has the usual name
	edited    // its list has the same path, and other keys
	unchanged // its list has the same path and keys
)

// Choose returns the subdirectory of root for the mesh of cfg. It writes nothing. isEmbedded selects the names that
// package chat has always used, instead of those of the command.
func Choose(root string, cfg zyre.Config, isEmbedded bool) (*Dir, error) {
	m, err := meshOf(cfg)
	if err != nil {
		return nil, err
	}
	dirs := list(root)
	name, err := m.choose(root, dirs, m.usualName(isEmbedded))
	if err != nil {
		return nil, err
	}
	d := read(filepath.Join(root, name))
	d.mesh = m
	d.others = slices.DeleteFunc(dirs, func(other *Dir) bool { return other.name() == name })
	return d, nil
}

func (m *mesh) choose(root string, dirs []*Dir, usual string) (string, error) {
	exact := m.exactName()
	if disk.Exists(filepath.Join(root, exact)) {
		return exact, nil
	}
	best := otherMesh
	var found []*Dir
	for _, d := range dirs {
		switch fit := m.match(d, d.name() == usual); {
		case fit > best:
			best = fit
			found = []*Dir{d}
		case fit == best:
			found = append(found, d)
		}
	}
	switch {
	case best == otherMesh && slices.ContainsFunc(dirs, func(d *Dir) bool { return d.name() == usual }):
		return exact, nil
	case best == otherMesh:
		return usual, nil
	case best == doubtful || len(found) > 1:
		return "", m.ambiguous(found, filepath.Join(root, exact))
	}
	return found[0].name(), nil
}

func (m *mesh) match(d *Dir, hasUsualName bool) match {
	r := d.record
	switch {
	case !d.isRecorded():
		return m.matchUnrecorded(d, hasUsualName)
	case r.Kind != m.kind(), r.Own != m.own && !hasUsualName:
		return otherMesh
	case m.dependsOnList():
		return m.matchList(filepath.Dir(d.Path), r)
	case hasUsualName:
		return named
	}
	return moved
}

// matchList compares the keyring or known-peers file with the one that a directory was last used with.
func (m *mesh) matchList(root string, r record) match {
	shared := m.countShared(r.Keys)
	isSame := slices.Equal(m.keys, r.Keys)
	isEitherEmpty := len(m.keys) == 0 || len(r.Keys) == 0
	isInPlace := r.List == m.list || (r.RelativeList != "" && r.RelativeList == relative(root, m.list))
	isGone := !disk.Exists(r.List) && (r.RelativeList == "" || !disk.Exists(filepath.Join(root, r.RelativeList)))
	containsOther := shared > 0 && shared == min(len(m.keys), len(r.Keys))
	switch {
	case isInPlace && isSame:
		return unchanged
	case isInPlace && isEdit(shared, m.keys, r.Keys):
		return edited
	case isSame && shared > 0:
		return copied
	case isGone && (isSame || containsOther):
		return moved
	case isInPlace, shared > 0, isGone && isEitherEmpty:
		return doubtful
	}
	return otherMesh
}

// isEdit reports whether two lists share at least half of the shorter one. Unrelated meshes can have a few members
// in common.
func isEdit(shared int, a, b []curve.Key) bool { return 2*shared >= min(len(a), len(b)) }

// matchUnrecorded judges a directory of release 0.5.0 or earlier by its name, and by the keys that it has met.
func (m *mesh) matchUnrecorded(d *Dir, hasUsualName bool) match {
	met := d.contactKeys(m.secret != "" && m.hasKeyring()) // the passphrase admits keys that are not listed
	shared := m.countShared(met)
	hasOnlyStrangers := len(met) > 0 && shared == 0
	switch {
	case hasUsualName && m.hasKeyring() && !isEdit(shared, m.keys, met):
		return doubtful
	case hasUsualName:
		return named
	case m.list == "", d.name() == Open, hasOnlyStrangers:
		return otherMesh
	case m.hasKeyring() && m.cluster == "" && m.secret == "" && shared > 0 && slices.Equal(m.keys, met):
		return moved // exactly the same people
	}
	return doubtful
}

// contactKeys returns the sorted keys of the contacts in a directory without a record.
func (d *Dir) contactKeys(onlyMembers bool) (keys []curve.Key) {
	for _, contact := range d.profile.Contacts {
		if contact.Key != (curve.Key{}) && (contact.Member != "" || !onlyMembers) {
			keys = append(keys, contact.Key)
		}
	}
	return sorted(keys)
}

func (m *mesh) countShared(keys []curve.Key) (shared int) {
	for _, key := range keys {
		if _, isListed := slices.BinarySearchFunc(m.keys, key, compareKeys); isListed {
			shared++
		}
	}
	return shared
}

// ambiguous explains a doubt, and both ways to end it.
func (m *mesh) ambiguous(found []*Dir, exact string) error {
	mesh := "this mesh"
	if m.list != "" {
		mesh = "the mesh of " + m.list
	}
	var dirs []string
	for _, d := range found {
		dirs = append(dirs, d.Path+m.describe(d))
	}
	text := fmt.Sprintf("cannot tell whether the identity and history in %s belong to %s: "+
		"if they do, rename that directory to %s; to start without them, create that as an empty directory", strings.Join(dirs, " or "), mesh, exact)
	return errtext.New(text, ErrAmbiguous)
}

func (m *mesh) describe(d *Dir) string {
	switch {
	case !d.isRecorded():
		return " (its keys were not recorded)"
	case d.record.List == "":
		return ""
	}
	return fmt.Sprintf(" (last used with %s, when that had %d other keys, of which %d are listed now)",
		d.record.List, len(d.record.Keys), m.countShared(d.record.Keys))
}
