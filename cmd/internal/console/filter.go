package console

import "strings"

// CheckFilterSyntax returns a UsageError if a topic filter contains the wildcards of NATS or of a shell.
// Such a filter is valid, but matches only topics that contain these characters.
func CheckFilterSyntax(filter string) error {
	if strings.Contains(filter, "*") || filter == ">" || strings.HasSuffix(filter, ".>") || strings.HasSuffix(filter, "/>") {
		return Usagef("* and > in %q are not wildcards: use + and # instead, as in home/+/temperature or home/#", filter)
	}
	return nil
}
