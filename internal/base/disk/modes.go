package disk

import (
	"io/fs"
	"path"
	"runtime"
	"strconv"
	"strings"
)

// HasModes reports whether files on this system have permission bits.
const HasModes = runtime.GOOS != "windows"

// FileModes returns the modes of a file without those of its directories, or "" if it has none.
func FileModes(file Access) string {
	if !HasModes {
		return ""
	}
	return format(file)
}

// DirModes returns the modes of an empty directory without those of its parents.
func DirModes(dir Access) string { return format(dir) + "/" }

// format omits the group if it is that of this process, and has no more permissions than others.
func format(a Access) string {
	text := strconv.FormatUint(uint64(a.Mode.Perm()), 8)
	isOrdinary := a.Group == ownGroup() && a.GroupOnlyBits() == 0
	if isOrdinary || a.Group == AnyGroup || !HasModes {
		return text
	}
	return text + ":" + strconv.FormatUint(uint64(uint32(a.Group)), 10)
}

// AreDirModes reports whether modes are those of an empty directory.
func AreDirModes(modes string) bool { return strings.HasSuffix(modes, "/") }

// WithParentModes extends the modes of name with those of its parents, up to the first one that
// modeOf does not know.
func WithParentModes(name, modes string, modeOf func(dir string) (Access, bool)) string {
	for dir := path.Dir(name); modes != "" && dir != "."; dir = path.Dir(dir) {
		mode, isKnown := modeOf(dir)
		if !isKnown {
			break
		}
		modes = DirModes(mode) + modes
	}
	return modes
}

// ParseModes returns the permission bits and groups in modes, starting with those of the entry itself and
// followed by those of its parents. It drops the setuid, setgid and sticky bits, and returns nil if modes
// is invalid.
func ParseModes(modes string) []Access {
	fields := strings.Split(strings.TrimSuffix(modes, "/"), "/")
	all := make([]Access, len(fields))
	for i, field := range fields {
		mode, group, hasGroup := strings.Cut(field, ":")
		bits, err := strconv.ParseUint(mode, 8, 12)
		access := Access{Mode: fs.FileMode(bits).Perm(), Group: AnyGroup}
		if err == nil && hasGroup {
			var id uint64
			id, err = strconv.ParseUint(group, 10, 32)
			access.Group = int(id)
		}
		if err != nil {
			return nil
		}
		all[len(all)-1-i] = access
	}
	return all
}
