// Package filemodes formats and parses filemq.Entry.Modes, the permission bits that are sent with a
// file or an empty directory.
package filemodes

import (
	"context"
	"io/fs"
	"path"
	"runtime"
	"strconv"
	"strings"
)

// Supported reports whether files on this system have permission bits.
const Supported = runtime.GOOS != "windows"

// OfFile returns the modes of a file without those of its directories, or "" if it has none.
func OfFile(mode fs.FileMode) string {
	if !Supported {
		return ""
	}
	return format(mode)
}

// OfDir returns the modes of an empty directory without those of its parents.
func OfDir(mode fs.FileMode) string { return format(mode) + "/" }

func format(mode fs.FileMode) string { return strconv.FormatUint(uint64(mode.Perm()), 8) }

// IsDir reports whether modes are those of an empty directory.
func IsDir(modes string) bool { return strings.HasSuffix(modes, "/") }

// WithParents extends the modes of name with those of its parents, up to the first one that
// modeOf does not know.
func WithParents(name, modes string, modeOf func(dir string) (fs.FileMode, bool)) string {
	for dir := path.Dir(name); modes != "" && dir != "."; dir = path.Dir(dir) {
		mode, isKnown := modeOf(dir)
		if !isKnown {
			break
		}
		modes = OfDir(mode) + modes
	}
	return modes
}

// Parse returns the permission bits in modes, starting with those of the entry itself and followed by
// those of its parents. It drops the setuid, setgid and sticky bits, and returns nil if modes is invalid.
func Parse(modes string) []fs.FileMode {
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

// WithOwner returns a context with which a store changes directories on behalf of owner. Only the
// owner for which a directory was created can make it more accessible.
func WithOwner(ctx context.Context, owner string) context.Context {
	return context.WithValue(ctx, ownerKey{}, owner)
}

// Owner returns the owner that WithOwner has set, or else a name that all such callers share.
func Owner(ctx context.Context) string {
	if owner, ok := ctx.Value(ownerKey{}).(string); ok {
		return owner
	}
	return "any"
}
