package eventqueue

import (
	"testing"

	"github.com/zyremesh/go-zyre/node"
)

// The queue counts the messages of a run until they are received.
func TestQueueCountsRuns(t *testing.T) {
	const msgs, size = 3*ChunkSize + 10, 7
	q := New(msgs+1, 1<<30)
	runOf := func() *chunk {
		c := runs.Get().(*chunk)
		for i := range msgs {
			c.run.frames = append(c.run.frames, make([]byte, size))
			c.run.msgs = append(c.run.msgs, runMsg{end: uint32(i + 1)})
		}
		c.n, c.msgs, c.bytes = msgs, msgs, msgs*size
		return c
	}
	q.PutRun((*Run)(runOf()))
	if q.full.Load() {
		t.Fatal("full below the bound")
	}
	q.Put(whispers(0, 1, size))
	if events, bytes := q.Size(); events != msgs+1 || bytes != (msgs+1)*size || !q.full.Load() {
		t.Fatalf("%d events, %d bytes, full %v", events, bytes, q.full.Load())
	}
	var buf [1]Event
	for got := 1; got <= msgs+1; got++ {
		if _, err := q.Recv(t.Context(), buf[:]); err != nil || buf[0].Kind != node.Whisper || len(buf[0].Frames[0]) != size {
			t.Fatal(&buf[0], err)
		}
		events, bytes := q.Size()
		if late := events - (msgs + 1 - got); late < 0 || late >= ChunkSize || bytes != events*size {
			t.Fatalf("after %d of %d events, %d of %d bytes are counted", got, msgs+1, events, bytes)
		}
		if wait := events > (msgs+1)/2; wait != q.full.Load() {
			t.Fatalf("with %d of %d events left, full is %v", events, msgs+1, !wait)
		}
	}
	if events, bytes := q.Size(); events != 0 || bytes != 0 {
		t.Fatalf("%d events, %d bytes left of none", events, bytes)
	}
}
