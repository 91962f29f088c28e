package engine

import (
	"slices"
	"time"
)

// A device whose command has failed gets no further turn from a standing offer, but another publisher may
// repair it. The offer reads its inventory, which cannot start a command, when that may have happened: after it
// reconnects, after another publisher leaves, and before the roll-out stops.

// An Inspection asks the driver whether a receiver has installed the files, or later publications of them.
type Inspection struct {
	Peer       Identity
	Files      []File
	HasCommand bool

	device   string
	receiver *receiver
}

// PublisherLeft records that another publisher has disconnected.
func (e *Tally) PublisherLeft(now time.Time) { e.inspectAfter = now }

// checkFailures stops the roll-out after too many failures. It only pauses it while some are being inspected.
func (e *Tally) checkFailures(now time.Time) {
	hasTooMany := e.turns.failures > e.cfg.MaxFailures
	switch {
	case e.progress.Stopped:
		return
	case !hasTooMany:
		e.paused = time.Time{}
	case e.paused.IsZero():
		e.paused = now
		e.inspectAfter = now
	}
	mayBeRepaired := e.inspectFailures(now) && now.Sub(e.paused) < minIdleTimeout+e.view.ConnectTime
	if hasTooMany && !mayBeRepaired {
		e.progress.Stopped = true
		e.isUnsaved = true
	}
}

// isHalted reports whether no new device may start.
func (e *Tally) isHalted() bool { return e.progress.Stopped || !e.paused.IsZero() }

// inspectFailures starts the inspections that are due, and reports whether any is in progress.
func (e *Tally) inspectFailures(now time.Time) (isInspecting bool) {
	if !e.cfg.Stay {
		return false
	}
	for id := range e.turns.failed { // in any order
		r := e.failedReceiver(id)
		if r == nil {
			continue
		}
		if isDue := r.inspected.IsZero() || r.inspected.Before(e.inspectAfter); isDue && r.inspection == nil {
			r.inspected = now
			r.inspection = &Inspection{Peer: r.peer.Identity, Files: r.files, HasCommand: r.peer.Kind == Runs, device: id, receiver: r}
			e.effects.Inspect = append(e.effects.Inspect, r.inspection)
		}
		isInspecting = isInspecting || r.inspection != nil
	}
	return isInspecting
}

// failedReceiver returns the receiver that can answer for a failed device. It returns nil if there are
// several, because the success of one says nothing about another.
func (e *Tally) failedReceiver(id string) *receiver {
	d := e.devices.byID[id]
	if d == nil {
		return nil
	}
	all := slices.DeleteFunc(slices.Clone(e.index.of(d)), func(r *receiver) bool {
		return !r.isResponsive() || (r.peer.Kind == Runs) != e.progress.Turns[id].Command
	})
	if len(all) != 1 {
		return nil
	}
	if r := all[0]; r.peer.Kind != Legacy && len(r.files) > 0 && !r.isComplete() {
		return r
	}
	return nil
}

// Inspected records the result of an inspection. A repaired device gets another turn, which reports its state.
func (e *Tally) Inspected(in *Inspection, hasSucceeded bool) {
	r := in.receiver
	if r.inspection != in {
		return // the files have changed
	}
	r.inspection = nil
	if hasSucceeded && e.turns.failed[in.device] {
		e.setTurn(in.device, Turn{Command: in.HasCommand})
		e.startOver(r)
		e.hasLooked = false
	}
}
