package eventqueue

import (
	"runtime"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/node"
)

func liveHeap() int {
	var stats runtime.MemStats
	runtime.GC()
	runtime.GC() // the second empties the pools
	runtime.ReadMemStats(&stats)
	return int(stats.HeapAlloc)
}

// putShouts adds a run of empty shouts, with the memory that the read would hold.
func putShouts(q *Queue, msgs, frames int, group string) {
	read := make([]byte, msgs*(9+len(group)+2*frames))
	content := make([][]byte, msgs*frames)
	content[0] = read[:0]
	run := NewRun()
	for i := range msgs {
		run.Add((i+1)*frames, run.Group(group), 0)
	}
	run.SetFrames(content)
	q.PutRun(run)
}

func TestFitsBytesLimitsTheMemoryOfSmallMessages(t *testing.T) {
	const limit = 4 << 20
	for name, put := range map[string]func(*Queue){
		"events":              func(q *Queue) { q.Put(whispers(0, 1, 1)) },
		"events with frames":  func(q *Queue) { q.Put([]Event{{Kind: node.Whisper, Frames: make([][]byte, 100)}}) },
		"runs of few shouts":  func(q *Queue) { putShouts(q, 4, 1, "G") },
		"runs of many shouts": func(q *Queue) { putShouts(q, 1000, 1, "G") },
		"runs with frames":    func(q *Queue) { putShouts(q, 10, 100, "G") },
		"a long group":        func(q *Queue) { putShouts(q, 100, 1, strings.Repeat("G", 255)) },
	} {
		before := liveHeap()
		q := New(1<<30, limit)
		for puts := 0; q.FitsBytes(1, 0) && puts < limit/64; puts++ {
			put(q)
		}
		if used := liveHeap() - before; used > limit || used < limit/3 {
			t.Errorf("%s: the queue uses %d bytes at a limit of %d", name, used, limit)
		}
		for buf := make([]Event, 1000); q.hasEvents(); {
			check.Must(q.Recv(t.Context(), buf))
		}
		check.Equal(t, name+": an empty queue has room for its limit", q.FitsBytes(0, limit), true)
		check.Equal(t, name+": and for the overhead of a message", q.FitsBytes(1, limit), false)
	}
}

func TestCanceledEventsUseNoMemory(t *testing.T) {
	q := New(1, 1<<30)
	for range MaxNotices {
		q.Put([]Event{{Kind: node.Join}, {Kind: node.Leave}})
	}
	check.Equal(t, "overhead", q.overhead, q.events*eventOverhead)
}

func TestARunIsChargedForTheWholeBufferOfItsBatch(t *testing.T) {
	const msgs, size = 100, 200
	r := messageRun{short: msgs, batch: new(link.Batch)}
	check.Equal(t, "memory", msgs*size+r.overhead(msgs*size), runOverhead+readBufferSize)
}
