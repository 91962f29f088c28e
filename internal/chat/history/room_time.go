package history

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/model"
)

// Each room has a logical clock, the time of the room, that orders its messages. It starts at the first
// author's wall clock, and each chat advances it by the time that has elapsed since the latest message.
// A wrong wall clock therefore cannot put an answer before its question, and after a network partition
// the messages from both sides interleave in the order in which they were written.
//
// Orders are finite, so a peer that moved the time of a room to its end would leave all later messages
// unordered. An order above orderLimit is therefore implausible: it does not advance the time of the room,
// and its message is sorted by when it was written instead.

// DayLength is one day in units of Record.Order.
const DayLength = 24 * 60 * 60 * 1_000_000

const (
	// yearLength is in units of Record.Order.
	yearLength = 365 * DayLength
	// baseOrderLimit is the highest order that every chat accepts, even one whose clock says 1970.
	baseOrderLimit = 100 * yearLength
	// topOrderLimit leaves space for further messages at a chat whose clock is far ahead.
	topOrderLimit = model.MaxOrder - 10*yearLength

	// maxPause limits how far one message advances the time of a room, so that a clock that jumps ahead does
	// not make the other messages expire.
	maxPause = 7 * 24 * time.Hour
	// maxCatchUp is the largest lag behind the wall clock that NextOrder corrects.
	maxCatchUp = time.Second
)

// orderLimit returns the highest plausible order. It rises faster than the time of a room, so that a room
// that a peer has moved to one chat's limit is soon below the limits of chats with slower clocks too.
func orderLimit(now time.Time) int64 {
	clock := min(max(0, now.UnixMicro()), model.MaxOrder)
	return min(baseOrderLimit+clock+clock/2, topOrderLimit)
}

// A timeSample is the time of a room at one moment.
type timeSample struct {
	order     int64 // as Record.Order
	localTime int64 // as Entry.LocalTime
}

// advance returns the time of the room at a later moment. It is always greater than the sample.
func (r timeSample) advance(now time.Time) int64 {
	elapsed := min(max(0, now.UnixMilli()-r.localTime), maxPause.Milliseconds())
	return r.order + max(1, elapsed*1000)
}

// HasTime reports whether the room's logical clock has started.
func (r *Room) HasTime() bool { return len(r.entries) > 0 || r.peerTime != timeSample{} }

// NextOrder returns the order of a message that is sent now.
func (r *Room) NextOrder(now time.Time) int64 {
	clock := now.UnixMicro()
	if !r.HasTime() {
		return firstOrder(now)
	}
	var order, last int64
	if r.peerTime != (timeSample{}) {
		order = r.peerTime.advance(now)
	}
	if n := len(r.entries); n > 0 {
		last = r.entries[n-1].SortKey
		order = max(order, r.entries[n-1].sample().advance(now))
	}
	// The time of a room falls behind by the latency of each message, which would add up.
	if clock > order && clock-order < maxCatchUp.Microseconds() {
		order = clock
	}
	order = min(order, orderLimit(now))
	return min(max(order, last+1), model.MaxOrder)
}

// TakeOrder is like NextOrder, but never returns an order twice. A message is added only after it has been sent, and
// concurrent ones with the same text and order would have the same ID.
func (r *Room) TakeOrder(now time.Time) int64 {
	r.lastTaken = min(max(r.NextOrder(now), r.lastTaken+1), model.MaxOrder)
	return r.lastTaken
}

// firstOrder returns the order that starts the time of a room. It is plausible for every chat.
func firstOrder(now time.Time) int64 { return min(max(0, now.UnixMicro()), baseOrderLimit) }

func (e *Entry) sample() timeSample { return timeSample{e.SortKey, e.LocalTime} }

// sortKey returns the position of a message in the room: its order if that is plausible, and otherwise the
// time of the room when it was written. written is an Entry.LocalTime.
func (r *Room) sortKey(order, written int64, now time.Time) int64 {
	switch {
	case order <= orderLimit(now):
		return order
	case written >= now.UnixMilli():
		return r.NextOrder(now)
	}
	return min(r.timeAt(written), orderLimit(now))
}

// timeAt estimates the time of the room at an earlier Entry.LocalTime, from the messages around it.
func (r *Room) timeAt(written int64) int64 {
	before := func(later timeSample) int64 { return max(0, later.order-max(1, (later.localTime-written)*1000)) }
	next := sort.Search(len(r.entries), func(i int) bool { return r.entries[i].LocalTime > written })
	switch {
	case !r.HasTime():
		return firstOrder(time.UnixMilli(written))
	case len(r.entries) == 0:
		return before(r.peerTime)
	case next == 0:
		return before(r.entries[0].sample())
	}
	previous := r.entries[next-1]
	order := previous.sample().advance(time.UnixMilli(written))
	if next < len(r.entries) && order >= r.entries[next].SortKey {
		return (previous.SortKey + r.entries[next].SortKey) / 2
	}
	return order
}

// placeImplausible moves loaded entries with an implausible order to their sortKey.
func (r *Room) placeImplausible(now time.Time) {
	moved := slices.Clone(r.entries[r.firstFrom(orderLimit(now)+1):])
	for _, e := range slices.Backward(moved) {
		r.drop(e)
	}
	slices.SortStableFunc(moved, func(a, b *Entry) int { return cmp.Compare(a.LocalTime, b.LocalTime) })
	for _, e := range moved {
		e.SortKey = r.sortKey(e.Order, e.LocalTime, now)
		r.put(e)
	}
}

// LearnTime adopts a peer's time of the room if it is ahead, so that messages that are written before the
// history has arrived still sort after it.
func (r *Room) LearnTime(order int64, now time.Time) {
	if order <= 0 || order > orderLimit(now) {
		return
	}
	if !r.HasTime() || order > r.NextOrder(now) {
		r.peerTime = timeSample{order, now.UnixMilli()}
	}
}
