package engine

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

type flatInbox struct{}

func (flatInbox) Path(f File) string     { return f.Name }
func (flatInbox) CheckLatest(File) error { return nil }
func (flatInbox) Now() int64             { return 0 }

func TestAVersionIsWaitingOnlyWhileItIsBlocked(t *testing.T) {
	e := NewQueue(flatInbox{}, true)
	old, next := parseGroupFile("fw@1"), parseGroupFile("fw@2")
	e.Delivered(old, Sender{})
	job := e.Next()
	q := check.Must(e.Open("run", Sender{}, []Asked{{File: next, Offer: &Offer{Stamp: "A:1"}}}))
	var state State
	want := func(when string, want State) {
		t.Helper()
		if updates, _ := q.TakeUpdates(); len(updates) > 0 {
			state = updates[0].State
		}
		check.Equal(t, when, state, want)
	}
	want("before the command", Absent)
	e.Lock(job)
	want("during the command", Waiting)
	e.Unlock()
	want("if it has not arrived by then", Absent) // Waiting has no timeout.

	e.Lock(job)
	e.BeginWrite(next)
	e.BeginWrite(old)
	e.Unlock()
	e.EndWrite(old, false)
	want("while it is being stored", Waiting)
	check.Equal(t, "a command starts during a write", e.Lock(job), false)
	e.EndWrite(next, false)
	want("after a failed write", Absent)
	check.Equal(t, "a command starts afterwards", e.Lock(job), true)
}
