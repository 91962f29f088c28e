package disk

import (
	"io/fs"
	"os"
	"path"
	"runtime"
	"sync"
)

// AnyGroup is the Access.Group of permission bits that were not chosen for a particular group.
const AnyGroup = -1

const groupBits fs.FileMode = 0o070

// GroupWrite is the permission with which a group shares a file or directory.
const GroupWrite fs.FileMode = 0o020

// ownGroup returns the primary group of this process.
var ownGroup = sync.OnceValue(os.Getegid)

// Access describes who may use a file or directory.
type Access struct {
	Mode  fs.FileMode
	User  int
	Group int // the group for which the group bits of Mode are meant
}

// AccessOf returns the mode, owner and group of a file.
func AccessOf(info fs.FileInfo) Access {
	user, group := ownerOf(info)
	return Access{Mode: info.Mode(), User: user, Group: group}
}

// ModeFor returns the permission bits for a copy that belongs to group. Group permissions never pass to
// another group, which gets no more than others have.
func (a Access) ModeFor(group int) fs.FileMode {
	if a.Group == AnyGroup || a.Group == group {
		return a.Mode.Perm()
	}
	return a.Mode.Perm() &^ a.GroupOnlyBits()
}

// GroupOnlyBits returns the group permissions that others lack.
func (a Access) GroupOnlyBits() fs.FileMode { return a.Mode & groupBits &^ (a.Mode << 3) }

// Behind returns the access to an entry that can be reached only through dir. Group and others lose their
// permissions if they cannot enter that.
func (a Access) Behind(dir Access) Access {
	const enter = 0o011
	if dir.Mode&enter == enter {
		return a
	}
	if a.Group == AnyGroup {
		a.Group = dir.Group
	}
	a.Mode &^= (enter &^ dir.ModeFor(a.Group)) * 0o7
	return a
}

// A Limit is what a receiver lets the copies in one tree have of their sources' permissions.
type Limit struct {
	Allowed fs.FileMode // the permission bits that a copy can gain
	// IsAdopted means that the tree has had users before its sender. A copy then keeps those of its permissions that its
	// source has too. If both groups can write, their IDs may differ.
	IsAdopted bool
}

// Of returns the Copy.Source for a copy whose access is has, which is zero for a new one.
func (l Limit) Of(source, has Access) Access {
	if l.IsAdopted {
		l.Allowed |= has.Mode.Perm()
	}
	kept := source.Mode & has.Mode & groupBits
	if source.GroupOnlyBits() == 0 { // before the umask takes permissions from others
		source.Group = AnyGroup
	}
	source.Mode &= l.Allowed
	if l.IsAdopted && kept&has.GroupOnlyBits()&GroupWrite != 0 {
		return Access{Mode: source.ModeFor(has.Group) | kept, Group: has.Group}
	}
	return source
}

// IsSetgid reports whether a directory passes its group on to new entries.
func (a Access) IsSetgid() bool { return a.Mode&fs.ModeSetgid != 0 }

// IsPlantedIn reports whether an entry of a sticky directory belongs to neither this user, root, nor the owner
// of that directory. Such a user may have created the entry to get at files that it could not change otherwise.
func (a Access) IsPlantedIn(dir Access) bool {
	return dir.Mode&fs.ModeSticky != 0 && a.User != 0 && a.User != dir.User && a.User != os.Geteuid()
}

// IsPlanted applies Access.IsPlantedIn to a slash-separated name below root. A missing one counts too,
// because anyone may create it.
func IsPlanted(root *os.Root, name string) bool {
	info, err := root.Lstat(name)
	dir, dirErr := root.Lstat(path.Dir(name))
	return err != nil || dirErr != nil || AccessOf(info).IsPlantedIn(AccessOf(dir))
}

// A Copy describes a file or directory whose owner, group and mode are about to be set.
type Copy struct {
	// Source contains the wanted permission bits, and the group for which they are meant.
	Source Access
	// IsMirror means that the source is on this host. Otherwise, its group is only a claim, which can
	// withhold permissions, but never selects the group of the copy.
	IsMirror bool
	// Replaced describes the previous version, and is nil for a new file.
	Replaced *Access
	// Dir describes the directory of the copy.
	Dir Access
}

// groups appends the groups that the copy may get, starting with the best.
func (c *Copy) groups(groups []int) []int {
	switch {
	case !c.IsMirror || c.Dir.IsSetgid():
	case c.Source.Group == AnyGroup: // see format
		groups = append(groups, ownGroup())
	default:
		groups = append(groups, c.Source.Group)
	}
	if c.Replaced != nil {
		groups = append(groups, c.Replaced.Group)
	}
	isBSD := runtime.GOOS != "linux" && runtime.GOOS != "android" // every directory passes its group on
	if c.Dir.IsSetgid() || isBSD {
		return append(groups, c.Dir.Group)
	}
	return append(groups, ownGroup())
}

// IsSetIn reports whether Apply would have nothing to do for a file with the access has.
func (c *Copy) IsSetIn(has Access) bool {
	hasOwner := c.Replaced == nil || c.Replaced.User == has.User
	return hasOwner && has.Group == c.groups(nil)[0] && has.Mode.Perm() == c.Source.ModeFor(has.Group)
}

// A Changeable is a file whose access can be changed. *os.File and Named implement it.
type Changeable interface {
	Chmod(fs.FileMode) error
	Chown(user, group int) error
}

// Apply gives file, whose access is now has, the best group that is permitted, the mode for that group,
// and the owner of the replaced file if that is permitted. It returns the resulting access. It fails only
// if it cannot set the mode, and makes no system call for what is already right.
func (c *Copy) Apply(file Changeable, has Access) (Access, error) {
	setMode := func(mode fs.FileMode) error {
		if mode == has.Mode.Perm() {
			return nil
		}
		if has.Mode.IsDir() {
			mode |= has.Mode & (fs.ModeSetgid | fs.ModeSticky)
		}
		has.Mode = has.Mode.Type() | mode
		return file.Chmod(mode)
	}
	var buf [3]int
	for _, group := range c.groups(buf[:0]) {
		if group == has.Group {
			break
		}
		// The new group must not have more than its final permissions, even for a moment.
		excess := has.Mode & groupBits &^ c.Source.ModeFor(group)
		if err := setMode(has.Mode.Perm() &^ excess); err != nil {
			return has, err
		}
		if file.Chown(-1, group) == nil {
			has.Group = group
			break
		}
	}
	err := setMode(c.Source.ModeFor(has.Group))
	if c.Replaced != nil && c.Replaced.User != has.User && file.Chown(c.Replaced.User, -1) == nil {
		has.User = c.Replaced.User
	}
	return has, err
}

// Named is a file or directory below Root. Name must not be a symbolic link.
type Named struct {
	Root *os.Root
	Name string
}

// Chmod implements Changeable.
func (n Named) Chmod(mode fs.FileMode) error { return ChmodIn(n.Root, n.Name, mode) }

// Chown implements Changeable.
func (n Named) Chown(user, group int) error { return n.Root.Lchown(n.Name, user, group) }
