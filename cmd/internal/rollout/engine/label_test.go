package engine

import (
	"strconv"
	"strings"
	"testing"
)

func TestCleanLabel(t *testing.T) {
	longest := strings.Repeat("x", MaxLabel)
	for text, want := range map[string]string{
		"1.2 β":                "1.2 β",
		"a\x00b\nc\x1b[2J\xff": "a?b?c?[2J?",
		"\u202e1.2":            "?1.2",
		longest:                longest,
		longest + "x":          longest,
		longest[1:] + "β":      longest[1:],
	} {
		if got := CleanLabel(text); got != want {
			t.Errorf("CleanLabel(%q) = %q, want %q", text, got, want)
		}
	}
}

func TestOnlyTheLatestLabelsAreKept(t *testing.T) {
	var labels Labels
	for i := range maxPast + 1 {
		labels = labels.with(strconv.Itoa(i), "v"+strconv.Itoa(i))
	}
	if got := labels.Of("0"); got != "" {
		t.Errorf("the oldest label is still %q", got)
	}
	if got := labels.Of("1"); got != "v1" {
		t.Errorf("the second label is %q", got)
	}
}
