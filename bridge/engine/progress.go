package engine

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	busyEvery = 250 * time.Millisecond // between two BUSY of a bridge
	busyTime  = time.Second            // after a BUSY, no other bridge takes over

	slowBlock   = 8000 // bytes that a slow mesh carries in a second
	maxTransfer = keepTime / 2
)

// transferTime returns the whole seconds that a shout of the given size may need in the mesh.
func transferTime(size int) time.Duration {
	return min(time.Duration(size/slowBlock)*time.Second, maxTransfer)
}

// Confirmed notes that the server has answered a PING of the time sent, and that Received had
// every message before the answer. From the first call on, a wait for messages of the server
// ends only when a later PING is confirmed, so it follows the link. Effects.Ping asks for one.
func (e *Engine) Confirmed(now, sent mono.Time) {
	e.awake(now)
	e.confirmed = sent
	e.advance(now)
}

// serverTime returns the time up to which this bridge has all that the server had for it.
func (e *Engine) serverTime(now mono.Time) mono.Time {
	if !e.link {
		return now
	}
	return now.Min(e.confirmed)
}

// reached reports whether serverTime has reached at. It asks for a PING if only that is missing.
func (e *Engine) reached(now, at mono.Time) bool {
	if e.serverTime(now) >= at {
		return true
	}
	if now >= at {
		e.fx.Ping = true
	}
	return false
}

// Carrying notes that a PING is under way on a link that seems to work. loaded means that data
// delays the PING, and not only distance. The driver calls it every TickTime while that lasts.
func (e *Engine) Carrying(now mono.Time, loaded bool) {
	busy := e.published > e.confirmed || e.actor == e.cfg.ID && loaded
	if busy && e.link && now.Sub(e.saidBusy) >= busyEvery {
		e.saidBusy = now
		e.fx.Busy = true
	}
}

// Busy notes that another bridge of this site has performed Effects.Busy.
func (e *Engine) Busy(now mono.Time, id zre.ID) {
	if m := e.member(id); m != nil {
		m.busy = now
		m.passed = m.passed && e.acting
	}
}

// member returns the bridge with an ID, or nil.
func (e *Engine) member(id zre.ID) *member {
	at := slices.IndexFunc(e.members, func(m member) bool { return m.id == id })
	if at < 0 {
		return nil
	}
	return &e.members[at]
}

// busyUntil returns when the last BUSY of the other bridges ends.
func (e *Engine) busyUntil() mono.Time {
	var last mono.Time
	for _, m := range e.members {
		last = max(last, m.busy)
	}
	return last.Add(busyTime)
}

// mayTakeOver reports whether all that other bridges of this site have sent has arrived.
func (e *Engine) mayTakeOver(now mono.Time) bool {
	return e.reached(now, max(e.from, e.busyUntil())) && now.Sub(max(e.out.last, e.in.last)) >= takeoverTime
}

// checkProgress passes over the acting bridge if it neither handles what is held nor is busy.
func (e *Engine) checkProgress(now mono.Time) {
	if e.actor == e.cfg.ID || e.actor.IsZero() || !e.link || len(e.foreign) > 0 {
		return
	}
	free := max(e.since, e.busyUntil(), e.saidBusy.Add(busyTime)) // from then on, it can act
	for _, h := range []*held{&e.out, &e.in} {
		first := h.oldest()
		if first == nil {
			continue
		}
		moved := max(free, h.last, first.at)
		if e.reached(now, moved.Add(stuckTime+transferTime(first.shout.size()))) {
			e.member(e.actor).passed = true
			e.advance(now)
			return
		}
	}
}

// publishHeld publishes the shouts that nobody has handled. One that went into a broken link
// may have reached other sites, so it keeps its number. It gets a new one only behind a gap,
// which arises when another bridge has sent the shouts before it, or when they have expired.
func (e *Engine) publishHeld(now mono.Time) {
	repeated := map[string]uint64{} // by run
	for _, it := range e.out.waiting() {
		s := &it.shout
		if run := e.runs.all[runKey(Encode(s.Site), s.Run)]; run != nil && s.Run != e.own[s.Group].id {
			if s.Number == run.next+repeated[s.Run] {
				repeated[s.Run]++
			} else {
				s.Run = ""
			}
		}
		e.publish(now, it)
	}
}
