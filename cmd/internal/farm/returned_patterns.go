package farm

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
)

// In a pattern, these placeholders stand for ZYRE_JOB_NUMBER and ZYRE_JOB_SLOT.
const (
	jobPlaceholder  = "{job}"
	slotPlaceholder = "{slot}"
)

// anySlot is the slot for expandPatterns on the caller, which does not know the real one.
const anySlot = "[1-9]*"

// expandPatterns replaces the placeholders in patterns.
func expandPatterns(patterns tree.Patterns, job int, slot string) (expanded tree.Patterns) {
	for _, pattern := range patterns {
		pattern = strings.ReplaceAll(pattern, jobPlaceholder, strconv.Itoa(job))
		expanded = append(expanded, strings.ReplaceAll(pattern, slotPlaceholder, slot))
	}
	return expanded
}

// delimitedPlaceholder matches a placeholder that is not next to a wildcard. Otherwise, as in
// "out-{job}*", job 1 would also match the files of job 10.
var delimitedPlaceholder = regexp.MustCompile(`(^|[^*])\{(job|slot)\}($|[^*])`)

// areAmbiguous reports whether a pattern could match the files of another job that runs concurrently
// in the same tree.
func areAmbiguous(patterns tree.Patterns) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		return !delimitedPlaceholder.MatchString(pattern)
	})
}
