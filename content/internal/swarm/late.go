package swarm

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// A second copy helps if a holder is slow, but hurts if the whole network is slow. A receiver
// therefore tries one when data has almost stopped arriving, and requests more only while second
// copies arrive much faster than the other pieces. A publisher redirects the request if it has sent
// the second copy to someone else. If pieces are still late after insistAfter, the receiver insists
// on copies of its own, at the same pace.

const (
	// minProgress is how many bytes of pieces show that a source is not stalled.
	minProgress = 16 << 10
	// trickleRatio defines a lull: throughput is below the peak divided by this ratio.
	trickleRatio = 16
	// winRatio is how many times faster than all other pieces second copies have to be.
	winRatio = 4
	// lullPieces is the duration of a lull, as the number of pieces that would arrive at peak
	// throughput.
	lullPieces = 4
	// maxLull leaves time to ask other holders before a Fetch without a publisher gives up.
	maxLull = Patience / 2
	// trialLulls is the time between two trials while data flows, in lulls. Such a trial finds
	// holders that were slow from the start.
	trialLulls = 15
	// insistAfter is longer than Stall. Otherwise, one frozen holder would make all receivers
	// download from the publisher before they have dropped it.
	insistAfter = Stall + Patience
)

// pace measures how fast pieces arrive, and limits the second copies.
type pace struct {
	recent   int64     // bytes since the last Tick
	best     int64     // most bytes between two Ticks
	flowedAt mono.Time // the last Tick with more than a trickle, or the end of the last lull
	triedAt  mono.Time // when the last trial began
	allowed  int       // number of second copies that may be requested

	deferredAt mono.Time // when a publisher first redirected the request for a second copy; 0 if none has
	insists    bool      // second copies are requested with Must

	// These count bytes since the trial began, or since the last second copy arrived.
	firstBytes, secondBytes int64
}

// lull returns how long data may pause before a holder is suspected.
func (p *pace) lull() time.Duration {
	if p.best == 0 {
		return Late
	}
	pieceTime := lateCheckInterval * minPiece / time.Duration(p.best)
	return min(max(Late, lullPieces*pieceTime), maxLull)
}

// tick ends an interval, and reports whether data has nearly stopped for a lull.
func (p *pace) tick(now mono.Time) (stopped bool) {
	p.best = max(p.best, p.recent)
	if p.recent > p.best/trickleRatio {
		p.flowedAt = now
	}
	p.recent = 0
	return now >= p.flowedAt.Add(p.lull())
}

// beginTrial allows one second copy.
func (p *pace) beginTrial(now mono.Time) {
	p.flowedAt = now
	p.triedAt = now
	p.firstBytes = 0
	p.secondBytes = 0
	p.allowed = max(p.allowed, 1)
}

// noteDeferral records that a publisher has redirected the request for a second copy.
func (p *pace) noteDeferral(now mono.Time) {
	if p.deferredAt == 0 {
		p.deferredAt = now
	}
}

// scoreSecondCopy handles the arrival of a piece that was requested twice. A fast one allows two more.
func (p *pace) scoreSecondCopy() {
	if p.secondBytes >= winRatio*p.firstBytes {
		p.allowed = min(p.allowed+2, Pending)
	} else {
		p.allowed = 0
	}
	p.firstBytes = 0
	p.secondBytes = 0
}

// Arriving reports that n more bytes of the requested piece p have come from source i.
// Without these reports, a slow network looks like a stalled source.
func (f *Fetch) Arriving(now mono.Time, i, p, n int) {
	f.pace.recent += int64(n)
	if state := &f.pieces[p]; state.askedAgain && !state.present {
		f.pace.secondBytes += int64(n)
	} else {
		f.pace.firstBytes += int64(n)
	}
	s := &f.sources[i]
	s.measureLatency(now, p)
	s.progress += n
	if s.progress >= minProgress {
		s.progress = 0
		s.lastAnswer = now
		f.progressAt = now
	}
}

// isLate reports whether the deadline for a missing piece has passed.
func (p *piece) isLate(now mono.Time) bool {
	return !p.present && p.namedAt != 0 && now >= p.namedAt.Add(Late)
}

// mayAskAgain reports whether a publisher may be asked for another copy of a late piece.
func (f *Fetch) mayAskAgain(p *piece) bool {
	if p.deferred {
		return f.pace.insists
	}
	return !p.askedAgain
}

// tickLate decides which late pieces to request once more.
func (f *Fetch) tickLate(now mono.Time) {
	stopped := f.pace.tick(now)
	f.late = queue{}
	switch {
	case f.recentPieces >= minRecentPieces:
	case !f.Alone():
		f.queueSecondCopies(now, stopped)
	case stopped:
		f.askMoreHolders(now)
	}
	f.recentPieces = 0
}

// queueSecondCopies queues the late pieces for publishers, and begins a trial if one is due.
func (f *Fetch) queueSecondCopies(now mono.Time, stopped bool) {
	f.pace.insists = f.pace.deferredAt != 0 && now >= f.pace.deferredAt.Add(insistAfter)
	// Holders are least likely to have begun with the last pieces.
	for _, p := range slices.Backward(f.order) {
		if state := &f.pieces[p]; state.isLate(now) && f.mayAskAgain(state) {
			f.late.push(p)
		}
	}
	publisherIdle := slices.ContainsFunc(f.sources, func(s source) bool {
		return s.publishes && s.state == up && len(s.asked) == 0
	})
	trialDue := stopped || now >= f.pace.triedAt.Add(trialLulls*f.pace.lull())
	switch {
	case len(f.late.list) == 0:
		f.pace.allowed = 0
	case publisherIdle && trialDue:
		f.pace.beginTrial(now)
	}
}

// askMoreHolders requests each late piece from one more holder.
func (f *Fetch) askMoreHolders(now mono.Time) {
	for _, p := range f.order {
		if state := &f.pieces[p]; state.isLate(now) && state.extraRequests < maxExtraSources {
			state.extraRequests++
			state.namedAt = now
			f.queue(p)
		}
	}
}
