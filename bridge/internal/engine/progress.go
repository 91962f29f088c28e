package engine

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	busyInterval = 250 * time.Millisecond // interval between a bridge's BUSY messages
	busyTime     = time.Second            // after a BUSY and a round trip of the mesh, no other bridge takes over

	slowMeshRate = 8000 // assumed throughput of a slow mesh, in bytes per second
	maxTransfer  = 30 * time.Second
)

// transferTime returns how long a shout of the given size may take to cross the mesh, in whole seconds.
func transferTime(size int) time.Duration {
	return min(time.Duration(size/slowMeshRate)*time.Second, maxTransfer)
}

// Confirmed records that the server has answered the PING sent at the time sent, and that Received
// was called for every message before the answer. From the first call on, a wait for messages of
// the server ends only when a later PING is confirmed, so it adapts to the link's latency.
// Effects.Ping asks for one.
func (e *Engine) Confirmed(now, sent mono.Time) {
	e.detectSuspend(now)
	e.confirmed = sent
	e.advance(now)
}

// serverTime returns the time up to which this bridge has received every message from the server.
func (e *Engine) serverTime(now mono.Time) mono.Time {
	if !e.link {
		return now
	}
	return now.Min(e.confirmed)
}

// reached reports whether serverTime has reached at. If the local clock has but serverTime has not,
// it requests a PING.
func (e *Engine) reached(now, at mono.Time) bool {
	if e.serverTime(now) >= at {
		return true
	}
	if now >= at {
		e.fx.Ping = true
	}
	return false
}

// Carrying records that a PING is in flight on a link that seems to work. loaded means that queued
// data is delaying the PING, not just latency. The driver calls it every TickTime while that lasts.
func (e *Engine) Carrying(now mono.Time, loaded bool) {
	isActiveUnderLoad := e.activeID == e.cfg.ID && loaded
	busy := e.published > e.confirmed || isActiveUnderLoad
	if busy {
		e.sendBusy(now)
	}
}

func (e *Engine) sendBusy(now mono.Time) {
	if e.link && now.Sub(e.sentBusy) >= busyInterval {
		e.sentBusy = now
		e.fx.Busy = true
	}
}

// Busy records a BUSY message from another bridge of this site: see Effects.Busy.
func (e *Engine) Busy(now mono.Time, id zre.ID) {
	if m := e.member(id); m != nil {
		m.busy = now
		m.bypassed = m.bypassed && e.acting
	}
}

// busyUntil returns when the last BUSY of the other bridges ends.
func (e *Engine) busyUntil() mono.Time {
	var last mono.Time
	for _, m := range e.members {
		last = max(last, m.busy)
	}
	return last.Add(busyTime + e.meshRTT)
}

// MeshTrip records the highest round-trip latency to any other bridge of this site. Timeouts for
// that bridge's messages in the mesh grow with it.
func (e *Engine) MeshTrip(trip time.Duration) {
	e.meshRTT = min(trip, maxTransfer)
	e.out.earlyTime = stuckTimeout + e.meshRTT
}

// handleTimeout returns how long another bridge may take to handle a shout of the given size.
func (e *Engine) handleTimeout(size int) time.Duration {
	return stuckTimeout + 2*e.meshRTT + transferTime(size)
}

// catchingUp reports whether this bridge, after an absence, has yet to learn which shouts the
// other bridges of its site have sent.
func (e *Engine) catchingUp(now mono.Time) bool {
	if e.serverTime(now) >= e.runs.catchUpUntil.Add(gapTimeout) {
		return false
	}
	for _, r := range e.runs.gaps() {
		if r.site == e.cfg.Site {
			return true
		}
	}
	return false
}

// awaitsOthers reports whether this bridge has to hear from other bridges of its site before it becomes active.
func (e *Engine) awaitsOthers(now mono.Time) bool {
	return e.awaitsUnseenSibling(now) || e.awaitsHandover(now) || e.catchingUp(now) || e.awaitsDoubted(now)
}

// mayTakeOver reports whether everything sent by this site's other bridges has arrived.
func (e *Engine) mayTakeOver(now mono.Time) bool {
	if e.awaitsOthers(now) {
		return false
	}
	return e.reached(now, max(e.handleFrom, e.busyUntil())) && now.Sub(max(e.out.last, e.in.last)) >= takeoverTime
}

// checkProgress bypasses the active bridge if it is neither handling the buffered shouts nor busy.
func (e *Engine) checkProgress(now mono.Time) {
	if e.activeID == e.cfg.ID || e.activeID.IsZero() || !e.link || len(e.otherSite) > 0 || e.catchingUp(now) {
		return
	}
	free := max(e.activeSince, e.busyUntil(), e.sentBusy.Add(busyTime)) // earliest time at which the active bridge could forward
	for _, h := range []*held{&e.out, &e.in} {
		first := h.oldest()
		if first == nil {
			continue
		}
		moved := max(free, h.last, first.at)
		if e.reached(now, moved.Add(e.handleTimeout(first.shout.size()))) {
			e.member(e.activeID).bypassed = true
			e.advance(now)
			return
		}
	}
}

// publishHeld publishes the shouts that no bridge has handled. One that was sent on a broken link
// may have reached other sites, so it keeps its number. It gets a new one only after a gap, which
// arises when another bridge has sent the shouts before it, or when they have expired.
func (e *Engine) publishHeld(now mono.Time) {
	repeated := map[string]uint64{} // by run
	for _, it := range e.out.waiting() {
		s := &it.shout
		if run := e.runs.find(s.Site, s.Run); run != nil && s.Run != e.own[s.Group].id {
			if s.Number == run.next+repeated[s.Run] {
				repeated[s.Run]++
			} else {
				s.Run = ""
			}
		}
		e.publish(now, it)
	}
}
