package mirror

import (
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// Each step is a comparison that finds the difference (+), finds it refused (x), or does not find it (-). Its result is
// a repair (R), a report of success (S), or neither, with the difference still open (o) or not (.).
func TestAnAuditRepairsOnTheSecondSightingAndReportsOnlySuccess(t *testing.T) {
	for _, c := range []struct {
		defect      Defect
		steps, want string
	}{
		{Outdated, "+-+-", "o.o."},
		{Outdated, "++--", "oRS."},
		{Outdated, "++++-", "oRRRS"},
		{Outdated, "++++++-", "oRRR..."},
		{Outdated, "++x-", "oR.."},
		{Outdated, "xxx", "..."},
		{WrongMode, "++-", "oRS"},
		{WrongMode, "++++-", "oR..."},
		{Surplus, "+++", "oR."},
	} {
		var a Audit
		d, got := Difference{Name: "f", Defect: c.defect}, ""
		for _, step := range c.steps {
			found := map[Difference]bool{d: step == '+'}
			if step == '-' {
				clear(found)
			}
			switch due, repaired := a.Note(found); {
			case len(due) > 0:
				got += "R"
			case len(repaired) > 0:
				got += "S"
			case a.IsOpen(d):
				got += "o"
			default:
				got += "."
			}
		}
		check.Equal(t, fmt.Sprint(c.defect, c.steps), got, c.want)
	}
}

func TestTheGapBetweenSumsDependsOnlyOnTheDifferences(t *testing.T) {
	gap := func(sourceDigest, copyDigest string, copyMode int64) uint64 {
		var source, copied Sums
		source.Add("f", strings.Repeat(sourceDigest, 64), 0o664)
		copied.Add("f", strings.Repeat(copyDigest, 64), copyMode)
		check.Equal(t, "the only bucket", source[BucketOf("f")], source.Total())
		return copied.Total() - source.Total()
	}
	check.Equal(t, "equal trees", gap("1", "1", 0o664), 0)
	check.Equal(t, "another mode", gap("1", "1", 0o644) != 0, true)
	check.Equal(t, "another mode after an edit", gap("2", "2", 0o644), gap("1", "1", 0o644))
	check.Equal(t, "a missed edit, and a missed return", gap("1", "2", 0o664) != gap("2", "1", 0o664), true)
}
