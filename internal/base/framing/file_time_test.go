package framing

import (
	"testing"
	"time"
)

func TestFileTime(t *testing.T) {
	for year, want := range map[int]int{1601: 1901, 1902: 1902, 1965: 1965, 2027: 2027, 2262: 2262, 2300: 2300, 2485: 2485, 2600: 2486} {
		at := time.Date(year, 12, 31, 23, 59, 59, 999_999_999, time.UTC)
		got := ParseFileTime(FileTime(at)).UTC()
		if got.Year() != want || got.Equal(at) != (year == want) || HoldsFileTime(at) != (year == want) {
			t.Errorf("%v became %v", at, got)
		}
		if year == want && FileTime(at) != at.UnixNano() {
			t.Errorf("%v is not encoded as 0.9.0 does", at)
		}
	}
}
