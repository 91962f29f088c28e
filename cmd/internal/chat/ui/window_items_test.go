package ui

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func TestInterleave(t *testing.T) {
	at := func(key string, hour int) item {
		return item{key: key, at: time.Date(2026, 1, 1, hour, 0, 0, 0, time.Local)}
	}
	for isComplete, want := range map[bool]string{true: "| x a y b c | z d", false: "| a y b c | z d"} {
		// The clock of b's author is ahead.
		room := []item{at("a", 2), at("b", 99), at("c", 5), at("d", 30)}
		var got []string
		for _, it := range interleave(room, []item{at("z", 25), at("x", 1), at("y", 3)}, isComplete) {
			if it.startsDay {
				got = append(got, "|")
			}
			got = append(got, it.key)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestColorsEndWithTheirRow(t *testing.T) {
	got := carryColors([]string{"a \x1b[2mb", "c", "d\x1b[0m e", "f"})
	if want := []string{"a \x1b[2mb\x1b[0m", "\x1b[2mc\x1b[0m", "\x1b[2md\x1b[0m e", "f"}; !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}
