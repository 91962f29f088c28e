package talk

import "time"

// Each room has a logical clock, the time of the room, that orders its messages. It starts at the first
// author's wall clock, and each chat advances it by the time that has elapsed since the latest message.
// A wrong wall clock therefore cannot put an answer before its question, and after a network partition
// the messages from both sides interleave in the order in which they were written.

const (
	// maxPause limits how far one message advances the time of a room, so that a clock that jumps ahead does
	// not make the other messages expire.
	maxPause = 7 * 24 * time.Hour
	// maxCatchUp is the largest lag behind the wall clock that nextOrder corrects.
	maxCatchUp = time.Second
)

// A timeSample is the time of a room at one moment.
type timeSample struct {
	order     int64 // as record.Order
	localTime int64 // as entry.LocalTime
}

// advance returns the time of the room at a later moment. It is always greater than the sample.
func (r timeSample) advance(now time.Time) int64 {
	elapsed := min(max(0, now.UnixMilli()-r.localTime), maxPause.Milliseconds())
	return r.order + max(1, elapsed*1000)
}

// hasTime reports whether the room's logical clock has started.
func (r *room) hasTime() bool { return len(r.entries) > 0 || r.peerTime != timeSample{} }

// nextOrder returns the order of a message that is said now.
func (r *room) nextOrder(now time.Time) int64 {
	clock := min(max(0, now.UnixMicro()), maxOrder)
	if !r.hasTime() {
		return clock
	}
	var order int64
	if r.peerTime != (timeSample{}) {
		order = r.peerTime.advance(now)
	}
	if n := len(r.entries); n > 0 {
		order = max(order, timeSample{r.entries[n-1].SortKey, r.entries[n-1].LocalTime}.advance(now))
	}
	// The time of a room falls behind by the latency of each message, which would add up.
	if clock > order && clock-order < maxCatchUp.Microseconds() {
		order = clock
	}
	return min(order, maxOrder)
}

// learnTime adopts a peer's time of the room if it is ahead, so that messages that are written before the
// history has arrived still sort after it.
func (r *room) learnTime(order int64, now time.Time) {
	if order <= 0 || order > maxOrder {
		return
	}
	if !r.hasTime() || order > r.nextOrder(now) {
		r.peerTime = timeSample{order, now.UnixMilli()}
	}
}

// hasExpired reports whether an entry is past retention by both the local clock and the time of the room.
// Requiring both means that neither a wrong clock nor a peer's false Order deletes it early.
func (r *room) hasExpired(e *entry, now time.Time) bool {
	if len(r.entries) == 0 {
		return false
	}
	behind := r.entries[len(r.entries)-1].SortKey - e.SortKey
	return behind > retention.Microseconds() && now.UnixMilli()-e.LocalTime > retention.Milliseconds()
}
