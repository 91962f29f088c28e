package zrelog

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/zrelog/logack"
	"github.com/zyremesh/go-zyre/link"
)

// A collector writes far less if it may commit lines in groups. It might fail before that, so a connection keeps a
// copy of each line that it lets the collector delay, whatever the ring drops, and passes the copies on to the
// next connection.
const (
	// maxDelayed limits the bytes of those copies. Further lines are committed without delay.
	maxDelayed = 512 << 10
	// maxInherited limits the bytes of the copies that a connection takes over from others.
	maxInherited = 4 * maxDelayed
	// maxAheadOfPoll limits the bytes in transit that may delay a logack.Poll. A steady writer always has some.
	maxAheadOfPoll = 4 << 10
)

// pollBackoff is the interval of logack.Poll while lines are unconfirmed. It grows while none is confirmed.
// It is not a round number, because a poll is ignored if it coincides with a periodic line.
var pollBackoff = backoff.Policy{First: 983 * time.Millisecond, Max: 30 * time.Second}

// delayedLines are the lines of one connection that its collector has not confirmed, although it may delay them.
type delayedLines struct {
	frames      [][]byte // oldest first
	bytes       int
	needsCommit bool          // logack.Commit is due as soon as the last of them is queued
	pollPause   time.Duration // the latest interval of logack.Poll
}

func seqOf(record []byte) uint64 { return binary.BigEndian.Uint64(record[seqAt:]) }

func (d *delayedLines) add(frame []byte) {
	d.frames = append(d.frames, frame)
	d.bytes += len(frame)
}

// release removes the lines up to a sequence number.
func (d *delayedLines) release(confirmed uint64) {
	n := 0
	for n < len(d.frames) && seqOf(d.frames[n]) <= confirmed {
		d.bytes -= len(d.frames[n])
		d.pollPause = 0
		n++
	}
	d.frames = slices.Delete(d.frames, 0, n)
}

// mayDelay reports whether the collector may delay a record, and keeps a copy if so. A record that is older than
// the connection is late already, and is often the only one of a short command. An error may be the program's last
// line, and the copies end with the program. The caller must hold mu.
func (s *collectorConn) mayDelay(record []byte) bool {
	isNewLine := Event(record[headBytes-1]) == Text && seqOf(record) >= s.since
	isUrgent := Level(record[headBytes-2]) == Error || s.o.r.isHurried.Load()
	if !s.hasInherited || !isNewLine || isUrgent || s.delayed.bytes >= maxDelayed {
		return false
	}
	s.delayed.add(bytes.Clone(record))
	return true
}

// inherit takes over the delayed lines of the other connections, because this collector may be replacing one of
// theirs, even one that still seems connected. It returns those before oldest, which the ring has dropped.
func (s *collectorConn) inherit(oldest uint64) (dropped [][]byte) {
	r := s.o.r
	r.mu.Lock()
	others := slices.Clone(r.delaying)
	if replaced := slices.IndexFunc(r.delaying, (*collectorConn).isClosed); replaced >= 0 {
		r.delaying = slices.Delete(r.delaying, replaced, replaced+1)
	}
	r.delaying = append(r.delaying, s)
	r.mu.Unlock()

	var frames [][]byte
	for _, other := range others {
		other.mu.Lock()
		frames = append(frames, other.delayed.frames...)
		other.mu.Unlock()
	}
	slices.SortFunc(frames, func(a, b []byte) int { return cmp.Compare(seqOf(a), seqOf(b)) })

	s.mu.Lock()
	defer s.mu.Unlock()
	s.hasInherited = true
	for _, frame := range slices.CompactFunc(frames, bytes.Equal) {
		if s.delayed.bytes >= maxInherited {
			break
		}
		s.delayed.add(frame)
		s.delayed.needsCommit = true
		if seqOf(frame) < oldest {
			dropped = append(dropped, frame)
		}
	}
	return dropped
}

func (s *collectorConn) isClosed() bool { return clock.IsClosed(s.closed) }

// forgetIfConfirmed removes a closed connection from Reporter.delaying, unless it has lines to pass on.
func (s *collectorConn) forgetIfConfirmed() {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.o.r
	r.mu.Lock()
	defer r.mu.Unlock()
	if frames := s.delayed.frames; len(frames) > 0 {
		r.lastOrphan = max(r.lastOrphan, seqOf(frames[len(frames)-1]))
	} else {
		r.delaying = slices.DeleteFunc(r.delaying, func(other *collectorConn) bool { return other == s })
	}
}

// nextPoll returns a channel that receives when poll is due, or nil if no line needs that.
func (s *collectorConn) nextPoll() <-chan time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.delayed.frames) == 0 || s.hasAsked {
		return nil
	}
	s.delayed.pollPause = pollBackoff.Next(s.delayed.pollPause)
	return time.After(s.delayed.pollPause)
}

// poll asks which lines are committed, unless the answer would be late.
func (s *collectorConn) poll() {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, queued := s.conn.Queued()
	if len(s.delayed.frames) > 0 && queued+s.conn.Unconfirmed() <= maxAheadOfPoll {
		s.conn.Queue([]byte(logack.Poll), nil)
		s.conn.Flush()
	}
}

// askForCommit queues logack.Commit if it is due, and reports whether it did. The caller must hold mu.
func (s *collectorConn) askForCommit(conn *link.Conn) bool {
	d := &s.delayed
	if !d.needsCommit || len(d.frames) == 0 || seqOf(d.frames[len(d.frames)-1]) > s.queuedUpTo {
		return false
	}
	d.needsCommit = false
	conn.Queue([]byte(logack.Commit), nil)
	return true
}

// hurry implements hooks.Reporter.Hurry.
func (r *Reporter) hurry() {
	r.isHurried.Store(true)
	r.mu.Lock()
	conns := slices.Clone(r.delaying)
	r.mu.Unlock()
	for _, s := range conns {
		s.mu.Lock()
		s.delayed.needsCommit = len(s.delayed.frames) > 0
		s.mu.Unlock()
		s.o.wakeUp()
	}
}

// awaitReplacement gives a collector that has crashed with delayed lines a moment to restart.
func (r *Reporter) awaitReplacement() {
	tooLate := time.Now().Add(discoveryTime + connectTime)
	for r.hasOrphans() {
		if time.Now().After(tooLate) || clock.Sleep(r.flushing, deliveryInterval) != nil {
			r.opt.Logger.Warn("last log records may be lost: the collector disconnected before it confirmed them")
			return
		}
	}
}

// hasOrphans reports whether a connection has closed with delayed lines, and no other store has them.
func (r *Reporter) hasOrphans() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	hasStore := slices.ContainsFunc(r.senders, func(o *recordSender) bool {
		s := o.conn.Load()
		return s != nil && !s.isClosed() && o.subscribed.Load() && !s.isTail.Load()
	})
	return r.on && !hasStore && r.stores.Confirmed < r.lastOrphan
}
