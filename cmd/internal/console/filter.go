package console

import (
	"regexp"
	"strings"
)

// UnescapeFilters replaces \* and \> in topic filters with those characters. It returns a UsageError if one contains the wildcards of
// NATS or of a shell. Such a filter is valid, but matches only topics that contain these characters.
func UnescapeFilters(filters []string) error {
	for i, filter := range filters {
		if regexp.MustCompile(`(^|[^\\])\*|(^|[./])>$`).MatchString(filter) {
			return Usagef(`* and > in %q are not wildcards: use + and # instead, or write \* or \> for the character itself`, filter)
		}
		filters[i] = strings.NewReplacer(`\*`, "*", `\>`, ">").Replace(filter)
	}
	return nil
}
