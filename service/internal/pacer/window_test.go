package pacer

import (
	"math"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

const (
	ms     = mono.Time(time.Millisecond)
	second = mono.Time(time.Second)
)

func wantNear(t *testing.T, what string, got, want float64) {
	t.Helper()
	if math.Abs(got-want) > want/1000 {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

// The window is the rate multiplied by the round trip and the allowed queues. Times are in milliseconds.
func TestAdjust(t *testing.T) {
	for name, c := range map[string]struct {
		rate              float64
		bytes, size       int
		waited, rtt, trip time.Duration

		wantSize, wantShare, wantSpeed float64
	}{
		"steady":                    {1e6, 20_000, 120_000, 0, 80, 80, 126_384, 0.3670, 1.25e6},
		"grows by the bytes":        {1e6, 20_000, 50_000, 0, 80, 80, 70_000, 0.3670, 1.25e6},
		"shrinks by half the bytes": {1e6, 20_000, 400_000, 0, 80, 80, 390_000, 0.3670, 3.857e6},
		"full queue":                {1e6, 20_000, 120_000, 100, 180, 80, 126_384, 0.3670, 1e6},
		"shorter round trip":        {1e6, 20_000, 120_000, 0, 80, 200, 126_384, 0.3670, 1.25e6},
		"short return queue":        {1e6, 20_000, 140_000, 0, 100, 80, 146_384, 0.3169, 1.25e6},
		"long return queue":         {1e6, 20_000, 170_000, 0, 500, 80, 172_768, 0.2685, 1.25e6},
		"clock of the peer jumps":   {1e6, 20_000, 40_000, 100, 80, 80, 36_384, 1, 1e6},
		"slow link":                 {8000, 2000, 8000, 0, 800, 800, 8560, 0.2523, 10_000},
		"slow link, return queue":   {8000, 2000, 8000, 0, 2000, 800, 9760, 0.2213, 10_000},
		"largest window":            {1e9, 4 << 20, 16 << 20, 0, 80, 80, 16 << 20, 0.2728, 1.25e9},
		"smallest window":           {1000, 2000, 4096, 0, 0, 0, 4096, 1, 30_118},
	} {
		const arrived = 10 * second
		w := window{size: c.size, rtt: c.rtt * time.Millisecond, minRTT: c.trip * time.Millisecond}
		took := time.Duration(float64(c.bytes) / c.rate * float64(time.Second))
		w.adjust(mark{bytes: c.bytes, began: arrived.Add(-took), sent: arrived.Add(-c.waited * time.Millisecond)}, arrived)
		wantNear(t, name+": size", float64(w.size), c.wantSize)
		wantNear(t, name+": share", w.share, c.wantShare)
		wantNear(t, name+": speed", w.speed, c.wantSpeed)
	}
}

func TestRateIgnoresIdleTimeAndFadesOldSamples(t *testing.T) {
	w := window{size: minWindow, baseDelay: time.Second}
	const half = sampleBytes / 2
	wantNear(t, "first mark", w.measureRate(mark{bytes: half}, 2*second), half)
	wantNear(t, "queued behind the first", w.measureRate(mark{bytes: half}, 4*second), 1.5*half/2.5)
	wantNear(t, "after idle time", w.measureRate(mark{bytes: 4 * half, began: 9 * second}, 11*second), 4*half)
	wantNear(t, "in no time", w.measureRate(mark{bytes: 4 * half}, 11*second), 4*half*1e6)
	w.size = 8 * half
	w.carried = 4 * half
	w.busy = 1
	wantNear(t, "in a large window", w.measureRate(mark{bytes: 4 * half}, 12*second), 6*half/1.5)
	wantNear(t, "a small mark in it", w.measureRate(mark{bytes: half}, 13*second), (6*half*0.875+half)/(1.5*0.875+1))
}

func TestPieceSize(t *testing.T) {
	for size, want := range map[int]int{minWindow: 2 << 10, 60_000: 10_000, 60 << 20: 4 << 20} {
		check.Equal(t, "piece", (&window{size: size, share: 0.5}).piece(), want)
	}
}

func TestPiecesAreSpacedByTheSpeed(t *testing.T) {
	w := window{speed: 1000}
	w.add(10*second, 100)
	check.Equal(t, "after idle time", w.due, 10*second+80*ms)
	w.add(10*second+ms, 100)
	check.Equal(t, "back to back", w.due, 10*second+180*ms)
	w.add(10*second+ms, 5000)
	check.Equal(t, "at most one second", w.due, 11*second+180*ms)
	w.mark(11 * second)
	check.Equal(t, "marks", w.marks, []mark{{bytes: 5200, began: 10 * second, sent: 11 * second}})
}

func TestAPauseResetsTheMeasurements(t *testing.T) {
	busy := window{size: 1 << 20, rtt: time.Second, active: second, rebaseAt: mono.Never, carried: 1, busy: 1}
	w := busy
	w.noticePause(4 * second)
	check.Equal(t, "after a second and two round trips", w, busy)
	w.noticePause(4*second + 1)
	check.Equal(t, "after that", w, window{size: 64 << 10, rtt: time.Second, active: second, rebaseAt: 4*second + 1})
	small := window{size: minWindow}
	small.noticePause(60 * second)
	check.Equal(t, "size of a small window", small.size, minWindow)
	busy.marks = []mark{{}}
	busy.noticePause(60 * second)
	check.Equal(t, "size with a mark under way", busy.size, 1<<20)
}

func TestBaseDelayIsMeasuredAgain(t *testing.T) {
	for rtt, period := range map[mono.Time]mono.Time{0: 5 * second, 500 * ms: 20 * second, 3 * second: 40 * second} {
		w := window{size: firstWindow, inFlight: 7, unmarked: 7}
		check.Equal(t, "request", string(w.measure(0)), "ZSV1 MARK 1\n\n")
		check.Equal(t, "a later mark is confirmed", w.confirm(rtt, 2, 0), false)
		check.Equal(t, "the mark is confirmed", w.confirm(rtt, 1, 7*second), true)
		check.Equal(t, "the mark is confirmed again", w.confirm(rtt, 1, 0), false)
		trip := max(rtt.Sub(0), time.Microsecond)
		due := rtt + period
		check.Equal(t, "window", w, window{
			size: firstWindow, active: rtt, marks: []mark{}, serial: 1, baseDelay: 7 * time.Second, rebaseAt: due, rtt: trip, minRTT: trip, arrived: 7 * second,
		})
		check.Equal(t, "early request", w.measure(due-1), nil)
		w.add(due-1, 100)
		w.mark(due - 1)
		check.Equal(t, "room before and when it is due", [2]bool{w.hasRoom(due - 1), w.hasRoom(due)}, [2]bool{true, false})
		check.Equal(t, "request while data is under way", w.measure(due), nil)
		w.confirm(due, 2, due-1+6*second)
		check.Equal(t, "base after a faster mark", w.baseDelay, 6*time.Second)
		check.Equal(t, "request when it is due", string(w.measure(due)), "ZSV1 MARK 3\n\n")
	}
}
