package talk

import "time"

// Each room has a time of its own, which sorts its messages. It begins with the clock of the first
// author, and runs on from the last message at every chat. So no wrong clock moves an answer before its
// question, and the messages of both sides of a split interleave as they were said.

const (
	// maxPause bounds how far one message advances the time of a room, so that a clock that jumps ahead
	// does not make the other messages look old.
	maxPause = 7 * 24 * time.Hour
	// maxCatchUp is how far the time of a room may lag behind the clock, and still be set by it.
	maxCatchUp = time.Second
)

// A timeSample is the time of a room at one moment.
type timeSample struct {
	order int64 // as record.Order
	localTime    int64 // as entry.At
}

// advance returns the time of the room at a later moment.
func (r timeSample) advance(now time.Time) int64 {
	elapsed := min(max(0, now.UnixMilli()-r.localTime), maxPause.Milliseconds())
	return r.order + max(1, elapsed*1000)
}

// hasTime reports whether the time of the room has begun.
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
	// The time of a room loses the delay of each message.
	if clock > order && clock-order < maxCatchUp.Microseconds() {
		order = clock
	}
	return min(order, maxOrder)
}

// learnTime takes the time of the room from another chat, for messages that are said without the history.
func (r *room) learnTime(order int64, now time.Time) {
	if order > 0 && order <= maxOrder && (!r.hasTime() || order > r.nextOrder(now)) {
		r.peerTime = timeSample{order, now.UnixMilli()}
	}
}

// hasExpired reports whether an entry is old both by this chat's clock and by the time of the room.
// So neither a wrong clock here nor a false order from a peer ends a message early.
func (r *room) hasExpired(e *entry, now time.Time) bool {
	if len(r.entries) == 0 {
		return false
	}
	behind := r.entries[len(r.entries)-1].SortKey - e.SortKey
	return behind > retention.Microseconds() && now.UnixMilli()-e.LocalTime > retention.Milliseconds()
}
