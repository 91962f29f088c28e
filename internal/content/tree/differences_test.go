package tree

import (
	"io/fs"
	"testing"
)

func TestKindsOfDifferences(t *testing.T) {
	for name, c := range map[string]struct {
		source *Entry
		copy   *Local
		want   string
	}{
		"no copy":                 {file("a", 2), nil, Missing},
		"only a receipt":          {file("a", 2), &Local{Kind: Gone}, Missing},
		"an unreadable directory": {dir("a"), &Local{Kind: Unknown, IsPinned: true}, Unreadable},
		"a pipe":                  {file("a", 2), &Local{Kind: Unknown}, OtherType},
		"a mount point":           {file("a", 2), &Local{Kind: Dir, IsPinned: true}, OtherType},
		"a file for a directory":  {dir("a"), &Local{Entry: *file("a", 2)}, OtherType},
		"a file for a link":       {file("a", 1), &Local{Entry: *file("a", 2)}, OtherType},
		"another file":            {file("a", 3), &Local{Entry: *file("a", 2)}, OtherContent},
	} {
		if got := (Pair{c.source, c.copy}).kind(); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestAnAuditDoesNotNameTheUsersFiles(t *testing.T) {
	source := Listing{dir("")}
	local := append(copyOf(source), Local{Entry: *file("diary", 2), Owner: User})
	plan := NewPlan(source, local, &Policy{
		SeesPrivate: func(string) bool { return false },
		Exact:       true, IsDue: func(string) bool { return false }, Ignores: func(string, bool) bool { return false },
		ModeOf: func(_ *Entry, l *Local) fs.FileMode { return l.Mode },
	})
	if len(plan.Drifted) > 0 || len(plan.Delete) > 0 || len(plan.Extra) != 1 {
		t.Errorf("got %+v", plan)
	}
}
