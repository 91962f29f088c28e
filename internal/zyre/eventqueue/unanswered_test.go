package eventqueue

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

var ann, bob = zre.ID{1}, zre.ID{2}

// answerAll returns how many answers ann and bob may get.
func answerAll(q *Queue) (answers [2]int) {
	for i, peer := range []zre.ID{ann, bob} {
		for ; q.HasUnanswered(peer) && answers[i] < 100; answers[i]++ {
			q.NoteAnswer(peer)
		}
		q.NoteAnswer(peer) // one too many has no effect
	}
	return answers
}

func TestOnlyTheShoutsThatWereReceivedLastAreUnanswered(t *testing.T) {
	q := New(100, 100)
	receive := func(n int) { check.Must(q.Recv(t.Context(), make([]Event, n))) }
	borrow := func() { q.Borrow(t.Context(), func(*Event, error) bool { return false }) }
	fromAnn := Event{Kind: node.Shout, Peer: ann}
	fromBob := Event{Kind: node.Shout, Peer: bob}
	whisper := Event{Kind: node.Whisper, Peer: bob}

	q.Put([]Event{fromAnn, fromAnn, fromBob, whisper, fromAnn})
	check.Equal(t, "still queued", answerAll(q), [2]int{})
	receive(10)
	check.Equal(t, "an empty queue returns", q.fill(make([]Event, 1)), 0)
	check.Equal(t, "a batch", answerAll(q), [2]int{12, 4})

	q.Put([]Event{fromAnn, fromAnn, fromBob, fromAnn, whisper})
	receive(2)
	receive(1)
	check.Equal(t, "after ignored shouts", answerAll(q), [2]int{0, 4})
	borrow()
	check.Equal(t, "the rest of a chunk", answerAll(q), [2]int{4, 0})
	receive(1)

	run := NewRun()
	for i, group := range []uint32{run.Group("G"), run.Group("G"), 0, run.Group("H")} {
		run.Add(i+1, group, 0)
	}
	run.SetSender(bob, "bob")
	run.SetFrames(make([][]byte, run.Len()))
	q.PutRun(run)
	receive(1)
	borrow()
	check.Equal(t, "the rest of a run", answerAll(q), [2]int{0, 8})
}
