package ui

import (
	"time"
	"unicode"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// IsRecent reports whether the stored whisper m is shown on startup, given the start time. /search
// finds the others.
func IsRecent(m talk.Message, start time.Time) bool {
	isUndelivered := m.State == talk.Waiting || m.State == talk.Held || m.State == talk.Offered
	return m.Unread || isUndelivered || start.Sub(m.Time) < 24*time.Hour
}

// IsInvisible reports whether r prints nothing, such as a space, a byte-order mark or a zero-width space.
// Callers skip these, so that a pasted /w command is not sent to the whole room.
func IsInvisible(r rune) bool { return r == ' ' || !unicode.IsPrint(r) }

// earlierMark follows the time of a search result that is from the earlier history.
func earlierMark(m talk.Message) string {
	if m.Earlier == "" {
		return ""
	}
	return " (earlier)"
}
