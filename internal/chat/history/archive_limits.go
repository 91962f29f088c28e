package history

import (
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/retention"
)

const warningPercent = 80

// An allowance limits one kind of archived entry, as measured by Entry.Size.
type allowance struct {
	name        string
	limit, used int
}

func (a *archive) allowanceOf(e *Entry) *allowance {
	if e.IsNote() {
		return &a.notes
	}
	return &a.messages
}

// limitArchive enforces the limits of the archive. Its warning also counts the recent messages that will be
// archived, and so comes weeks before they evict anything.
func (h *Store) limitArchive() {
	expected := map[*allowance]int{}
	for _, r := range h.rooms {
		for _, e := range r.entries {
			if e.segment != nil {
				expected[h.archive.allowanceOf(e)] += e.Size()
			}
		}
	}
	for _, of := range []*allowance{&h.archive.notes, &h.archive.messages} {
		h.enforce(of, expected[of])
	}
}

// enforce warns if an allowance is nearly used up, and evicts entries if it is exceeded.
func (h *Store) enforce(of *allowance, expected int) {
	limit := usertext.Size(int64(of.limit))
	if of.used+expected > of.limit/100*warningPercent {
		h.noticeOnce(of.name, "The space for %s (%s) is more than %d%% full. When it is full, the oldest ones of those who wrote the most are deleted, or else the newest. "+
			"Delete some, or back up the state directory.", of.name, limit, warningPercent)
	}
	if of.used <= of.limit {
		return
	}
	evicted := map[*Entry]bool{}
	for _, e := range toEvict(h.archive.arrivals(of), of.limit, (*Entry).Size) {
		evicted[e] = true
	}
	h.dropArchived(func(e *Entry) bool { return evicted[e] })
	h.noticeOnce(of.name, "The space for %s (%s) is full, so the oldest ones of those who wrote the most are being deleted, or else the newest.", of.name, limit)
}

// arrivals returns the entries that use an allowance, in the order of their arrival.
func (a *archive) arrivals(of *allowance) (entries []*Entry) {
	for _, s := range a.segments {
		for _, e := range s.entries {
			if e.segment == s && e.isArchived && a.allowanceOf(e) == of {
				entries = append(entries, e)
			}
		}
	}
	return entries
}

// toEvict returns the entries that retention.Evict selects.
func toEvict(arrivals []*Entry, limit int, size func(*Entry) int) (evicted []*Entry) {
	uses := make([]retention.Use, len(arrivals))
	for i, e := range arrivals {
		uses[i] = retention.Use{Author: e.QuotaKey(), Size: size(e), Written: e.LocalTime}
		if e.Outgoing && e.From.Guest == "" {
			uses[i].Author = retention.Host
		}
	}
	for _, i := range retention.Evict(uses, limit) {
		evicted = append(evicted, arrivals[i])
	}
	return evicted
}

// warnOfQuota warns a user who keeps older messages before the limits of a room evict recent ones.
func (h *Store) warnOfQuota(e *Entry) {
	if !h.Archives() || !e.IsShared() || e.IsDeletion() {
		return
	}
	r := h.Room(e.Room)
	if len(r.entries) > MaxRoomMessages/100*warningPercent || r.bytes > MaxRoomBytes/100*warningPercent {
		h.noticeOnce(e.Room, "The last %d days of history in %s are more than %d%% full. Beyond the limit, each new message replaces its author's oldest recent one.",
			retention.Days, roomTitle(e.Room), warningPercent)
	}
	q := r.quotas[e.QuotaKey()]
	if len(q.entries) > PerPerson/100*warningPercent || q.bytes > maxPersonBytes/100*warningPercent {
		h.noticeOnce(e.Room+e.QuotaKey(), "%s is close to the per-person limit of %d messages or %s within %d days in %s. Beyond it, their oldest recent messages are deleted.",
			model.QuoteName(e.Name), PerPerson, usertext.Size(maxPersonBytes), retention.Days, roomTitle(e.Room))
	}
}
