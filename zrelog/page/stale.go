package page

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/zrelog/story"
)

// staleAfter is how long a write to the store may be pending before the page is marked as stale.
const staleAfter = 5 * time.Second

// withPauses returns the stretches with the pauses of the collector cut out of them, and
// added as Unknown.
func withPauses(list, pauses []story.Stretch) []story.Stretch {
	if len(pauses) == 0 {
		return list
	}
	out := slices.Clone(pauses)
	for _, s := range list {
		out = append(out, outside(s, pauses)...)
	}
	slices.SortStableFunc(out, func(a, b story.Stretch) int { return cmp.Compare(a.From, b.From) })
	return out
}

// withPausesBetweenOutages is like withPauses, but keeps each outage of a node whole. Its peers would have
// reported its return after the pause.
func withPausesBetweenOutages(past, pauses []story.Stretch) []story.Stretch {
	var outages, others, unknown []story.Stretch
	for _, s := range past {
		if s.State >= story.Silent {
			outages = append(outages, s)
		} else {
			others = append(others, s)
		}
	}
	for _, p := range pauses {
		unknown = append(unknown, outside(p, outages)...)
	}
	out := append(withPauses(others, unknown), outages...)
	slices.SortStableFunc(out, func(a, b story.Stretch) int { return cmp.Compare(a.From, b.From) })
	return out
}

// outside returns the parts of s that do not overlap a pause.
func outside(s story.Stretch, pauses []story.Stretch) (parts []story.Stretch) {
	for _, p := range pauses {
		if s.To != 0 && p.From >= s.To {
			break
		}
		if p.To != 0 && p.To <= s.From {
			continue
		}
		if p.From > s.From {
			parts = append(parts, story.Stretch{From: s.From, To: p.From, State: s.State})
		}
		if p.To == 0 {
			return parts
		}
		s.From = p.To
	}
	if s.To == 0 || s.From < s.To {
		parts = append(parts, s)
	}
	return parts
}

// observed returns how long the collector was running between from and to.
func observed(s *story.Story, from, to int64) time.Duration {
	if s.Began() == 0 {
		return 0
	}
	var sum int64
	for _, part := range outside(story.Stretch{From: max(from, s.Began()), To: to}, s.Pauses()) {
		sum += part.To - part.From
	}
	return time.Duration(sum)
}

// pauseAt returns the pause that contains at, in Unix milliseconds.
func pauseAt(pauses []story.Stretch, at int64) (story.Stretch, bool) {
	for _, p := range pauses {
		if p.From/1e6 < at && at < p.To/1e6 {
			return p, true
		}
	}
	return story.Stretch{}, false
}

// markPaused marks a view as unknown if its time falls within a pause.
func (v *meshView) markPaused(pauses []story.Stretch) {
	p, paused := pauseAt(pauses, v.At)
	if !paused {
		return
	}
	v.overrideVerdict("No data for this time",
		fmt.Sprintf("The collector was not running from {clock:%d} to {clock:%d}.", p.From/1e6, p.To/1e6))
	v.Reporters = 0
	for i := range v.Nodes {
		v.Nodes[i].forget(p.From / 1e6)
	}
}

// markStale marks a view as stale if a write to the store has been pending for too long.
func (v *meshView) markStale(waiting time.Time) {
	if waiting.IsZero() || time.UnixMilli(v.At).Sub(waiting) < staleAfter {
		return
	}
	v.Stalled = waiting.UnixMilli()
	v.overrideVerdict("The log cannot be stored",
		fmt.Sprintf("The database has not accepted any records since {clock:%d}. The page shows the state at that time.", v.Stalled))
}

// overrideVerdict replaces the verdict of a view.
func (v *meshView) overrideVerdict(title, detail string) {
	v.Verdict = verdict{State: story.Unknown, Sign: "off", Title: title, Detail: detail, Nodes: []string{}}
	v.Doubts = []disagreement{}
	v.Parts = min(v.Parts, 1)
}

// forget marks a node's state as unknown since the given time, unless it left cleanly.
func (m *member) forget(since int64) {
	if m.Is == story.Left {
		return
	}
	*m = member{
		ID: m.ID, Name: m.Name, Title: m.Title, Member: m.Member, Collector: m.Collector, Host: m.Host, Address: m.Address, Groups: m.Groups, Reports: m.Reports,
		Is: story.Unknown, State: gone, Since: since, Part: -1, Known: m.Known,
		Past: append(m.Past, stretch{From: since, Is: story.Unknown}),
	}
}
