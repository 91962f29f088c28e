package topic

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"
)

func runOf(payloads ...[]byte) Run {
	var body []byte
	topic := "t"
	for _, p := range payloads {
		body = appendRecord(body, topic, p)
		topic = ""
	}
	_, run, _, _ := cutRun(body)
	return run
}

func TestQueueAgreesWithReference(t *testing.T) {
	type message struct {
		payload []byte
		origin  int
	}
	rng := rand.New(rand.NewPCG(3, 4))
	q := Queue[int]{MaxMsgs: 20, MaxBytes: 100}
	var want []message
	dropped := 0
	topicSize := func(origin int) int { return 1 + origin%4 }
	size := func() (n int) {
		for _, m := range want {
			n += topicSize(m.origin) + len(m.payload)
		}
		return n
	}
	for step := range 20000 {
		if len(want) > 0 && rng.IntN(3) > 0 {
			payload, origin, gotDropped := q.Pop()
			if !bytes.Equal(payload, want[0].payload) || origin != want[0].origin || gotDropped != dropped {
				t.Fatalf("step %d: got %v from %d after %d, want %v after %d", step, payload, origin, gotDropped, want[0], dropped)
			}
			want = want[1:]
			dropped = 0
			continue
		}
		payloads := make([][]byte, 1+rng.IntN(1+step%5*(step%3)*3))
		for i := range payloads {
			payloads[i] = bytes.Repeat([]byte{byte(step + i)}, []int{0, 1, 2, 3, 5, 8, 101}[rng.IntN(6+step%50/49)])
			want = append(want, message{payloads[i], step})
		}
		q.Push(runOf(payloads...), topicSize(step), step)
		for len(want) > 1 && (len(want) > 20 || size() > 100) {
			want = want[1:]
			dropped++
		}
		if q.Len() != len(want) {
			t.Fatalf("step %d: length %d, with %d messages of %d bytes", step, q.Len(), len(want), size())
		}
	}
}

func TestOnlyAReaderThatWasKeepingUpCausesPauses(t *testing.T) {
	q := Queue[int]{MaxMsgs: 8 * pauseStep, MaxBytes: 1}
	wantPauses := func(reader string, want ...int) {
		t.Helper()
		var got []int
		for range 2 * q.MaxMsgs {
			q.Push(runOf(nil), 0, 0)
			if q.NeedsPause() {
				got = append(got, q.Len()/pauseStep)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("a reader that %s: pauses at %v steps, want %v", reader, got, want)
		}
	}
	wantPauses("has never read")
	for q.Len() > 0 {
		q.Pop()
	}
	wantPauses("has caught up", 2, 3, 4, 5, 6, 7, 8)
	for q.Len() > 1 {
		q.Pop()
	}
	wantPauses("is still behind")
	q = Queue[int]{MaxMsgs: pauseStep - 1, MaxBytes: 1}
	q.CaughtUp()
	wantPauses("has a short queue")
}

func TestPausesProtectOnlyAFastReader(t *testing.T) {
	for _, c := range []struct {
		size, burst, perPause int // the reader takes perPause messages during a pause, and none otherwise
		isFast                bool
	}{
		{size: 64, burst: 500, perPause: 260, isFast: true},
		{size: 64, burst: 500, perPause: 100},
		{size: 64 << 10, burst: 1, perPause: 5, isFast: true},
		{size: 64 << 10, burst: 1, perPause: 1},
		{size: 64 << 10, burst: 1},
	} {
		q := Queue[int]{MaxMsgs: 16 << 10, MaxBytes: 16 << 20}
		q.CaughtUp()
		run := runOf(slices.Repeat([][]byte{make([]byte, c.size)}, c.burst)...)
		pauses := 0
		for range 2000 {
			for q.Push(run, 0, 0); q.NeedsPacing(); pauses++ {
				for range min(c.perPause, q.Len()) {
					q.Pop()
				}
			}
		}
		if dropped := q.TakeCounts().Dropped; (dropped == 0) != c.isFast || (!c.isFast && pauses > 50) {
			t.Errorf("%+v: %d messages dropped, %d pauses", c, dropped, pauses)
		}
	}
}

func TestAHugeMessageCausesNoPauseForAnIdleReader(t *testing.T) {
	q := Queue[int]{MaxMsgs: 16 << 10, MaxBytes: 4 << 20}
	q.CaughtUp()
	for range 2 {
		if q.Push(runOf(make([]byte, 2<<20)), 0, 0); q.NeedsPacing() {
			t.Error("a reader that reads the connection itself would wait for itself")
		}
		q.Pop()
	}
}

func TestQueueFreesItsMemory(t *testing.T) {
	q := Queue[int]{MaxMsgs: 2 * maxIdleRing, MaxBytes: 1}
	for range 3 * maxIdleRing {
		q.Push(runOf(nil), 0, 0)
	}
	if len(q.ring) != q.MaxMsgs {
		t.Errorf("the ring of a full queue has %d entries, want %d", len(q.ring), q.MaxMsgs)
	}
	for q.Len() > 0 {
		q.Pop()
	}
	if q.ring != nil || q.MaxMsgs != 2*maxIdleRing || q.MaxBytes != 1 {
		t.Errorf("after a burst: a ring of %d, limits %d and %d", len(q.ring), q.MaxMsgs, q.MaxBytes)
	}
}

func TestAppendingToAPayloadLeavesTheNextIntact(t *testing.T) {
	run := runOf([]byte("one"), []byte("two"))
	_ = append(run.Cut(), "0123456789"...)
	if got := run.Cut(); string(got) != "two" {
		t.Errorf("got %q", got)
	}
}
