package framing

import "strings"

// ModesWithoutGroups removes the group IDs from the modes of a file, for a receiver that does not know
// them: "750:20/640:20" becomes "750/640".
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
