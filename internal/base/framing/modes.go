package framing

import (
	"strconv"
	"strings"
)

// ModesWithoutGroups removes the group IDs from the modes of a file:
// "750:20/640:20" becomes "750/640".
func ModesWithoutGroups(modes string) string {
	if !strings.Contains(modes, ":") {
		return modes
	}
	fields := strings.Split(modes, "/")
	for i, field := range fields {
		fields[i], _, _ = strings.Cut(field, ":")
	}
	return strings.Join(fields, "/")
}

// IsPrivateFile reports whether modes are those of a file that the group or others cannot read, or cannot reach.
func IsPrivateFile(modes string) (isPrivate bool) {
	for modes != "" {
		field, rest, isDir := strings.Cut(modes, "/")
		field, _, _ = strings.Cut(field, ":")
		public := uint64(0o044)
		if isDir {
			public = 0o055
		}
		bits, _ := strconv.ParseUint(field, 8, 12) // The store ignores malformed modes.
		isPrivate = (isPrivate || bits&public != public) && (!isDir || rest != "")
		modes = rest
	}
	return isPrivate
}
