package engine

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/bridge/mark"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	askInterval    = 5 * time.Second  // minimum interval between requests for missing shouts
	askMargin      = 10 * time.Second // a dead link is noticed late
	reportInterval = time.Second      // interval between reports to other sites
	oldRuns        = 32               // a report names this many of the latest runs even if none of their shouts is kept
)

// Ask requests the shouts that a site has missed.
type Ask struct {
	Ago  time.Duration     // how far into the past the request extends
	Have map[string]uint64 // the highest number received without a gap, keyed by "site.run"
}

// Report announces to all sites what one site has sent. It follows the answer to every Ask,
// including the bridge's own, so a site learns what it has missed even if its request was lost.
type Report struct {
	Bridge zre.ID
	Key    string // the Config.Key of that bridge; empty if it announces none
	Member bool   // The bridge is in its site's bridge group.
	Runs   []Span // Last is the latest number that was sent, and First the first that is kept.
}

// Span is the range of numbers from First to Last of a run. It is empty if First is greater.
type Span struct {
	Site, Group, Run string
	First, Last      uint64

	Age  time.Duration // in a report: since number 1 was sent; negative if that is unknown
	Idle time.Duration // in a report: since Last was sent
}

func (s Span) has(number uint64) bool { return s.First <= number && number <= s.Last }

func haveKey(site, id string) string { return mark.Encode(site) + "." + id }

// ask requests the shouts that this bridge has missed, once it has caught up. Requests for gaps are
// rate-limited.
func (e *Engine) ask(now mono.Time) {
	since := e.gapSeenAt
	if e.outageStart != mono.Never {
		since = e.outageStart
		e.runs.catchUpUntil = now.Add(gapTimeout)
		clear(e.runs.caughtUp)
		e.activeSince = now // The response shows whether the buffered shouts were already forwarded.
	}
	e.firstMiss = e.firstMiss.Min(since)
	if since == mono.Never || e.behind || !e.link {
		return
	}
	if e.outageStart == mono.Never && !e.reached(now, e.runs.asked.Add(askInterval)) {
		return
	}
	e.outageStart = mono.Never
	e.gapSeenAt = mono.Never
	e.runs.asked = now
	a := &Ask{Ago: now.Sub(since) + askMargin, Have: map[string]uint64{}}
	for _, r := range e.runs.all { // in any order
		if now.Sub(r.used) < keepTime+holdTime || r.hasGap() {
			a.Have[haveKey(r.site, r.id)] = max(r.next, 1) - 1
		}
		switch {
		case r.reported > 0 && r.next == 0:
			a.Ago = max(a.Ago, now.Sub(e.firstMiss)+askMargin)
		case r.reported > 0 && r.hasGap():
			a.Ago = max(a.Ago, keepTime+askMargin)
		}
	}
	e.fx.Ask = a
}

// Asked responds to a bridge's request for missed shouts.
func (e *Engine) Asked(now mono.Time, site string, a Ask) {
	for _, s := range e.kept.since(now, a.Ago) {
		if a.Ago > 0 && s.Number > a.Have[haveKey(s.Site, s.Run)] {
			e.fx.Again = append(e.fx.Again, Again{site, s})
			e.published = now
		}
	}
	e.reportDue = true
	if site == e.cfg.Site {
		e.reported = now.Add(-reportInterval) // A bridge of this site needs the report before it becomes active.
	}
	e.report(now)
}

// report sends the report if one is due.
func (e *Engine) report(now mono.Time) {
	if !e.reportDue || !e.link || now.Sub(e.reported) < reportInterval {
		return
	}
	e.reportDue = false
	e.reported = now
	report := &Report{Bridge: e.cfg.ID, Key: e.cfg.Key, Member: e.member(e.cfg.ID) != nil}
	tails := e.kept.tails()
	for i, r := range e.runs.sorted(func(r *run) bool { return r.site == e.cfg.Site && r.next > 1 }) {
		tail, kept := tails[r.id]
		if !kept && i >= oldRuns {
			continue
		}
		span := Span{Site: r.site, Group: r.group, Run: r.id, First: r.next, Last: r.next - 1, Age: -1, Idle: now.Sub(r.used)}
		if tail.Last == span.Last {
			span.First = tail.First
		}
		if r.begun != mono.Never {
			span.Age = now.Sub(r.begun)
		}
		report.Runs = append(report.Runs, span)
	}
	e.fx.Report = report
}

// Reported handles the report of a bridge of site.
func (e *Engine) Reported(now mono.Time, site string, report Report) {
	e.detectSuspend(now)
	if len(e.runs.reporting) < maxRuns {
		e.runs.reporting[site] = true
		e.runs.caughtUp[site] = true
	}
	e.noteReport(now, &report)
	if site == e.cfg.Site && report.Bridge != e.cfg.ID {
		e.siblingReports(now, &report)
	}
	keeps := map[*run]bool{}
	for _, span := range report.Runs {
		if e.own[span.Group] == nil {
			continue
		}
		r := e.runs.find(site, span.Run)
		if r == nil {
			r = e.runs.add(now, site, span.Group, span.Run)
			r.used = now.Add(-span.Idle)
		}
		r.known = r.known.Min(now.Add(-max(span.Age, span.Idle)))
		if r.next == 0 {
			e.startReported(now, r, span)
		}
		_, hasNext := r.ahead[r.next]
		keeps[r] = span.has(r.next) && !hasNext
		if !r.hasGap() {
			r.restartGapTimer(now)
		}
		news := span.Last > r.reported
		r.reported = max(r.reported, span.Last)
		revealsGap := news && r.hasGap()
		if keeps[r] || revealsGap {
			e.gapSeenAt = e.gapSeenAt.Min(now)
		}
	}
	for _, r := range e.runs.gaps() {
		switch {
		case r.site != site:
		case keeps[r]:
			r.keeper = report.Bridge
			r.goneSince = mono.Never
		case r.keeper.IsZero() || r.keeper == report.Bridge:
			r.keeper = zre.ID{}
			r.goneSince = r.goneSince.Min(now)
		}
	}
	e.ask(now)
}

// startReported chooses the first sequence number to deliver from a run that is new to this bridge.
// Shouts from before its subscription are not wanted: the bridge before it may have delivered them.
func (e *Engine) startReported(now mono.Time, r *run, span Span) {
	wanted := mono.Never
	if e.firstMiss != mono.Never {
		wanted = max(e.acceptFrom, e.firstMiss.Add(-askMargin))
	}
	switch {
	case span.Age >= 0 && now.Add(-span.Age) >= wanted:
		r.start(1)
	case now.Add(-span.Idle) < wanted:
		used := r.used
		e.skip(now, r, span.Last+1)
		r.used = used
	}
}
