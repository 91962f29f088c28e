package topic

import (
	"fmt"
	"slices"
)

// change is one line of a Filters message.
type change struct {
	kind   string       // lineAdd, lineNumber, lineRemove or lineEnd
	filter *localFilter // nil for lineEnd
	serial uint64
	repeat *use // set if this adds a filter that the node already had
}

func (c change) line() string {
	switch c.kind {
	case lineNumber:
		return fmt.Sprintf("%s%d %s\n", c.kind, c.serial, c.filter.text)
	case lineEnd:
		return c.kind + "\n"
	}
	return c.kind + c.filter.text + "\n"
}

// isNewFilter reports whether c is the first line about its filter.
func (c change) isNewFilter() bool {
	return (c.kind == lineAdd || c.kind == lineNumber) && c.repeat == nil
}

// isCanceled reports whether c is an addition that has been undone since.
func (c change) isCanceled() bool {
	if c.repeat != nil {
		return c.repeat.filter == nil
	}
	return c.isNewFilter() && len(c.filter.uses) == 0
}

// minPruneAt is the shortest changeQueue that is searched for canceled changes.
const minPruneAt = 16

// A changeQueue contains the changes that a watcher has not been sent. New filters are in the order of their serial
// numbers. No operation searches it: a canceled addition stays until it reaches the front, or the queue has doubled.
// Otherwise, the queue of a peer that does not read has at most one removal and two additions for each subscription.
type changeQueue struct {
	returned  []change // taken and put back; they precede waiting
	waiting   []change
	pruneAt   int    // the length of waiting at which its canceled changes are removed
	announced uint64 // the serial number of the last new filter that was taken
}

func (q *changeQueue) add(c change) {
	if len(q.waiting) >= max(q.pruneAt, minPruneAt) {
		q.waiting = slices.DeleteFunc(q.waiting, change.isCanceled)
		q.pruneAt = 2 * len(q.waiting)
	}
	q.waiting = append(q.waiting, c)
}

// hasAnnounced reports whether the addition of f has left the queue, so that the watcher needs its removal.
func (q *changeQueue) hasAnnounced(f *localFilter) bool { return f.serial <= q.announced }

func (q *changeQueue) isEmpty() bool { return q.front() == nil }

// front returns the list that begins with the next change to send, or nil.
func (q *changeQueue) front() *[]change {
	for _, list := range [...]*[]change{&q.returned, &q.waiting} {
		for ; len(*list) > 0; *list = (*list)[1:] {
			if !(*list)[0].isCanceled() {
				return list
			}
		}
		*list = nil
	}
	q.pruneAt = 0
	return nil
}

// take removes and encodes as many changes as fit in a message, and at least one. They leave the queue
// now, so that a later change cannot cancel one that is already in flight. maxLines may be 0 for no limit.
func (q *changeQueue) take(maxLines int) (body []byte, taken []change) {
	for list := q.front(); list != nil; list = q.front() {
		c := (*list)[0]
		line := c.line()
		isFull := len(taken) == maxLines || len(body)+len(line) > filtersSize
		if len(taken) > 0 && isFull {
			break
		}
		body = append(body, line...)
		taken = append(taken, c)
		*list = (*list)[1:]
		if c.isNewFilter() {
			q.announced = c.filter.serial
		}
	}
	return body, taken
}

// putBack undoes the last call of take.
func (q *changeQueue) putBack(taken []change) {
	q.returned = append(slices.Clip(taken), q.returned...)
	if i := slices.IndexFunc(taken, change.isNewFilter); i >= 0 {
		q.announced = taken[i].filter.serial - 1
	}
}
