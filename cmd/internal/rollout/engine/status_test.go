package engine

import (
	"strings"
	"testing"
)

func TestStates(t *testing.T) {
	for state, want := range map[State]struct{ isFinal, isPending bool }{
		"absent":   {isPending: true},
		"waiting":  {isPending: true},
		"declined": {},
		"refused":  {},
		"failed":   {isFinal: true},
		"ok":       {isFinal: true},
	} {
		if state.IsFinal() != want.isFinal || state.IsPending() != want.isPending {
			t.Errorf("%s: final %v, pending %v", state, state.IsFinal(), state.IsPending())
		}
		result := Result{State: state, Exit: 1, Reason: strings.Repeat("x", 1200), Earlier: true}
		if result.Sanitized() != result {
			t.Errorf("%s: Sanitized changed a valid result", state)
		}
	}
}

func TestSanitized(t *testing.T) {
	got := Result{State: "paused", Reason: strings.Repeat("x", 1201)}.Sanitized()
	if got.State != Refused || len(got.Reason) != 1200 {
		t.Errorf("got the state %q and a reason of %d bytes", got.State, len(got.Reason))
	}
}
