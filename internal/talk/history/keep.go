package history

import (
	"crypto/ed25519"
	"math"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/clock"
	"github.com/zyremesh/go-zyre/internal/talk/model"
	"github.com/zyremesh/go-zyre/internal/text/usertext"
)

// Values of the keep setting.
const (
	DefaultKeep               = retention
	Forever     time.Duration = math.MaxInt64
)

const (
	// clockGrace is how long expiry waits after the clock has skipped more than maxPause. That cannot be told
	// from a chat that was not running, and a wrong clock must not erase what nobody else stores.
	clockGrace = 24 * time.Hour
	// unsetClock is an Entry.LocalTime in 1990. Earlier ones come from a machine that did not know the date.
	unsetClock = 20 * yearLength / 1000

	// A room's deletions outlast its messages, so that they reach the archive of a chat that was offline for months.
	deletionLifetime = 365 * 24 * time.Hour
	maxOldDeletions  = 5000 // per room
)

// A keepSetting is how long a chat stores messages, and the state of the clock that measures it.
type keepSetting struct {
	Version int           `json:"version"`
	Keep    time.Duration `json:"keep"`
	Trusted int64         `json:"trusted,omitempty"` // the latest plausible time, as Entry.LocalTime
	Skipped int64         `json:"skipped,omitempty"` // when the clock was first seen far beyond Trusted
}

func defaultKeepSetting() keepSetting { return keepSetting{Version: archiveVersion, Keep: DefaultKeep} }

// lostKeep stands in for a setting that is lost. It differs from every choice, so that the next one is saved.
var lostKeep = keepSetting{Keep: Forever}

// observe takes a reading of the clock, and returns the time by which messages expire.
func (k *keepSetting) observe(now time.Time) time.Time {
	if k.Keep == DefaultKeep || k.Keep == Forever {
		return now
	}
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
	case keep == Forever:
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

// Readers describes who can still read the store. What nobody can read does not stay as long.
type Readers struct {
	Rooms  []string // the rooms that the chat is in
	Guests []string // the IDs of the guests who have a seat
}

func (r Readers) hasSeat(guest string) bool { return guest == "" || slices.Contains(r.Guests, guest) }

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

// Expiring returns the number of messages that a setting would delete now.
func (h *Store) Expiring(keep time.Duration, readers Readers) (count int) {
	rule := keepRule{h, readers, keep, h.now()}
	countIfLost := func(e *Entry) {
		isExtraCopy := e.Outgoing && e.To != e.FirstRecipient()
		isMessage := !e.IsDeletion() && !isExtraCopy && h.Room(e.Room).plain.isShown(e)
		if isMessage && !rule.archives(e) {
			count++
		}
	}
	for name := range h.rooms {
		for _, e := range rule.ending(name) {
			countIfLost(e)
		}
	}
	for e := range h.archive.all() {
		countIfLost(e)
	}
	return count
}

// A keepRule decides which messages a setting keeps.
type keepRule struct {
	store   *Store
	readers Readers
	keep    time.Duration
	now     time.Time // see keepSetting.observe
}

// currentRule returns the rule of the chat's setting.
func (h *Store) currentRule(readers Readers) keepRule {
	return keepRule{h, readers, h.keep.Keep, h.keep.observe(h.now())}
}

// isTooOld reports whether an entry is older than the setting allows.
func (k keepRule) isTooOld(e *Entry) bool {
	if k.keep == Forever || e.IsNote() {
		return false
	}
	if e.LocalTime < unsetClock && k.store.Room(e.Room).NextOrder(k.now)-e.SortKey <= k.keep.Microseconds() {
		return false
	}
	return k.now.UnixMilli()-e.LocalTime > k.keep.Milliseconds()
}

// archives reports whether an entry belongs in the archive.
func (k keepRule) archives(e *Entry) bool {
	if !e.IsShared() || e.IsDeletion() || e.State == model.Waiting {
		return false
	}
	hasAuthor := e.Outgoing && k.readers.hasSeat(e.From.Guest)
	hasReceiver := e.Incoming && k.readers.hasSeat(e.To.Guest)
	if e.Room == model.Whispers && !hasAuthor && !hasReceiver {
		return false // only a former guest could read it
	}
	return e.IsNote() || (k.keep > retention && !k.isTooOld(e))
}

// endsEarly reports whether a setting below the default ends an entry before its room does.
func (k keepRule) endsEarly(e *Entry) bool {
	isInTransit := e.State == model.Held || e.OwesReceipt || e.FilePending
	return k.keep < retention && !e.IsDeletion() && !isInTransit && k.isTooOld(e)
}

// ending returns the entries that must leave the recent history of a room, oldest first.
func (k keepRule) ending(name string) (ending []*Entry) {
	r := k.store.Room(name)
	now := k.store.now()
	isLeft := name != model.Whispers && !slices.Contains(k.readers.Rooms, name)
	oldDeletions := 0
	for _, e := range slices.Backward(r.entries) {
		// The logical clock of a room stops when the chat leaves it, so only the local clock applies there.
		isAbandoned := isLeft && now.UnixMilli()-e.LocalTime > retention.Milliseconds()
		switch {
		case e.State == model.Waiting:
		case !isAbandoned && !r.hasExpired(e, now) && !k.endsEarly(e):
		case !isLeft && e.isLastingDeletion(now) && oldDeletions < maxOldDeletions:
			oldDeletions++
		default:
			ending = append(ending, e)
		}
	}
	slices.Reverse(ending)
	return ending
}

// isLastingDeletion reports whether an entry is a room's deletion that is within deletionLifetime.
func (e *Entry) isLastingDeletion(now time.Time) bool {
	return e.IsDeletion() && e.Room != model.Whispers && now.UnixMilli()-e.LocalTime <= deletionLifetime.Milliseconds()
}

// CleanUp archives or drops the messages whose time is up, and enforces the limits of the archive.
func (h *Store) CleanUp(readers Readers) Effects {
	if h.expire(readers) && h.files != nil {
		h.files.rewrite = true // appending would leave the expired texts on disk
	}
	h.limitArchive()
	clock.Wake(h.saveDue)
	return h.takeEffects()
}

// expire archives or drops the messages that have left the recent history, and reports whether there were any.
// It also drops archived messages that the setting no longer keeps.
func (h *Store) expire(readers Readers) (changed bool) {
	rule := h.currentRule(readers)
	if h.keep.Skipped != 0 {
		h.noticeSkippedClock(readers)
	}
	h.dropArchived(func(e *Entry) bool { return !rule.archives(e) })
	for name, r := range h.rooms {
		ending := rule.ending(name)
		if len(ending) > 0 {
			changed = true
			h.retire(r, ending, rule)
			h.effects.Changed = append(h.effects.Changed, name)
		}
		if len(r.entries) == 0 && !slices.Contains(readers.Rooms, name) {
			delete(h.rooms, name)
		}
	}
	h.copyToArchive(rule)
	return changed
}

// retire moves entries of a room to the archive, or drops those that the rule does not keep.
func (h *Store) retire(r *Room, ending []*Entry, rule keepRule) {
	if last := r.entries[len(r.entries)-1]; last == ending[len(ending)-1] && last.SortKey > r.peerTime.order {
		r.peerTime = last.sample() // the time of the room must not go back
	}
	var kept []*Entry
	for _, e := range ending {
		// A forgery would use up the share of the key that it names, and so evict that author's messages.
		isKept := rule.archives(e) && !r.isForged(e)
		r.drop(e)
		if isKept {
			kept = append(kept, e)
			continue
		}
		e.leaveSegment()
		h.effects.Dropped = append(h.effects.Dropped, e)
	}
	h.archive.add(kept)
}

// isForged reports whether an entry of the room has a signature that is unchecked and wrong.
func (r *Room) isForged(e *Entry) bool {
	return r.quotas[e.QuotaKey()].unverified[e] && !ed25519.Verify(e.Signer, e.ID[:], e.Signature)
}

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
