//go:build linux

package disk

import (
	"io/fs"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// A fakeFile belongs to a user who may assign only some groups.
type fakeFile struct {
	Access
	permitted []int
	isRoot    bool
	states    []Access // after each call
}

func (f *fakeFile) Chmod(mode fs.FileMode) error {
	f.Mode = f.Mode.Type() | mode
	f.states = append(f.states, f.Access)
	return nil
}

func (f *fakeFile) Chown(user, group int) error {
	switch {
	case user >= 0 && f.isRoot:
		f.User = user
	case group >= 0 && (f.isRoot || slices.Contains(f.permitted, group)):
		f.Group = group
	default:
		return fs.ErrPermission
	}
	f.states = append(f.states, f.Access)
	return nil
}

func TestGroupPermissionsNeverPassToAnotherGroup(t *testing.T) {
	const me, ann = 70_000, 70_001                      // users
	const team, staff, foreign = 70_002, 70_003, 70_004 // groups; the user is not in the last
	own := ownGroup()
	with := func(mode fs.FileMode, group int) Access { return Access{mode, me, group} }
	setgid := with(fs.ModeDir|fs.ModeSetgid|0o775, staff)
	mirror := func(mode fs.FileMode, group int) Copy { return Copy{Source: with(mode, group), IsMirror: true} }
	update := func(old Access) Copy { return Copy{Source: old, Replaced: &old} }
	replacing := func(c Copy, old Access) Copy {
		c.Replaced = &old
		return c
	}
	inSetgid := func(c Copy) Copy {
		c.Dir = setgid
		return c
	}
	fresh, leaked := with(0o600, own), with(0o660, own)
	for _, c := range []struct {
		name      string
		rule      Copy
		isRoot    bool
		has, want Access
	}{
		{"new file", Copy{Source: with(0o664, AnyGroup)}, false, fresh, with(0o664, own)},
		{"new file, setgid", inSetgid(Copy{Source: with(0o664, AnyGroup)}), false, fresh, with(0o664, staff)},
		{"new file, only the root is setgid", Copy{Source: with(0o664, AnyGroup)}, false, with(0o600, staff), with(0o664, own)},
		{"update", update(with(0o640, team)), false, fresh, with(0o640, team)},
		{"update, setgid", inSetgid(update(with(0o640, team))), false, fresh, with(0o640, team)},
		{"update, foreign group", update(with(0o675, foreign)), false, fresh, with(0o655, own)},
		{"update, other owner", update(Access{0o640, ann, team}), false, fresh, with(0o640, team)},
		{"update by root", update(Access{0o640, ann, foreign}), true, fresh, Access{0o640, ann, foreign}},
		{"claim", Copy{Source: with(0o640, team)}, true, fresh, with(0o600, own)},
		{"claim of the same group", Copy{Source: with(0o640, own)}, false, fresh, with(0o640, own)},
		{"claim of the old group", replacing(Copy{Source: with(0o660, team)}, with(0o600, team)), false, fresh, with(0o660, team)},
		{"claim of another group", replacing(Copy{Source: with(0o664, team)}, with(0o600, staff)), false, fresh, with(0o644, staff)},
		{"mirror", mirror(0o640, team), false, fresh, with(0o640, team)},
		{"mirror, foreign group", mirror(0o640, foreign), false, fresh, with(0o600, own)},
		{"mirror, new group", replacing(mirror(0o640, team), with(0o640, staff)), false, fresh, with(0o640, team)},
		{"mirror, back to the primary group", replacing(mirror(0o644, AnyGroup), with(0o640, team)), false, fresh, with(0o644, own)},
		{"mirror, setgid", inSetgid(mirror(0o664, team)), false, fresh, with(0o644, staff)},
		{"mirror, setgid of the same group", inSetgid(mirror(0o660, staff)), false, fresh, with(0o660, staff)},
		{"existing mirror", replacing(mirror(0o640, team), leaked), false, leaked, with(0o640, team)},
		{"existing mirror, foreign group", replacing(mirror(0o660, foreign), leaked), false, leaked, with(0o600, own)},
		{"existing mirror, setgid", inSetgid(mirror(0o660, team)), false, leaked, with(0o600, staff)},
		{"setgid directory", inSetgid(mirror(0o750, staff)), false, setgid, with(fs.ModeDir|fs.ModeSetgid|0o750, staff)},
	} {
		file := &fakeFile{Access: c.has, permitted: []int{own, team, staff}, isRoot: c.isRoot}
		got, err := c.rule.Apply(file, c.has)
		check.NoError(t, err)
		check.Equal(t, c.name+": the access", file.Access, c.want)
		check.Equal(t, c.name+": the returned access", got, c.want)
		for _, state := range file.states {
			if state.Group != c.has.Group && state.Mode&groupBits&^c.want.Mode != 0 {
				t.Errorf("%s: for a moment, the access was %+v", c.name, state)
			}
		}
		file.states = nil
		_, err = c.rule.Apply(file, file.Access)
		check.NoError(t, err)
		check.Equal(t, c.name+": the changes of a second call", len(file.states), 0)
	}
}

func TestModesCarryTheGroupsThatMatter(t *testing.T) {
	check.Equal(t, "an ordinary file", FileModes(Access{Mode: 0o644, Group: ownGroup()}), "644")
	check.Equal(t, "a file of another group", FileModes(Access{Mode: 0o644, Group: 70_000}), "644:70000")
	private := Access{Mode: 0o640, Group: ownGroup()}
	check.Equal(t, "a file for the primary group", ParseModes(FileModes(private)), []Access{private})
	check.Equal(t, "mixed modes", ParseModes("750:20/644"), []Access{{Mode: 0o644, Group: AnyGroup}, {Mode: 0o750, Group: 20}})
	for _, invalid := range []string{"640:", "640:-1", "640:staff", "640:4294967296", ":20"} {
		check.Equal(t, invalid, ParseModes(invalid), nil)
	}
}
