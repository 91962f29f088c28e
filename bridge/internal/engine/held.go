package engine

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

const (
	// holdTime is how long a shout waits to be handled. It covers an outage of a minute, and
	// the time to reconnect and to take over.
	holdTime = 90 * time.Second
	// keepTime is how long a shout is kept for sites that missed it. It covers an outage of
	// the receiving site, and one of the sending site that begins before the first has ended.
	keepTime = 2 * holdTime
	// keepBytes limits the held shouts of each direction, and the kept ones.
	keepBytes = 16 << 20
)

// item is a shout that this bridge has received but no bridge has handled, or one that was handled
// before this bridge received it.
type item struct {
	shout      Shout
	key        string
	at         mono.Time
	early      bool // another bridge handled it before this one received it
	isDoubtful bool // it arrived before this bridge had subscribed, so an earlier bridge may have handled it
	finished   bool // it has been both received and handled, or has expired
}

// The values of item.early.
const (
	handledFirst  = true
	receivedFirst = false
)

// held buffers the shouts of one direction, in order of arrival.
type held struct {
	queue     []*item
	byKey     map[string][]*item
	bytes     int
	earlyTime time.Duration // after which an early item is forgotten
	last      mono.Time     // when something was handled
}

func newHeld(earlyTime time.Duration) held {
	return held{byKey: map[string][]*item{}, earlyTime: earlyTime}
}

// hold buffers a shout. It returns nil if the shout was already handled.
func (h *held) hold(now mono.Time, key string, s Shout) *item {
	if h.match(now, key, handledFirst) {
		return nil
	}
	return h.add(&item{shout: s, key: key, at: now})
}

// handle records that a shout was handled, and reports whether it was held.
func (h *held) handle(now mono.Time, key string) bool {
	if h.match(now, key, receivedFirst) {
		return true
	}
	h.add(&item{key: key, at: now, early: handledFirst})
	return false
}

// match removes the oldest item with a key, if it is of the given kind.
func (h *held) match(now mono.Time, key string, early bool) bool {
	all := h.byKey[key]
	if len(all) == 0 || all[0].early != early {
		return false
	}
	h.end(all[0])
	h.last = now
	return true
}

func (h *held) add(it *item) *item {
	h.queue = append(h.queue, it)
	h.byKey[it.key] = append(h.byKey[it.key], it)
	h.bytes += it.shout.size()
	return it
}

// end removes the oldest item with its key. It leaves the queue with the next call of expire.
func (h *held) end(it *item) {
	it.finished = true
	h.bytes -= it.shout.size()
	if rest := h.byKey[it.key][1:]; len(rest) > 0 {
		h.byKey[it.key] = rest
	} else {
		delete(h.byKey, it.key)
	}
}

// expire drops items that are too old or exceed the buffer limits. After a stall, the process calls
// it only after it has handled the input that arrived in the meantime. Early items age up to
// earlyNow, and the others up to now. It returns the dropped shouts that no bridge has handled, and
// the dropped early items.
func (h *held) expire(earlyNow, now mono.Time) (dropped, unmatched []*item) {
	var transfer time.Duration // transfer time of the early shouts so far, which are still in flight in the mesh
	h.queue = slices.DeleteFunc(h.queue, func(it *item) bool {
		old := now.Sub(it.at) > holdTime
		if it.early {
			transfer = min(transfer+transferTime(len(it.key)), maxTransfer)
			old = earlyNow.Sub(it.at) > h.earlyTime+transfer
		}
		exceedsLimit := old || h.bytes > keepBytes
		if !it.finished && exceedsLimit {
			h.end(it)
			if it.early {
				unmatched = append(unmatched, it)
			} else {
				dropped = append(dropped, it)
			}
		}
		return it.finished
	})
	return dropped, unmatched
}

// drop removes and returns the waiting shouts for which unfit is true. Shouts with the same key
// must get the same result.
func (h *held) drop(unfit func(*Shout) bool) (dropped []*item) {
	for _, it := range h.waiting() {
		if unfit(&it.shout) {
			h.end(it)
			dropped = append(dropped, it)
		}
	}
	return dropped
}

// dropDoubtful removes and returns the waiting shouts that are doubtful, which are the oldest ones.
func (h *held) dropDoubtful() (dropped []*item) {
	for _, it := range h.waiting() {
		if !it.isDoubtful {
			break
		}
		h.end(it)
		dropped = append(dropped, it)
	}
	return dropped
}

// oldest returns the first item of waiting, or nil.
func (h *held) oldest() *item {
	for _, it := range h.queue {
		if !it.finished && !it.early {
			return it
		}
	}
	return nil
}

// waiting returns the shouts that this bridge has received and no bridge has handled, in order.
func (h *held) waiting() []*item {
	var all []*item
	for _, it := range h.queue {
		if !it.finished && !it.early {
			all = append(all, it)
		}
	}
	return all
}

// cloneFrames copies the frames of a shout from the mesh. They can share a much larger buffer with other
// messages, which keepBytes would not count.
func cloneFrames(frames [][]byte) [][]byte {
	clones := make([][]byte, len(frames))
	for i, frame := range frames {
		clones[i] = slices.Clone(frame)
	}
	return clones
}
