package member

import (
	"slices"
	"strconv"

	"github.com/zyremesh/go-zyre/internal/shared/engine"
)

// Digests leave out bound entries, and their tombstones. So that not every sync repeats them, STATE has a version
// of the responder's bound entries. The caller quotes it once it has stored a complete response.

// boundVersion returns the version of this member's bound entries, or "" if it has never had any.
func (m *Machine) boundVersion() string {
	if m.boundStamps == 0 {
		return ""
	}
	return strconv.FormatUint(m.boundStamps, 16)
}

// isBoundVersion reports whether text has the form of a version, so that it is safe to quote.
func isBoundVersion(text string) bool {
	const maxDigits = 16
	_, err := strconv.ParseUint(text, 16, 64)
	return err == nil && len(text) <= maxDigits
}

// withoutKnownBound removes the bound entries from a response if the caller has them. It keeps the tombstones that
// may hide another writer's value, because the caller can evict those earlier than this member.
func (m *Machine) withoutKnownBound(q *Question, entries []*engine.Entry) []*engine.Entry {
	if q.Bound == "" || q.Bound != m.boundVersion() {
		return entries
	}
	hasValue := func(e *engine.Entry) bool { return !e.Deleted() }
	return slices.DeleteFunc(entries, func(e *engine.Entry) bool {
		if !e.Bound {
			return false
		}
		return hasValue(e) || m.content.Select(e.Key, hasValue) == nil
	})
}
