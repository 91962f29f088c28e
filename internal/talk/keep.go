package talk

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/text/usertext"
)

// Values of Options.Keep.
const (
	DefaultKeep               = retention
	Forever     time.Duration = math.MaxInt64
)

const (
	// clockGrace is how long expiry waits after the clock has skipped more than maxPause. That cannot be told
	// from a chat that was not running, and a wrong clock must not erase what nobody else stores.
	clockGrace = 24 * time.Hour
	// unsetClock is an entry.LocalTime in 1990. Earlier ones come from a machine that did not know the date.
	unsetClock = 20 * yearLength / 1000

	// A room's deletions outlast its messages, so that they reach the archive of a chat that was offline for months.
	deletionLifetime = 365 * 24 * time.Hour
	maxOldDeletions  = 5000 // per room
)

// A keepSetting is how long a chat stores messages, and the state of the clock that measures it.
type keepSetting struct {
	Version int           `json:"version"`
	Keep    time.Duration `json:"keep"`
	Trusted int64         `json:"trusted,omitempty"` // the latest plausible time, as entry.LocalTime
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

// KeepText describes a value of Options.Keep, as in "90 days" or "forever".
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

// Keep returns how long the chat stores messages other than notes.
func (c *Chat) Keep() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.keep.Keep
}

// SetKeep changes and saves how long the chat stores messages. It deletes those that are older, which Expiring
// counts in advance.
func (c *Chat) SetKeep(keep time.Duration) error {
	switch {
	case keep <= 0:
		return errors.New("the time to keep messages must be greater than 0")
	case !c.hasHistory():
		return errors.New("this chat stores no history")
	}
	c.mu.Lock()
	err := c.host.checkSeated()
	if err == nil {
		c.changeKeep(keep)
		c.cleanUp()
		c.emit(Event{Kind: PeopleChanged})
	}
	c.mu.Unlock()
	if err != nil {
		return err
	}
	if err := c.save(); err != nil {
		return fmt.Errorf("the setting applies, but is not saved yet: %w", err)
	}
	return nil
}

// changeKeep changes the setting, and reports what the next cleanUp deletes. The caller must hold mu.
func (c *Chat) changeKeep(keep time.Duration) {
	if keep == c.keep.Keep && c.keep != lostKeep {
		return
	}
	if keep < c.keep.Keep {
		c.notice("This chat now keeps messages for %s instead of %s, which deletes %s here. Notes never expire.",
			KeepText(keep), KeepText(c.keep.Keep), usertext.Count(c.expiring(keep), "older message"))
		if c.state != nil {
			c.state.hasErased = true // copies of damaged files contain those messages too
		}
	}
	c.keep = keepSetting{Version: archiveVersion, Keep: keep, Trusted: c.now().UnixMilli()}
}

// Expiring returns the number of messages that SetKeep(keep) would delete now.
func (c *Chat) Expiring(keep time.Duration) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.expiring(keep)
}

// expiring is like Expiring, but the caller must hold mu.
func (c *Chat) expiring(keep time.Duration) (count int) {
	rule := keepRule{c, keep, c.now()}
	countIfLost := func(e *entry) {
		isExtraCopy := e.Outgoing && e.To != e.firstRecipient()
		isMessage := !e.IsDeletion() && !isExtraCopy && c.room(e.Room).plain.isShown(e)
		if isMessage && !rule.archives(e) {
			count++
		}
	}
	for name := range c.rooms {
		for _, e := range rule.ending(name) {
			countIfLost(e)
		}
	}
	for e := range c.archive.all() {
		countIfLost(e)
	}
	return count
}

// A keepRule decides which messages a setting keeps. Its methods must be called with the chat's mu held.
type keepRule struct {
	chat *Chat
	keep time.Duration
	now  time.Time // see keepSetting.observe
}

// currentRule returns the rule of the chat's setting. The caller must hold mu.
func (c *Chat) currentRule() keepRule { return keepRule{c, c.keep.Keep, c.keep.observe(c.now())} }

// isTooOld reports whether an entry is older than the setting allows.
func (k keepRule) isTooOld(e *entry) bool {
	if k.keep == Forever || e.IsNote() {
		return false
	}
	if e.LocalTime < unsetClock && k.chat.room(e.Room).nextOrder(k.now)-e.SortKey <= k.keep.Microseconds() {
		return false
	}
	return k.now.UnixMilli()-e.LocalTime > k.keep.Milliseconds()
}

// archives reports whether an entry belongs in the archive.
func (k keepRule) archives(e *entry) bool {
	if !e.isShared() || e.IsDeletion() || e.State == Waiting {
		return false
	}
	hasAuthor := e.Outgoing && k.chat.seatOf(e.From.Guest) != nil
	hasReceiver := e.Incoming && k.chat.seatOf(e.To.Guest) != nil
	if e.Room == Whispers && !hasAuthor && !hasReceiver {
		return false // only a former guest could read it
	}
	return e.IsNote() || (k.keep > retention && !k.isTooOld(e))
}

// endsEarly reports whether a setting below the default ends an entry before its room does.
func (k keepRule) endsEarly(e *entry) bool {
	isInTransit := e.State == Held || e.OwesReceipt || e.FilePending
	return k.keep < retention && !e.IsDeletion() && !isInTransit && k.isTooOld(e)
}

// ending returns the entries that must leave the recent history of a room, oldest first.
func (k keepRule) ending(name string) (ending []*entry) {
	r := k.chat.room(name)
	now := k.chat.now()
	isLeft := name != Whispers && !slices.Contains(k.chat.joined, name)
	oldDeletions := 0
	for _, e := range slices.Backward(r.entries) {
		// The logical clock of a room stops when the chat leaves it, so only the local clock applies there.
		isAbandoned := isLeft && now.UnixMilli()-e.LocalTime > retention.Milliseconds()
		switch {
		case e.State == Waiting:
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
func (e *entry) isLastingDeletion(now time.Time) bool {
	return e.IsDeletion() && e.Room != Whispers && now.UnixMilli()-e.LocalTime <= deletionLifetime.Milliseconds()
}

// expire archives or drops the messages that have left the recent history, and reports whether there were any.
// It also drops archived messages that the setting no longer keeps. The caller must hold mu.
func (c *Chat) expire() (changed bool) {
	rule := c.currentRule()
	if c.keep.Skipped != 0 {
		c.noticeSkippedClock()
	}
	c.dropArchived(func(e *entry) bool { return !rule.archives(e) })
	for name, r := range c.rooms {
		ending := rule.ending(name)
		if len(ending) > 0 {
			changed = true
			c.retire(r, ending, rule)
			c.emit(Event{Kind: Merged, Room: name})
		}
		if len(r.entries) == 0 && !slices.Contains(c.joined, name) {
			delete(c.rooms, name)
		}
	}
	c.copyToArchive(rule)
	return changed
}

// retire moves entries of a room to the archive, or drops those that the rule does not keep.
func (c *Chat) retire(r *room, ending []*entry, rule keepRule) {
	if last := r.entries[len(r.entries)-1]; last == ending[len(ending)-1] && last.SortKey > r.peerTime.order {
		r.peerTime = last.sample() // the time of the room must not go back
	}
	var kept []*entry
	for _, e := range ending {
		// A forgery would use up the share of the key that it names, and so evict that author's messages.
		isKept := rule.archives(e) && !r.isForged(e)
		r.drop(e)
		if isKept {
			kept = append(kept, e)
			continue
		}
		e.leaveSegment()
		c.dropCopies(e)
	}
	c.archive.add(kept)
}

// isForged reports whether an entry of the room has a signature that is unchecked and wrong.
func (r *room) isForged(e *entry) bool {
	return r.quotas[e.QuotaKey()].unverified[e] && !ed25519.Verify(e.Signer, e.ID[:], e.Signature)
}

func (c *Chat) noticeSkippedClock() {
	if count := c.expiring(c.keep.Keep); count > 0 {
		c.noticeOnce("clock", "By this machine's clock, more than a week has passed since the chat last ran. Within a day, it will delete %s, "+
			"because it keeps them for %s. If the date is wrong, correct it now.", usertext.Count(count, "message"), KeepText(c.keep.Keep))
	}
}

// cleanupDelay returns the time until the next cleanUp.
func (c *Chat) cleanupDelay() time.Duration {
	return min(max(c.Keep()/10, time.Second), cleanupInterval)
}
