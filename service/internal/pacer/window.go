package pacer

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// The sizes of windows and pieces, in bytes.
const (
	minWindow   = 4 << 10  // half a second at 64 kbit/s
	firstWindow = 8 << 10  // small enough that a lease does not expire behind it on the slowest link
	idleWindow  = 64 << 10 // at most this is left after a pause, since the link may have changed
	maxWindow   = 16 << 20
	sampleBytes = 32 << 10 // the rate is an average over one window, and at least this much
	minPiece    = 2 << 10
	maxPiece    = 4 << 20
)

const (
	// queueTime is the allowed queuing delay on a fast, low-latency link.
	queueTime = 20 * time.Millisecond
	// TCP needs some packets in flight to detect a loss quickly, so an extra slackBytes may be
	// queued, for at most slackTime.
	slackBytes = 16 << 10
	slackTime  = 150 * time.Millisecond
	// The delay of the empty link is measured again after baseTime, but at most once in
	// baseRoundTrips round trips, since it costs one.
	baseTime       = 5 * time.Second
	baseRoundTrips = 40
	// Chunks are sent at most headroom times as fast as the link carries them. On a high-latency
	// link, a burst of a whole window would delay other messages by a round trip.
	headroom = 1.25
	// idleTime is the shortest time without traffic that counts as a pause.
	idleTime = time.Second
	// repeatInterval is the silence after which a MARK is repeated. A peer drops replies when too
	// many are queued, and sends none while it has no services attached.
	repeatInterval = 5 * time.Second
)

// A window limits the bytes in flight to one peer: the link's bandwidth-delay product, plus a short
// queue that keeps the link busy.
//
// The rate comes from the times of arrival that the peer reports. The confirmations themselves
// would mislead, since they wait behind the pieces of the other direction. Only differences
// of these times count, so the clocks need not agree.
type window struct {
	size     int
	inFlight int       // bytes that are sent and not confirmed
	unmarked int       // those of them that follow the last mark
	began    mono.Time // when the first unmarked byte was sent
	active   mono.Time // when something was last sent or confirmed
	marks    []mark    // not confirmed, oldest first
	serial   int64     // number of the last mark

	baseDelay time.Duration // one-way delay of the empty link, plus the offset of the clocks
	rebaseAt  mono.Time     // when baseDelay is to be measured again
	rtt       time.Duration // round trip of the last mark
	share     float64       // the part of size that may wait; the rest fills the link
	minRTT    time.Duration // shortest round trip since baseDelay was measured, without our own queue

	arrived mono.Time // when the last mark arrived, by the peer's clock
	carried float64   // bytes of recent marks; older ones fade out
	busy    float64   // seconds that the link needed for them
	speed   float64   // pacing rate in bytes per second; zero if unknown
	due     mono.Time // when the next piece may leave
}

// A mark asks the peer to confirm all that was sent before it.
type mark struct {
	bytes       int // bytes since the mark before; zero if this one measures the empty link
	began, sent mono.Time
}

// piece returns how many bytes are sent in one turn.
func (w *window) piece() int {
	return min(max(int(float64(w.size)*w.share/3), minPiece), maxPiece)
}

// hasRoom reports whether a piece may be sent. Before a measurement, the link must drain.
func (w *window) hasRoom(now mono.Time) bool {
	isOpen := w.inFlight < w.size && now < w.rebaseAt
	return len(w.marks) == 0 || isOpen
}

// noticePause discounts the measurements taken before a pause.
func (w *window) noticePause(now mono.Time) {
	if len(w.marks) == 0 && now.Sub(w.active) > idleTime+2*w.rtt {
		w.size = min(w.size, idleWindow)
		w.rebaseAt = now
		w.carried = 0
		w.busy = 0
	}
}

// measure returns a MARK that measures the empty link, if that is due.
func (w *window) measure(now mono.Time) []byte {
	if len(w.marks) > 0 || now < w.rebaseAt {
		return nil
	}
	w.inFlight = 0
	w.unmarked = 0
	w.rebaseAt = now.Add(baseTime)
	return control("MARK", w.mark(now))
}

// add counts bytes that are sent.
func (w *window) add(now mono.Time, n int) {
	if w.unmarked == 0 {
		w.began = now
	}
	w.unmarked += n
	w.inFlight += n
	if w.speed > 0 {
		takes := time.Duration(float64(n) / w.speed * float64(time.Second))
		w.due = max(w.due, now.Add(-queueTime)).Add(min(takes, idleTime))
	}
	w.active = now
}

// mark returns the number of a new mark.
func (w *window) mark(now mono.Time) int64 {
	w.marks = append(w.marks, mark{bytes: w.unmarked, began: w.began, sent: now})
	w.unmarked = 0
	w.serial++
	return w.serial
}

// confirm handles a report that a mark arrived when the peer's clock read arrived. It reports
// whether the mark was in flight.
func (w *window) confirm(now mono.Time, serial int64, arrived mono.Time) bool {
	later := w.serial - serial
	if later < 0 || later >= int64(len(w.marks)) {
		return false
	}
	count := len(w.marks) - int(later)
	for _, m := range w.marks[:count] {
		w.inFlight -= m.bytes
		w.rtt = max(now.Sub(m.sent), time.Microsecond)
		delay := arrived.Sub(m.sent)
		if m.bytes == 0 {
			w.baseDelay = delay
			w.minRTT = w.rtt
			w.arrived = arrived
			w.rebaseAt = now.Add(max(baseTime, baseRoundTrips*min(w.rtt, time.Second)))
			continue
		}
		w.baseDelay = min(w.baseDelay, delay)
		w.adjust(m, arrived)
	}
	w.marks = w.marks[count:]
	w.active = now
	return true
}

// measureRate adds a mark to the estimate, and returns the link's throughput in bytes per second.
// Time in which the link had nothing to carry does not count.
func (w *window) measureRate(m mark, arrived mono.Time) float64 {
	began := max(w.arrived, m.began.Add(w.baseDelay))
	w.arrived = arrived
	fade := max(1-float64(m.bytes)/float64(max(w.size, sampleBytes)), 0)
	w.carried = fade*w.carried + float64(m.bytes)
	w.busy = fade*w.busy + max(arrived.Sub(began), time.Microsecond).Seconds()
	return w.carried / w.busy
}

// adjust moves the size toward what the link needs. Within one round trip, the size at most
// doubles or halves, since a burst or a lost packet distorts the rate.
func (w *window) adjust(m mark, arrived mono.Time) {
	rate := w.measureRate(m, arrived)
	waited := arrived.Sub(m.sent) - w.baseDelay
	travel := min(max(w.rtt-waited, 0), w.rtt)
	w.minRTT = min(w.minRTT, travel)
	trip := w.minRTT.Seconds()
	queue := queueTime.Seconds() + min(slackBytes/rate, slackTime.Seconds()) + trip/8
	// The window also covers a short queue on the way back.
	back := min(travel.Seconds()-trip, queue, slackTime.Seconds())
	w.share = queue / (trip + back + queue)
	needed := int(min(rate*(trip+back+queue), maxWindow))
	w.size = max(min(needed, w.size+m.bytes), w.size-m.bytes/2, minWindow)
	w.speed = max(rate, float64(w.size)/(trip+back+queue))
	if waited.Seconds() < queue {
		w.speed *= headroom
	}
}
