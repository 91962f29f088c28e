package talk

import (
	"cmp"
	"slices"
	"sort"

	"github.com/zyremesh/go-zyre/internal/text/usertext"
)

// Limits of the archive, as measured by entry.size.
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

func (a *archive) allowanceOf(e *entry) *allowance {
	if e.isNote() {
		return &a.notes
	}
	return &a.messages
}

// limitArchive enforces the limits of the archive. Its warning also counts the recent messages that will be
// archived, and so comes weeks before they evict anything. The caller must hold mu.
func (c *Chat) limitArchive() {
	expected := map[*allowance]int{}
	for _, r := range c.rooms {
		for _, e := range r.entries {
			if e.segment != nil {
				expected[c.archive.allowanceOf(e)] += e.size()
			}
		}
	}
	for _, of := range []*allowance{&c.archive.notes, &c.archive.messages} {
		c.enforce(of, expected[of])
	}
}

// enforce warns if an allowance is nearly used up, and evicts entries if it is exceeded.
func (c *Chat) enforce(of *allowance, expected int) {
	limit := usertext.Size(int64(of.limit))
	if of.used+expected > of.limit/100*warningPercent {
		c.noticeOnce(of.name, "The space for %s (%s) is more than %d%% full. When it is full, the oldest ones of those who wrote the most are deleted. "+
			"Delete some, or back up the state directory.", of.name, limit, warningPercent)
	}
	if of.used <= of.limit {
		return
	}
	evicted := c.archive.toEvict(of)
	c.dropArchived(func(e *entry) bool { return evicted[e] })
	c.noticeOnce(of.name, "The space for %s (%s) is full, so the oldest ones of those who wrote the most are being deleted.", of.name, limit)
}

// toEvict selects the oldest entries of the authors who use the most, so that a flood displaces the flooder's.
func (a *archive) toEvict(of *allowance) map[*entry]bool {
	var entries []*entry
	used := map[string]int{}
	for e := range a.all() {
		if a.allowanceOf(e) == of {
			entries = append(entries, e)
			used[e.quotaKey()] += e.size()
		}
	}
	target := of.limit / 100 * (100 - evictedPercent)
	share := sort.Search(target, func(share int) bool {
		total := 0
		for _, bytes := range used {
			total += min(bytes, share+1)
		}
		return total > target
	})
	slices.SortStableFunc(entries, func(a, b *entry) int { return cmp.Compare(a.LocalTime, b.LocalTime) })
	evicted := map[*entry]bool{}
	excess := of.used - target
	for _, e := range entries {
		if author := e.quotaKey(); excess > 0 && used[author] > share {
			evicted[e] = true
			used[author] -= e.size()
			excess -= e.size()
		}
	}
	return evicted
}

// warnOfQuota warns a user who keeps older messages before an author's quota evicts recent ones. The caller must
// hold mu.
func (c *Chat) warnOfQuota(e *entry) {
	if c.keep.Keep <= retention || !e.isShared() || e.isDeletion() {
		return
	}
	q := c.room(e.Room).quotas[e.quotaKey()]
	if len(q.entries) > PerPerson/100*warningPercent || q.bytes > maxPersonBytes/100*warningPercent {
		c.noticeOnce(e.Room+e.quotaKey(), "%s is close to the per-person limit of %d messages or %s within %d days in %s. Beyond it, their oldest recent messages are deleted.",
			QuoteName(e.Name), PerPerson, usertext.Size(maxPersonBytes), Days, roomTitle(e.Room))
	}
}
