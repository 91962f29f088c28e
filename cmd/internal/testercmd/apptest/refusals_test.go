package apptest

import (
	"strings"
	"testing"
)

func TestRefusalsInTheVerdict(t *testing.T) {
	if checks := new(refusals).checks(0, false); checks != nil {
		t.Errorf("got %v without a refusal", checks)
	}
	for _, c := range []struct {
		reasons  string
		injected int
		isReplay bool
		want     string
		passes   bool
	}{
		{reasons: "a", want: "0 injected, 1 refused: a"},
		{reasons: "a", isReplay: true, want: "0 injected, 1 refused: a", passes: true},
		{reasons: "a b a c c", injected: 1, want: "1 injected, 5 refused: a; b; c", passes: true},
		{reasons: "a b c d", want: "0 injected, 4 refused: a; b; c; and for other reasons"},
	} {
		var r refusals
		for reason := range strings.FieldsSeq(c.reasons) {
			r.add(reason)
		}
		if got := r.checks(c.injected, c.isReplay); len(got) != 1 || got[0].Got != c.want || got[0].OK != c.passes {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}

func TestARefusalCannotControlTheTerminal(t *testing.T) {
	var r refusals
	r.add("unknown flag: --\x1b[2J\n")
	if got := r.checks(0, false)[0].Got; strings.ContainsAny(got, "\x1b\n") {
		t.Errorf("got %q", got)
	}
}
