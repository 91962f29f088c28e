package disk

import (
	"context"
	"io/fs"
	"path"
	"runtime"
	"strconv"
	"strings"
)

// HasModes reports whether files on this system have permission bits.
const HasModes = runtime.GOOS != "windows"

// FileModes returns the modes of a file without those of its directories, or "" if it has none.
func FileModes(mode fs.FileMode) string {
	if !HasModes {
		return ""
	}
	return format(mode)
}

// DirModes returns the modes of an empty directory without those of its parents.
func DirModes(mode fs.FileMode) string { return format(mode) + "/" }

func format(mode fs.FileMode) string { return strconv.FormatUint(uint64(mode.Perm()), 8) }

// AreDirModes reports whether modes are those of an empty directory.
func AreDirModes(modes string) bool { return strings.HasSuffix(modes, "/") }

// WithParentModes extends the modes of name with those of its parents, up to the first one that
// modeOf does not know.
func WithParentModes(name, modes string, modeOf func(dir string) (fs.FileMode, bool)) string {
	for dir := path.Dir(name); modes != "" && dir != "."; dir = path.Dir(dir) {
		mode, isKnown := modeOf(dir)
		if !isKnown {
			break
		}
		modes = DirModes(mode) + modes
	}
	return modes
}

// ParseModes returns the permission bits in modes, starting with those of the entry itself and followed by
// those of its parents. It drops the setuid, setgid and sticky bits, and returns nil if modes is invalid.
func ParseModes(modes string) []fs.FileMode {
	fields := strings.Split(strings.TrimSuffix(modes, "/"), "/")
	all := make([]fs.FileMode, len(fields))
	for i, field := range fields {
		bits, err := strconv.ParseUint(field, 8, 12)
		if err != nil {
			return nil
		}
		all[len(all)-1-i] = fs.FileMode(bits).Perm()
	}
	return all
}

type ownerKey struct{}

// WithOwnerMode returns a context with which a store changes directories on behalf of owner. Only the
// owner for which a directory was created can make it more accessible.
func WithOwnerMode(ctx context.Context, owner string) context.Context {
	return context.WithValue(ctx, ownerKey{}, owner)
}

// OwnerMode returns the owner that WithOwnerMode has set, or else a name that all such callers share.
func OwnerMode(ctx context.Context) string {
	if owner, ok := ctx.Value(ownerKey{}).(string); ok {
		return owner
	}
	return "any"
}
