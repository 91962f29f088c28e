package fleet

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// reportOf returns the entry of a recorder that has restarted since it got a version at a time of its clock.
func reportOf(version string, unix int64, p rollout.Position) Entry {
	files := []engine.Item{{Label: version, State: engine.OK, Stamp: "A:1"}}
	return Entry{Seen: Moment{Unix: unix}, Listed: Moment{Unix: unix}, Inboxes: []rollout.Snapshot{{Position: p, Files: files}}}
}

// aged is like the entry of a recorder that has been running since the report.
func aged(e Entry, age time.Duration) Entry {
	e.Listed.at = time.Now().Add(-age)
	e.Seen.at = e.Listed.at
	return e
}

func TestMergeOrdersReportsWithoutWallClocks(t *testing.T) {
	a1, a2 := rollout.Position{Run: "A", Number: 1}, rollout.Position{Run: "A", Number: 2}
	old := reportOf("old", 2e9, a2) // its clock is ahead
	withoutPosition := reportOf("old", 2e9, rollout.Position{})
	current := reportOf("new", 1e9, rollout.Position{Run: "B"})
	current.Current = true
	hidden := reportOf("", 3e9, a2)
	hidden.Inboxes[0].Inventory = rollout.Inventory{Hidden: 1}
	unanswered := Entry{Seen: Moment{Unix: 1e9}, Outdated: true}
	for _, c := range []struct {
		name    string
		a, b    Entry
		want    string
		unknown Unknown
	}{
		{"one run", reportOf("old", 2e9, a1), reportOf("new", 1e9, a2), "new", ""},
		{"after reboots", old, reportOf("new", 1e9, rollout.Position{Run: "C", Number: 1, After: "A B"}), "new", ""},
		{"a run that was not stored", old, reportOf("new", 1e9, rollout.Position{Run: "C", Number: 9, After: "AA B"}), "old", UnknownOrder},
		{"but the same files", old, reportOf("old", 1e9, rollout.Position{Run: "C"}), "old", ""},
		{"but running recorders", aged(old, time.Hour), aged(reportOf("new", 1e9, rollout.Position{Run: "C"}), time.Minute), "new", ""},
		{"but a connected device", old, current, "new", ""},
		{"an answer that arrived late", aged(reportOf("old", 1e9, a1), time.Minute), aged(reportOf("new", 1e9, a2), time.Hour), "new", ""},
		{"stored records without positions", withoutPosition, reportOf("new", 1e9, rollout.Position{}), "old", UnknownOrder},
		{"the same files in such a record", withoutPosition, reportOf("old", 3e9, a1), "old", ""},
		{"a recorder that may see less", old, hidden, "old", ""},
		{"a recorder that has never seen it", old, Entry{}, "old", ""},
		{"a visit without a report", old, unanswered, "old", UnknownOutdated},
		{"before the report", aged(old, time.Minute), aged(unanswered, time.Hour), "old", ""},
	} {
		for _, entries := range [][]Entry{{c.a, c.b}, {c.b, c.a}} {
			merged := merge(entries)
			check.Equal(t, c.name+": the version", merged.Inboxes[0].Files[0].Label, c.want)
			check.Equal(t, c.name+": the doubt", merged.Unknown(), c.unknown)
		}
	}
}
