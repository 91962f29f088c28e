// Package skew is part of zrelog: it aligns what two nodes reported about each other, and estimates
// the offset between their clocks.
//
// It pairs events that have the same cause: ENTER with ENTER, EXIT with EXIT, SEND with RECV, and a
// JOIN or LEAVE with the peer's record of it. Among several candidates, it picks the one that
// reached the collector at the closest time.
//
// As in NTP, latency is assumed to be symmetric. The clock offset increases the apparent latency in
// one direction and decreases it in the other, so it is half the difference between them. If there
// are no pairs in both directions, the two ENTERs of each connection are used instead; they are
// about one handshake apart.
package skew

import (
	"cmp"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
)

// MaxApart is the maximum time between the arrivals of two paired records at the
// collector.
const MaxApart = 10 * time.Second

// Handshake is the assumed time between the two ENTERs of a connection.
const Handshake = 20 * time.Millisecond

// Line is a record from A, a record from B, or a matching pair.
type Line struct {
	A, B *zrelog.Record // nil on the side that reported nothing
	At   int64          // the time on A's clock, in Unix nanoseconds
}

// Estimate is the estimated offset between two clocks.
type Estimate struct {
	// Ahead is how far B's clock is ahead of A's. It is negative if B's clock is behind.
	Ahead time.Duration
	// Within is the margin of error of Ahead. With BothWays, it is half the round-trip time.
	// Otherwise it is the spread between connections, and at least Handshake.
	Within time.Duration
	// Pairs is the number of pairs used. If it is zero, there is no estimate.
	Pairs int
	// BothWays is true if there were pairs in both directions.
	BothWays bool
}

// kind is what the two records of a pair have in common.
type kind struct {
	event zrelog.Event
	actor byte // 'a' or 'b' if one node did it and the other reported it; 0 if both saw it
	group string
	bytes int64
}

// Align pairs the records of node a with those of node b, ignoring records from or about other
// nodes. The lines are sorted by time on A's clock, and point into records.
func Align(records []zrelog.Record, a, b zre.ID) ([]Line, Estimate) {
	var lines []Line
	open := map[kind][]int{} // lines of A without a record of B
	for i := range records {
		r := &records[i]
		if k, ok := kindOf(r, a, b); ok && r.Node == a {
			open[k] = append(open[k], len(lines))
			lines = append(lines, Line{A: r})
		}
	}
	for i := range records {
		r := &records[i]
		k, ok := kindOf(r, a, b)
		if !ok || r.Node != b {
			continue
		}
		if at := nearest(lines, open[k], r); at >= 0 {
			lines[at].B = r
			open[k] = slices.DeleteFunc(open[k], func(i int) bool { return i == at })
			continue
		}
		lines = append(lines, Line{B: r})
	}
	e := estimate(lines, a, b)
	for i := range lines {
		l := &lines[i]
		if l.A != nil {
			l.At = l.A.Time
		} else {
			l.At = l.B.Time - int64(e.Ahead)
		}
	}
	slices.SortStableFunc(lines, func(x, y Line) int { return cmp.Compare(x.At, y.At) })
	return lines, e
}

// kindOf returns the kind of a record. ok is false if the record is not about the two
// nodes.
func kindOf(r *zrelog.Record, a, b zre.ID) (k kind, ok bool) {
	self, other, actor := a, b, byte('a')
	if r.Node == b {
		self = b
		other = a
		actor = 'b'
	}
	own := r.Peer.IsZero() || r.Peer == self
	isAboutPair := own || r.Peer == other
	if r.Node != self || !isAboutPair {
		return k, false
	}
	heard := byte('a' + 'b' - actor)
	switch k.event = r.Event; r.Event {
	case zrelog.Enter, zrelog.Exit:
		return k, !own
	case zrelog.Join, zrelog.Leave:
		k.group = r.Group
		k.actor = actor
		if !own {
			k.actor = heard
		}
		return k, true
	case zrelog.Send:
		k.actor = actor
		k.group = r.Group
		k.bytes, _ = r.Attrs[zrelog.AttrBytes].(int64)
		return k, !own
	case zrelog.Recv:
		k.event = zrelog.Send
		k.actor = heard
		k.group = r.Group
		k.bytes, _ = r.Attrs[zrelog.AttrBytes].(int64)
		return k, !own
	}
	k.actor = actor // an event of the node itself
	return k, !own
}

// nearest returns the index of the line in of that r belongs to, or -1.
func nearest(lines []Line, of []int, r *zrelog.Record) int {
	best, apart := -1, int64(MaxApart)+1
	for _, i := range of {
		d := receivedAt(r) - receivedAt(lines[i].A)
		if d = max(d, -d); d < apart {
			best = i
			apart = d
		}
	}
	return best
}

// receivedAt returns when the collector received r.
func receivedAt(r *zrelog.Record) int64 {
	if r.Received == 0 {
		return r.Time
	}
	return r.Received
}

func estimate(lines []Line, a, b zre.ID) Estimate {
	var toB, toA, met []time.Duration // apparent delays, including the clock offset
	for _, l := range lines {
		if l.A == nil || l.B == nil {
			continue
		}
		d := time.Duration(l.B.Time - l.A.Time)
		switch k, _ := kindOf(l.A, a, b); {
		case k.event == zrelog.Enter:
			met = append(met, d)
		case k.actor == 'a' && knewEachOther(lines, l.A):
			toB = append(toB, d)
		case k.actor == 'b' && knewEachOther(lines, l.B):
			toA = append(toA, -d)
		}
	}
	if len(toA) > 0 && len(toB) > 0 {
		there, back := median(toB), median(toA)
		return Estimate{Ahead: (there - back) / 2, Within: max(there+back, -there-back) / 2, Pairs: len(toA) + len(toB), BothWays: true}
	}
	if len(met) == 0 {
		return Estimate{}
	}
	e := Estimate{Ahead: median(met), Within: Handshake, Pairs: len(met)}
	for _, d := range met {
		e.Within = max(e.Within, d-e.Ahead, e.Ahead-d)
	}
	return e
}

// knewEachOther reports whether the two nodes were connected when r was reported. If not, the other
// node learned of the event only when they connected.
func knewEachOther(lines []Line, r *zrelog.Record) bool {
	var last *zrelog.Record
	for _, l := range lines {
		for _, e := range []*zrelog.Record{l.A, l.B} {
			if e == nil || e.Node != r.Node || e.Time > r.Time {
				continue
			}
			isPresence := e.Event == zrelog.Enter || e.Event == zrelog.Exit
			isLatest := last == nil || e.Time > last.Time
			if isPresence && isLatest {
				last = e
			}
		}
	}
	return last != nil && last.Event == zrelog.Enter
}

func median(all []time.Duration) time.Duration {
	slices.Sort(all)
	return all[len(all)/2]
}
