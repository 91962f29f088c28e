package engine

import (
	"encoding/json"
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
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

func TestALabelStaysWithItsContent(t *testing.T) {
	offer := Slot{Name: "fw", Source: "/fw"}
	stored := []byte(`{"origin":"A"}`)
	for _, step := range []struct {
		about   string
		request OrderRequest
		want    string
		isTaken bool
	}{
		{"the first start", OrderRequest{Slot: offer, SHA256: "1", Label: "v1"}, "v1", false},
		{"a restart", OrderRequest{Slot: offer, SHA256: "1", Label: "v1"}, "v1", false},
		{"replaced while stopped", OrderRequest{Slot: offer, SHA256: "2", Label: "v1"}, "", true},
		{"a second restart", OrderRequest{Slot: offer, SHA256: "2", Label: "v1"}, "", true},
		{"a new label", OrderRequest{Slot: offer, SHA256: "2", Label: "v2"}, "v2", false},
		{"no label", OrderRequest{Slot: offer, SHA256: "3"}, "", false},
		{"the label before the last", OrderRequest{Slot: offer, SHA256: "3", Label: "v1"}, "", true},
		{"a moved file", OrderRequest{Name: "fw", Source: "/new/fw", SHA256: "3", Label: "v2"}, "", true},
		{"a rollback", OrderRequest{Slot: offer, SHA256: "1", Label: "v1"}, "v1", false},
		{"another role", OrderRequest{Name: "fw", Role: "lamp", Source: "/lamp", SHA256: "4", Label: "v1"}, "v1", false},
		{"another name", OrderRequest{Name: "app", Source: "/app", SHA256: "5", Label: "v1"}, "v1", false},
		{"an explicit publication", OrderRequest{Name: "fw", SHA256: "6", Label: "v1", IsExplicit: true}, "v1", true},
		{"an offer of that content", OrderRequest{Slot: offer, SHA256: "6", Label: "v1"}, "v1", false},
	} {
		var ledger Ledger
		check.NoError(t, json.Unmarshal(stored, &ledger))
		got := ledger.Issue([]OrderRequest{step.request})[0]
		if got.Label != step.want || got.IsLabelTaken != step.isTaken {
			t.Errorf("%s: the label is %q and taken is %t, want %q and %t", step.about, got.Label, got.IsLabelTaken, step.want, step.isTaken)
		}
		stored = check.Must(json.Marshal(ledger))
	}
}
