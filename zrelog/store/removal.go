package store

import (
	"cmp"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/zrelog"
)

// Arrivals counts the records of one node that arrived in one hour.
type Arrivals struct {
	Node    int64 // the node's row ID in the store
	Hour    int64 // the arrival time, in hours since 1970-01-01 UTC
	Records int64
}

// ArrivalHour returns the hour, since 1970-01-01 UTC, in which r arrived.
func ArrivalHour(r *zrelog.Record) int64 {
	if r.Received == 0 {
		return Filed(r) / int64(time.Hour)
	}
	return r.Received / int64(time.Hour)
}

// gapParts limits how much a period without arrivals counts toward the age of records:
// keep/gapParts, and at most a day.
const gapParts = 30

// Cutoff returns the time before which records are older than keep. hours lists the hours in which
// records arrived, latest first. A period without arrivals counts as at most a day or a thirtieth
// of keep, whichever is less, so that a forward clock jump does not expire the log.
func Cutoff(now time.Time, keep time.Duration, hours []int64) time.Time {
	at, pause := now, min(keep/gapParts, 24*time.Hour)
	for _, h := range hours {
		start := time.Unix(h*3600, 0)
		end := start.Add(time.Hour)
		if start.After(now) {
			continue // the clock was ahead
		}
		if gap := at.Sub(end); gap > pause {
			if keep <= pause {
				break
			}
			keep -= pause
			at = end
		}
		if at.Sub(start) >= keep {
			break
		}
		keep -= at.Sub(start)
		at = start
	}
	return at.Add(-keep).UTC()
}

// Removal returns how many of its oldest records each node must lose to shrink the log by excess
// records. Records are removed in order of arrival, but each node keeps its newest records, up to
// half of an equal share of what remains. A noisy node, or one with timestamps in the future,
// therefore cannot displace everyone else's records. Store implementations call it to prune by
// size.
func Removal(excess int64, held []Arrivals) map[int64]int64 {
	var total int64
	free := map[int64]int64{} // records that each node may lose
	for _, a := range held {
		free[a.Node] += a.Records
		total += a.Records
	}
	if len(free) == 0 || excess <= 0 {
		return nil
	}
	share := max(total-excess, 0) / int64(2*len(free))
	for node := range free {
		free[node] = max(free[node]-share, 0)
	}
	slices.SortFunc(held, func(a, b Arrivals) int { return cmp.Or(cmp.Compare(a.Hour, b.Hour), cmp.Compare(a.Node, b.Node)) })
	lost := map[int64]int64{}
	for len(held) > 0 && excess > 0 {
		n := 1
		for n < len(held) && held[n].Hour == held[0].Hour {
			n++
		}
		var inHour int64
		for _, a := range held[:n] {
			inHour += min(a.Records, free[a.Node])
		}
		part := min(1, float64(excess)/float64(max(inHour, 1)))
		due, taken := 0.0, int64(0) // of this hour
		for _, a := range held[:n] {
			due += part * float64(min(a.Records, free[a.Node]))
			take := min(int64(due+0.5)-taken, free[a.Node], excess)
			if take == 0 {
				continue
			}
			taken += take
			lost[a.Node] += take
			free[a.Node] -= take
			excess -= take
		}
		held = held[n:]
	}
	return lost
}
