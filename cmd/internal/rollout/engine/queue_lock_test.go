package engine

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

type flatInbox struct{}

func (flatInbox) Path(f File) string     { return f.Name }
func (flatInbox) CheckLatest(File) error { return nil }
func (flatInbox) Present(File) Delivery  { return Delivery{} }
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

func TestALockCoversWhatWouldDisplaceItsFile(t *testing.T) {
	for name, want := range map[string]bool{"t": true, "t/a": true, "t/a/fw/x": true, "t/a/f": false, "t/a/fw2": false, "t/b": false} {
		e := NewQueue(flatInbox{}, true)
		e.Delivered(File{Name: "t/a/fw", SHA256: "1"}, Sender{})
		job, next := e.Next(), File{Name: name, SHA256: "2"}
		q := check.Must(e.Open("run", Sender{}, []Asked{{File: next, Offer: &Offer{Stamp: "A:1"}}}))
		e.Lock(job)
		check.Equal(t, name+" waits during the command", q.isBlocked[0], want)
		e.Unlock()
		check.Equal(t, name+" waits after it", q.isBlocked[0], false)
		e.BeginWrite(next)
		check.Equal(t, name+" delays the command", !e.Lock(job), want)
	}
}

func TestANewerVersionWaitsOnlyForTheSecondAttempt(t *testing.T) {
	cfg, old, next := parseGroupFile("cfg@1"), parseGroupFile("fw@1"), parseGroupFile("fw@2")
	reboot := func(starts int, inbox ...Delivery) *Queue {
		e := NewQueue(flatInbox{}, true)
		e.Restore(inbox, []JournalEntry{{Path: "fw", SHA256: "1", Stage: Due, Starts: starts}})
		check.NoError(t, e.Admit(next, Sender{}, &Offer{Stamp: "A:2"}))
		return e
	}
	for starts := range 3 {
		e := reboot(starts, Delivery{File: old})
		check.Equal(t, "locked after the reboot", e.IsLocked(next), starts == 1)
		job := e.Next()
		e.Lock(job)
		_, err := e.Start(job)
		check.Equal(t, "started", err == nil, starts < 2)
		e.Unlock()
		check.Equal(t, "locked after the interruption", e.IsLocked(next), starts == 0)
	}
	e := reboot(1, Delivery{File: cfg}, Delivery{File: old})
	e.BeginWrite(next)
	job := e.Next()
	check.Equal(t, "the first job", job.File, old)
	check.Equal(t, "it starts while the write waits", e.Lock(job), true)
	check.Equal(t, "the second job", e.Next().File, cfg)
}

func TestAVersionIsNotConfirmedWhileTheNextOneIsStored(t *testing.T) {
	e := NewQueue(flatInbox{}, false)
	old, next := parseGroupFile("fw@1"), parseGroupFile("fw@2")
	e.Delivered(old, Sender{})
	check.NoError(t, e.Admit(next, Sender{}, &Offer{Stamp: "A:1"}))
	ask := func(f File) State {
		q := check.Must(e.Open("run", Sender{}, []Asked{{File: f}}))
		e.Checked(e.Examine(q, 0), Finding{Intact: true})
		return q.results[0].State
	}
	e.BeginWrite(next)
	check.Equal(t, "during the write", ask(old), Refused)
	e.EndWrite(next, false)
	check.Equal(t, "after a failed write", ask(old), OK)
}
