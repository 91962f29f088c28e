package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	gapTimeout    = 10 * time.Second // how long shouts wait for a missing predecessor
	newRunTimeout = 3 * time.Second  // the same for a run that is new to this bridge
	maxRuns       = 4096             // above this limit, the run that has been idle longest is evicted
	maxAhead      = 65536            // shouts of a run that wait for a missing one
)

type runName struct{ site, id string }

// run tracks the shouts received from one bridge for one group.
type run struct {
	runName
	group    string
	first    uint64 // the number from which this bridge follows the run
	next     uint64 // the next expected sequence number; 0 while first is unknown
	reported uint64 // the highest number that the site has reported
	ahead    map[uint64]Shout

	known     mono.Time // the earliest time at which the run is known to have existed
	begun     mono.Time // when sequence number 1 arrived; Never if this bridge did not see that
	used      mono.Time
	gapSince  mono.Time // when the next shout was found to be missing
	goneSince mono.Time // when the site's reports stopped listing the next shout; or Never
	keeper    zre.ID    // a bridge that has reported having a copy of the next shout
}

func (r *run) start(number uint64) {
	r.first = number
	r.next = number
}

// hasGap reports whether a shout is known to be missing.
func (r *run) hasGap() bool { return len(r.ahead) > 0 || r.reported >= max(r.next, 1) }

// restartGapTimer restarts the timeout for the next missing shout.
func (r *run) restartGapTimer(now mono.Time) {
	r.gapSince = now
	r.goneSince = mono.Never
}

// appendReady appends the buffered shouts that are now in sequence.
func (r *run) appendReady(ready []Shout) []Shout {
	for len(r.ahead) > 0 {
		s, ok := r.ahead[r.next]
		if !ok {
			break
		}
		delete(r.ahead, r.next)
		ready = append(ready, s)
		r.next++
	}
	if !r.hasGap() {
		r.keeper = zre.ID{}
	}
	return ready
}

// runs tracks sequence numbers, to detect duplicates.
type runs struct {
	site         string // the site of this bridge
	all          map[runName]*run
	reporting    map[string]bool // sites that send reports
	caughtUp     map[string]bool // sites that have reported since this bridge was last disconnected
	catchUpUntil mono.Time       // until then, unknown runs may have begun while this bridge was disconnected
	asked        mono.Time
}

func newRuns(site string) runs {
	return runs{
		site: site, all: map[runName]*run{}, reporting: map[string]bool{}, caughtUp: map[string]bool{},
		catchUpUntil: -mono.Time(gapTimeout), asked: -mono.Time(askInterval),
	}
}

func (rs *runs) find(site, id string) *run { return rs.all[runName{site, id}] }

func (rs *runs) add(now mono.Time, site, group, id string) *run {
	if len(rs.all) >= maxRuns {
		var idlest *run
		for _, r := range rs.all { // in any order
			if idlest == nil || newestFirst(r, idlest) > 0 {
				idlest = r
			}
		}
		delete(rs.all, idlest.runName)
	}
	added := &run{runName: runName{site, id}, group: group, ahead: map[uint64]Shout{}, known: now, begun: mono.Never, used: now}
	added.restartGapTimer(now)
	rs.all[added.runName] = added
	return added
}

func newestFirst(a, b *run) int {
	return cmp.Or(cmp.Compare(b.used, a.used), cmp.Compare(a.site, b.site), cmp.Compare(a.id, b.id))
}

// sorted returns the wanted runs, the newest first.
func (rs *runs) sorted(wanted func(*run) bool) (found []*run) {
	for _, r := range rs.all { // in any order
		if wanted(r) {
			found = append(found, r)
		}
	}
	slices.SortFunc(found, newestFirst)
	return found
}

// gaps returns the runs that have a gap, the oldest first.
func (rs *runs) gaps() []*run {
	found := rs.sorted((*run).hasGap)
	slices.Reverse(found)
	return found
}

// restartGapTimers restarts the timeouts for missing shouts, which could not arrive while the link
// was down.
func (rs *runs) restartGapTimers(now mono.Time) {
	for _, r := range rs.gaps() {
		r.restartGapTimer(now)
	}
}

// followsGap reports whether the first shout of another site's run must be held back, because an
// older run of the same group has a gap. If unsure is true, a possible gap counts too. Without this
// wait, an author's shouts would be reordered.
func (rs *runs) followsGap(r *run, unsure bool) bool {
	if r.next != r.first || r.site == rs.site {
		return false
	}
	if unsure && rs.reporting[r.site] && !rs.caughtUp[r.site] {
		return true
	}
	for _, older := range rs.all { // in any order
		dated := older.reported > 0 || older.next > older.first // Otherwise, it may be the newer one.
		if dated && older.known < r.known && older.site == r.site && older.group == r.group && older.hasGap() {
			return true
		}
	}
	return false
}

// receive returns the shouts that can now be delivered in order, and whether some are missing.
func (rs *runs) receive(now, serverTime mono.Time, s Shout) (ready []Shout, gap bool) {
	r := rs.find(s.Site, s.Run)
	catching := serverTime < rs.catchUpUntil
	if r == nil {
		if s.retransmitted && !catching {
			return nil, false
		}
		r = rs.add(now, s.Site, s.Group, s.Run)
		if !catching {
			r.start(s.Number)
		}
	}
	r.used = now
	if s.Number == 1 && !s.retransmitted {
		r.begun = now
	}
	// Answers come in order, so the first one starts the run, unless a report may still provide
	// more information.
	awaitsReport := rs.reporting[s.Site] && r.reported == 0
	isFirstAnswer := s.retransmitted && !awaitsReport
	startsRun := s.Number == 1 || isFirstAnswer
	if r.next == 0 && startsRun {
		r.start(s.Number)
	}
	if s.Number < r.next {
		return nil, false
	}
	if s.Number > r.next || rs.followsGap(r, catching && !s.retransmitted) {
		if !r.hasGap() {
			r.restartGapTimer(now)
		}
		if len(r.ahead) < maxAhead {
			r.ahead[s.Number] = s
		}
		_, hasNext := r.ahead[r.next]
		return nil, r.next > 0 && !hasNext
	}
	delete(r.ahead, r.next)
	r.next++
	r.restartGapTimer(now)
	if s.retransmitted {
		rs.asked = now // The answer is still arriving.
	}
	return r.appendReady([]Shout{s}), false
}

// skip continues a run at the given number.
func (e *Engine) skip(now mono.Time, r *run, next uint64) {
	if next == r.next+1 {
		delete(r.ahead, r.next)
	} else {
		for n := range r.ahead { // in any order
			if n < next {
				delete(r.ahead, n)
			}
		}
	}
	if r.next == 0 {
		r.first = next
	}
	r.next = next
	r.used = now
	r.restartGapTimer(now)
	for _, s := range r.appendReady(nil) {
		e.arrive(now, s)
	}
}

// overdue reports whether the next shout of a run is lost. If the site normally sends reports, its
// silence does not prove that, because its link may be down.
func (e *Engine) overdue(now mono.Time, r *run) bool {
	if e.serverTime(now).Sub(r.gapSince) >= keepTime {
		return true
	}
	wait := gapTimeout
	if r.next == 0 && r.reported == 0 {
		wait = newRunTimeout
	}
	since := r.gapSince
	if e.runs.reporting[r.site] {
		since = r.goneSince
	}
	return e.link && e.serverTime(now) >= since.Add(wait)
}

// skipOverdueGaps counts the overdue shouts as lost, and handles those that waited for them.
func (e *Engine) skipOverdueGaps(now mono.Time) {
	for _, r := range e.runs.gaps() {
		if e.runs.followsGap(r, e.serverTime(now) < e.runs.catchUpUntil) {
			continue
		}
		if _, waited := r.ahead[r.next]; waited {
			e.skip(now, r, r.next)
		}
		if !r.hasGap() || !e.overdue(now, r) {
			continue
		}
		next := r.reported + 1
		if len(r.ahead) > 0 {
			next = 1<<64 - 1
			for n := range r.ahead { // in any order
				next = min(next, n)
			}
		}
		switch {
		case r.site == e.cfg.Site: // They have left this site, so nothing is lost.
		case r.next > 0:
			e.lose(r.site, next-r.next, "this site missed them, and the sending site no longer has them")
		case len(r.ahead) == 0:
			e.lose(r.site, 1, "this site missed at least this many, and the sending site no longer has them")
		}
		r.keeper = zre.ID{}
		e.skip(now, r, next)
		if r.hasGap() {
			e.Missed(now)
		}
	}
}
