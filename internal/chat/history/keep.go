package history

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/retention"
)

// clockGrace is how long expiry waits after the clock has skipped more than maxPause. That cannot be told
// from a chat that was not running, and a wrong clock must not erase what nobody else stores.
const clockGrace = 24 * time.Hour

// A keepSetting is how long a chat stores messages, and the state of the clock that measures it.
type keepSetting struct {
	Version int           `json:"version"`
	Keep    time.Duration `json:"keep"`
	Trusted int64         `json:"trusted,omitempty"` // the latest plausible time, as Entry.LocalTime
	Skipped int64         `json:"skipped,omitempty"` // when the clock was first seen far beyond Trusted
}

func defaultKeepSetting() keepSetting {
	return keepSetting{Version: archiveVersion, Keep: retention.Window}
}

// lostKeep stands in for a setting that is lost. It differs from every choice, so that the next one is saved.
var lostKeep = keepSetting{Keep: retention.Forever}

// observe takes a reading of the clock, and returns the time by which messages expire.
func (k *keepSetting) observe(now time.Time) time.Time {
	if k.Keep == retention.Window || k.Keep == retention.Forever {
		return now
	}
	return k.follow(now)
}

// follow is like observe, whatever Keep is.
func (k *keepSetting) follow(now time.Time) time.Time {
	clock := now.UnixMilli()
	latest := k.Trusted + maxPause.Milliseconds()
	hasWaited := k.Skipped != 0 && clock-k.Skipped > clockGrace.Milliseconds()
	if clock > latest && !hasWaited {
		if k.Skipped == 0 || clock < k.Skipped {
			k.Skipped = clock
		}
		return time.UnixMilli(latest)
	}
	k.Skipped = 0
	k.Trusted = now.Truncate(time.Hour).UnixMilli() // so that the file changes only once an hour
	return now
}

// KeepText describes a value of the keep setting, as in "90 days" or "forever".
func KeepText(keep time.Duration) string {
	const day = 24 * time.Hour
	switch {
	case keep == retention.Forever:
		return "forever"
	case keep%day == 0:
		return usertext.Count(int(keep/day), "day")
	case keep%time.Hour == 0:
		return usertext.Count(int(keep/time.Hour), "hour")
	case keep%time.Minute == 0:
		return usertext.Count(int(keep/time.Minute), "minute")
	}
	return keep.String()
}

// Keep returns how long messages other than notes are stored.
func (h *Store) Keep() time.Duration { return h.keep.Keep }

// SetKeep changes the setting, which must be positive. Its notice reports what the next CleanUp deletes.
func (h *Store) SetKeep(keep time.Duration, readers Readers) Effects {
	if keep == h.keep.Keep && h.keep != lostKeep {
		return Effects{}
	}
	if keep < h.keep.Keep {
		h.notice("This chat now keeps messages for %s instead of %s, which deletes %s here. Notes never expire.",
			KeepText(keep), KeepText(h.keep.Keep), usertext.Count(h.Expiring(keep, readers), "older message"))
		if h.files != nil {
			h.files.hasErased = true // copies of damaged files contain those messages too
		}
	}
	h.keep = keepSetting{Version: archiveVersion, Keep: keep, Trusted: h.now().UnixMilli()}
	return h.takeEffects()
}

// Policy returns the policy of the present setting.
func (h *Store) Policy() retention.Policy {
	now := h.now()
	return retention.Policy{Keep: h.keep.Keep, Now: now, Trusted: h.keep.observe(now)}
}

// IsShownToGuests reports whether a message of a room is young enough for guests, and not Withheld.
func (h *Store) IsShownToGuests(e *Entry) bool {
	now := h.now()
	p := retention.Policy{Now: now, Trusted: h.runClock.follow(now)}
	return !e.isArchived && !e.Withheld && p.IsShownToGuests(retention.Item{Since: time.UnixMilli(e.LocalTime)}, time.UnixMilli(e.Time))
}

// Archives reports whether the setting keeps messages longer than chats exchange them.
func (h *Store) Archives() bool { return retention.Policy{Keep: h.keep.Keep}.Archives() }

// UsesArchive reports whether the store keeps older messages, or has notes to keep.
func (h *Store) UsesArchive() bool { return h.Archives() || len(h.archive.segments) > 0 }

func (h *Store) noticeSkippedClock(readers Readers) {
	if count := h.Expiring(h.keep.Keep, readers); count > 0 {
		h.noticeOnce("clock", "By this machine's clock, more than a week has passed since the chat last ran. Within a day, it will delete %s, "+
			"because it keeps them for %s. If the date is wrong, correct it now.", usertext.Count(count, "message"), KeepText(h.keep.Keep))
	}
}

// CleanupDelay returns the time until the next CleanUp.
func (h *Store) CleanupDelay() time.Duration {
	return min(max(h.Keep()/10, time.Second), cleanupInterval)
}
