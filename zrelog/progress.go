package zrelog

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zrelog/logack"
)

// hold implements hooks.Reporter.Hold.
func (r *Reporter) hold(after uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.ring.holdAfter = after
	r.ring.makeRoom(0)
}

// progress implements hooks.Reporter.Progress.
func (r *Reporter) progress() (p hooks.LogProgress) {
	r.confirms.Store(true)
	r.mu.Lock()
	senders := slices.Clone(r.senders)
	for _, o := range senders {
		p.Collectors = append(p.Collectors, hooks.LogCollector{Peer: o.peers[len(o.peers)-1]})
	}
	r.mu.Unlock() // Lock order: collectorConn.mu, r.mu.
	for i, o := range senders {
		if s := o.conn.Load(); s != nil {
			s.measure(&p.Collectors[i])
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	p.Oldest = r.ring.first
	p.LastLine = r.lastLine
	p.Stores = r.stores
	p.Tails = r.tails
	return p
}

// arrival tracks which records have reached the host of a collector, with one mark at a time.
type arrival struct {
	upTo   uint64 // the last record that has arrived
	marked uint64 // the last record that mark covers
	mark   mark
	left   int64 // the latest result of mark
	steps  int
}

// measure fills in the progress of the connection.
func (s *collectorConn) measure(c *hooks.LogCollector) {
	s.mu.Lock()
	defer s.mu.Unlock()
	a := &s.arrival
	for a.upTo < s.queuedUpTo {
		if a.upTo == a.marked {
			a.marked = s.queuedUpTo
			if s.usesPings.Load() {
				a.mark = s.markByPing(a.marked + 1)
			} else {
				a.mark = s.markByTCP()
			}
		}
		left, isGone := a.mark()
		if left < a.left {
			a.steps++
		}
		a.left = left
		if left > 0 || isGone {
			break
		}
		a.upTo = a.marked
	}
	c.Arrived = max(a.upTo, s.ack.Seq)
	c.Confirmed = s.confirm(c.Arrived, s.ack.Seq)
	// A collector that is stopping has unsubscribed, but still confirms what it was sent.
	c.IsConnected = s.subs.Len() > 0 || c.Confirmed < s.queuedUpTo
	c.IsFailing = s.ack.IsFailing
	c.IsTail = s.isTail.Load()
	c.SendsAcks = s.hasAsked
	c.Steps = a.steps
}

// takeExtension handles a frame if it belongs to package logack, and reports that. The caller must hold mu.
func (s *collectorConn) takeExtension(frame []byte) bool {
	const subscribe = "\x01"
	switch ack, isAck := logack.Parse(frame); {
	case isAck:
		ack.Seq = max(s.ack.Seq, min(ack.Seq, s.queuedUpTo)) // It can neither go back nor cover unsent records.
		s.ack = ack
		s.confirm(ack.Seq, ack.Seq)
		s.delayed.release(ack.Seq)
	case string(frame) == subscribe+logack.Request:
		s.isStore.Store(true)
	case string(frame) == subscribe+logack.Commit:
		s.canDelay.Store(true)
	case string(frame) == subscribe+logack.Original:
		// It must not count as a subscription to records.
	case string(frame) == subscribe+logack.NoStore:
		s.isTail.Store(true)
	default:
		return false
	}
	return true
}

// noteFiltered handles a record that matches no subscription. A collector that leaves out log lines does not count
// as a store. The caller must hold mu.
func (s *collectorConn) noteFiltered(record []byte) {
	isFiltering := s.subs.Len() > 0 && !s.isStore.Load() // otherwise, it is stopping
	if isFiltering && Event(record[headBytes-1]) == Text {
		s.isTail.Store(true)
	}
}

// confirm records and returns the last record that the collector has confirmed.
func (s *collectorConn) confirm(arrived, committed uint64) uint64 {
	s.o.r.mu.Lock()
	defer s.o.r.mu.Unlock()
	seq := arrived
	if s.usesAcks() {
		seq = committed
	}
	reach := s.reach()
	reach.Confirmed = max(reach.Confirmed, seq)
	return seq
}

// usesAcks reports whether only an Ack confirms records. The caller must hold r.mu.
func (s *collectorConn) usesAcks() bool { return s.isStore.Load() && s.o.r.ring.holdsLines() }

// reach returns the summary to which the collector contributes. The caller must hold r.mu.
func (s *collectorConn) reach() *hooks.LogReach {
	if s.isTail.Load() {
		return &s.o.r.tails
	}
	return &s.o.r.stores
}
