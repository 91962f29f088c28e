package history

import (
	"cmp"
	"slices"
	"sort"

	"github.com/zyremesh/go-zyre/internal/talk/model"
	"github.com/zyremesh/go-zyre/internal/text/usertext"
)

// Limits of the archive, as measured by Entry.Size.
const (
	maxArchiveBytes = 256 << 20
	maxNoteBytes    = 64 << 20

	warningPercent = 80
	// evictedPercent is freed at once, so that a full archive is not sorted for every message.
	evictedPercent = 5
)

// An allowance limits one kind of archived entry.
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
	evicted := h.archive.toEvict(of)
	h.dropArchived(func(e *Entry) bool { return evicted[e] })
	h.noticeOnce(of.name, "The space for %s (%s) is full, so the oldest ones of those who wrote the most are being deleted, or else the newest.", of.name, limit)
}

// toEvict selects the oldest entries of the authors who use the most, so that a flood displaces the flooder's.
// Anybody can invent authors, so each keeps a minimum, and the remaining excess comes from the latest arrivals.
func (a *archive) toEvict(of *allowance) map[*Entry]bool {
	var arrivals []*Entry
	used := map[string]int{}
	for _, s := range a.segments {
		for _, e := range s.entries {
			if e.segment == s && e.isArchived && a.allowanceOf(e) == of {
				arrivals = append(arrivals, e)
				used[e.archiveAuthor()] += e.Size()
			}
		}
	}
	target := of.limit / 100 * (100 - evictedPercent)
	share := sort.Search(target, func(share int) bool {
		total := 0
		for author, bytes := range used {
			total += min(bytes, max(share+1, of.minimum(author)))
		}
		return total > target
	})
	evicted := map[*Entry]bool{}
	excess := of.used - target
	for _, e := range slices.SortedStableFunc(slices.Values(arrivals), func(a, b *Entry) int { return cmp.Compare(a.LocalTime, b.LocalTime) }) {
		if author := e.archiveAuthor(); excess > 0 && used[author] > max(share, of.minimum(author)) {
			evicted[e] = true
			used[author] -= e.Size()
			excess -= e.Size()
		}
	}
	for _, e := range slices.Backward(arrivals) {
		if excess > 0 && !evicted[e] && e.archiveAuthor() != hostAuthor {
			evicted[e] = true
			excess -= e.Size()
		}
	}
	return evicted
}

// hostAuthor is the archiveAuthor of what the host has written. No peer or guest can claim it.
const hostAuthor = "host"

// archiveAuthor identifies whose share of an allowance an entry uses.
func (e *Entry) archiveAuthor() string {
	if e.Outgoing && e.From.Guest == "" {
		return hostAuthor
	}
	return e.QuotaKey()
}

// minimum returns the bytes that an author may use without losing their oldest entries.
func (of *allowance) minimum(author string) int {
	if author == hostAuthor {
		return of.limit / 2
	}
	return of.limit / 16
}

// warnOfQuota warns a user who keeps older messages before the limits of a room evict recent ones.
func (h *Store) warnOfQuota(e *Entry) {
	if h.keep.Keep <= retention || !e.IsShared() || e.IsDeletion() {
		return
	}
	r := h.Room(e.Room)
	if len(r.entries) > MaxRoomMessages/100*warningPercent || r.bytes > MaxRoomBytes/100*warningPercent {
		h.noticeOnce(e.Room, "The last %d days of history in %s are more than %d%% full. Beyond the limit, each new message replaces its author's oldest recent one.",
			Days, roomTitle(e.Room), warningPercent)
	}
	q := r.quotas[e.QuotaKey()]
	if len(q.entries) > PerPerson/100*warningPercent || q.bytes > maxPersonBytes/100*warningPercent {
		h.noticeOnce(e.Room+e.QuotaKey(), "%s is close to the per-person limit of %d messages or %s within %d days in %s. Beyond it, their oldest recent messages are deleted.",
			model.QuoteName(e.Name), PerPerson, usertext.Size(maxPersonBytes), Days, roomTitle(e.Room))
	}
}
