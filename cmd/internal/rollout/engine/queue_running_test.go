package engine

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestARollbackThatAwaitsItsVerificationIsNotAFallback(t *testing.T) {
	old := parseGroupFile("fw@1")
	for starts, want := range []Lag{Behind, UpToDate} {
		e := NewQueue(flatInbox{}, true)
		e.Restore([]Delivery{{File: old}}, []JournalEntry{{Path: "fw", SHA256: "1", Stage: Due, Starts: starts}})
		trail := &Trail{Before: "1", Running: "2", HasLeft: true}
		check.Equal(t, "a fallback", e.Observe(trail, "1", nil), want)
		check.Equal(t, "a fallback to an unknown version", e.Observe(trail, "", nil), UpToDate)
	}
}

func TestTheTrailSurvivesARestart(t *testing.T) {
	e, restarted := NewQueue(flatInbox{}, true), NewQueue(flatInbox{}, true)
	e.StoreTrail("text")
	restarted.RestoreRecords(nil, e.TakeEffects().Records)
	check.Equal(t, "the trail", restarted.StoredTrail(), "text")
}
