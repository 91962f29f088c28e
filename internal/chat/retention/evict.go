package retention

import (
	"cmp"
	"slices"
	"sort"
)

// Limits of what a chat stores beyond the Window. Pass them to Evict.
const (
	MaxArchiveBytes = 256 << 20
	MaxNoteBytes    = 64 << 20
	MaxOldDeletions = 16_000 // per room
)

// evictedPercent is freed at once, so that a full archive is not sorted for every message.
const evictedPercent = 5

// Host is the Use.Author of what the host has written. The caller must not let a peer or a guest claim it.
const Host = "host"

// A Use is the part of a limit that one item uses.
type Use struct {
	Author  string
	Size    int
	Written int64 // in any unit; the author can lie about it
}

// Evict returns the indexes of the items to erase if they exceed a limit. They must be in the order of their arrival.
//
// It selects the oldest items of the authors who use the most, so that a flood displaces the flooder's. Anybody can
// invent authors, so each keeps a minimum, and the remaining excess comes from the latest arrivals.
func Evict(arrivals []Use, limit int) (evicted []int) {
	var authors []string
	used := map[string]int{}
	total := 0
	for _, u := range arrivals {
		if _, isKnown := used[u.Author]; !isKnown {
			authors = append(authors, u.Author)
		}
		used[u.Author] += u.Size
		total += u.Size
	}
	if total <= limit {
		return nil
	}
	target := limit / 100 * (100 - evictedPercent)
	share := sort.Search(target, func(share int) bool {
		remaining := 0
		for _, author := range authors {
			remaining += min(used[author], max(share+1, minimum(author, limit)))
		}
		return remaining > target
	})
	isEvicted := make([]bool, len(arrivals))
	evict := func(i int) {
		evicted = append(evicted, i)
		isEvicted[i] = true
		used[arrivals[i].Author] -= arrivals[i].Size
		total -= arrivals[i].Size
	}
	for _, i := range oldestFirst(arrivals) {
		if author := arrivals[i].Author; total > target && used[author] > max(share, minimum(author, limit)) {
			evict(i)
		}
	}
	for i, u := range slices.Backward(arrivals) {
		if total > target && !isEvicted[i] && u.Author != Host {
			evict(i)
		}
	}
	return evicted
}

func oldestFirst(uses []Use) []int {
	indexes := make([]int, len(uses))
	for i := range indexes {
		indexes[i] = i
	}
	slices.SortStableFunc(indexes, func(a, b int) int { return cmp.Compare(uses[a].Written, uses[b].Written) })
	return indexes
}

// minimum returns how much of a limit an author may use without losing their oldest items.
func minimum(author string, limit int) int {
	if author == Host {
		return limit / 2
	}
	return limit / 16
}
