package engine

import (
	"cmp"
	"slices"
	"time"
)

// With TallyConfig.Batch, devices take turns. One receiver of the device holds the turn. It is first
// queried, and if it needs the files, the turn is stored as running before they are sent. Other
// receivers are not even queried, because a query can retry a failed command.

// gatherTime is how long devices get to connect, so that they take turns in the order of the list.
const gatherTime = 2 * time.Second

const goneReason = "it started the update, and did not come back within --wait"

// Turn is the state of a device in a roll-out with batches.
type Turn struct {
	Running   bool   `json:"running,omitempty"` // it may be installing, and occupies a place in the batch
	Confirmed bool   `json:"confirmed,omitempty"`
	Failure   string `json:"failure,omitempty"` // why it counts as failed
	Command   bool   `json:"command,omitempty"` // its receiver has a command
	Retry     bool   `json:"retry,omitempty"`   // it failed in an earlier publication of these files
	Earlier   bool   `json:"earlier,omitempty"` // it confirmed one, but may have changed since
	// Inherited means that it is Running because of an earlier version, and has not been offered this one.
	Inherited bool `json:"inherited,omitempty"`
}

func (t Turn) isUntouched() bool { return t == Turn{Retry: t.Retry, Earlier: t.Earlier} }

func (e *Tally) isBatched() bool { return e.cfg.Batch > 0 || e.progress.Stopped }

// IsStopped reports whether so many devices have failed that no further one starts.
func (e *Tally) IsStopped() bool { return e.progress.Stopped }

// Updating returns the sorted names of the devices in the current batch.
func (e *Tally) Updating() (names []string) {
	for name := range e.holders { // in any order
		names = append(names, name)
	}
	for name, turn := range e.progress.Turns { // in any order
		if turn.Running && e.holders[name] == nil && e.isBatched() {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// takeTurns ends the turns that are over, and gives their places to the next devices.
func (e *Tally) takeTurns(now time.Time) {
	for _, name := range e.Updating() {
		e.followTurn(now, name)
	}
	failures := 0
	for _, turn := range e.progress.Turns { // in any order
		if turn.Failure != "" {
			failures++
		}
	}
	if failures > e.cfg.MaxFailures && !e.progress.Stopped {
		e.progress.Stopped = true
		e.isUnsaved = true
	}
	room := e.cfg.Batch - len(e.Updating())
	isGathering := now.Sub(e.began) < gatherTime+e.view.ConnectTime
	// Untouched devices go first, so that one that keeps restarting cannot starve them.
	for _, wantsUntouched := range []bool{true, false} {
		for _, d := range e.devices {
			if room <= 0 || e.progress.Stopped {
				return
			}
			turn := e.progress.Turns[d.Name]
			if turn.Running || e.holders[d.Name] != nil || wantsUntouched != turn.isUntouched() {
				continue
			}
			if r := e.nextReceiver(&d, time.Time{}); r != nil {
				e.giveTurn(now, d.Name, r)
				room--
			} else if isGathering {
				return
			}
		}
	}
}

// awaitsTurn reports whether a receiver could take a turn. A Legacy receiver could not report its result.
func (r *receiver) awaitsTurn() bool {
	return !r.hadTurn && r.isResponsive() && r.peer.Kind != Legacy && len(r.files) > 0
}

// nextReceiver returns a receiver of a device that awaits its turn and appeared after a time, or nil.
func (e *Tally) nextReceiver(d *Device, after time.Time) *receiver {
	turn := e.progress.Turns[d.Name]
	for _, r := range e.receivers {
		if r.awaitsTurn() && r.discovered.After(after) && d.Matches(&r.peer) && turn.admits(r) {
			return r
		}
	}
	return nil
}

// admits reports whether a receiver may continue or repeat a turn. A failed device gets no further
// turn, because any number of devices could then fail under one name.
func (t Turn) admits(r *receiver) bool {
	lostCommand := t.Command && r.peer.Kind != Runs
	return !lostCommand && (t.Running || t.Failure == "")
}

func (e *Tally) giveTurn(now time.Time, name string, r *receiver) {
	e.releaseTurn(name)
	if e.progress.Turns[name].Retry { // the query restarts its command, which may reboot it before it answers
		e.setTurn(name, Turn{Running: true, Command: r.peer.Kind == Runs})
	}
	e.holders[name] = r
	r.holdsTurn = true
	r.hadTurn = true
	r.turnBegan = now
	r.lastChange = now
	e.update(now, r, &r.peer)
}

func (e *Tally) releaseTurn(name string) {
	if r := e.holders[name]; r != nil {
		r.holdsTurn = false
		r.mayDownload = false
		e.stopPoll(r)
		delete(e.holders, name)
	}
}

// followReboot passes a turn on to the node that has replaced its holder. A node that was already
// there when the turn began is another device with the same name.
func (e *Tally) followReboot(now time.Time, name string) {
	var began time.Time
	if r := e.holders[name]; r != nil {
		if r.isResponsive() || r.isSettled() {
			return
		}
		began = r.turnBegan
	}
	if i := slices.IndexFunc(e.devices, func(d Device) bool { return d.Name == name }); i >= 0 {
		if next := e.nextReceiver(&e.devices[i], began); next != nil {
			e.giveTurn(now, name, next)
		}
	}
}

// followTurn updates the turn of a device in the current batch.
func (e *Tally) followTurn(now time.Time, name string) {
	e.followReboot(now, name)
	r, turn := e.holders[name], e.progress.Turns[name]
	deadline := now.Add(-e.view.ConnectTime)
	isOverdue := deadline.Sub(e.resumed) >= max(e.cfg.Wait, gatherTime) // for a turn without a holder
	if r != nil {
		isOverdue = e.hasTimedOut(deadline, r)
	}
	switch {
	case turn.Inherited && isOverdue && (r == nil || !r.hasAnswered):
		e.setTurn(name, Turn{}) // The earlier version is to blame, so this is not a failure.
		e.releaseTurn(name)
		if r != nil {
			r.hadTurn = false
		}
	case r == nil: // the turn began before the publisher restarted
		if isOverdue {
			e.setTurn(name, Turn{Failure: goneReason, Command: turn.Command})
			e.effects.Reports = append(e.effects.Reports, Report{Type: VerdictFailed, Device: name, Reason: goneReason})
		}
	case r.isSettled():
		e.endTurn(name, r)
	case !turn.Running && r.counts[Waiting] == 0 && (e.progress.Stopped || !r.isResponsive()):
		e.releaseTurn(name) // it has not been sent anything
		r.hadTurn = false
	case isOverdue:
		reason := goneReason
		if r.isOnline {
			reason = r.verdict().Reason
		}
		e.giveUp(r, cmp.Or(reason, "it refused the files"))
		e.endTurn(name, r)
	case r.hasAnswered:
		turn = Turn{Running: true, Failure: turn.Failure, Command: r.peer.Kind == Runs}
		if r.counts[Failed] > 0 {
			turn.Failure = r.failureText()
		}
		e.setTurn(name, turn)
	}
}

func (r *receiver) failureText() string { return cmp.Or(r.verdict().Reason, "its command failed") }

// endTurn records the result of a settled receiver. A conflict is not a failure of the update.
func (e *Tally) endTurn(name string, r *receiver) {
	turn := Turn{Confirmed: r.isComplete(), Command: r.peer.Kind == Runs}
	if r.failure != "" || r.counts[Failed] > 0 {
		turn.Failure = r.failureText()
	}
	e.setTurn(name, turn)
	e.releaseTurn(name)
}

func (e *Tally) setTurn(name string, turn Turn) {
	e.isUnsaved = e.isUnsaved || e.progress.Turns[name] != turn
	e.progress.Turns[name] = turn
}

// applyTurn completes the verdict on a subject from its turn, which another node or run may have taken.
func (e *Tally) applyTurn(s subject, report Report) Report {
	r := s.receiver
	var turn Turn
	if s.device != nil {
		turn = e.progress.Turns[s.device.Name]
	}
	if !e.isBatched() || report.Type == VerdictFailed {
		return report
	}
	next := Report{Type: VerdictUntouched, Device: report.Device, Peer: report.Peer, HasCommand: report.HasCommand || turn.Command}
	switch {
	case turn.Failure != "":
		next.Type = VerdictFailed
		next.Reason = turn.Failure
	case report.Type == VerdictConfirmed:
		return report
	case turn.Confirmed && turn.Command == next.HasCommand:
		next.Type = VerdictConfirmed
	case turn.Running:
		if r == nil {
			report.Reason = "it started the update, and has not come back"
		}
		return report
	case turn.Earlier && e.progress.Stopped:
		next.Reason = "confirmed these files in an earlier run, and was not asked again"
	case r != nil && r.peer.Kind == Legacy:
		next.Reason = "was left out, because it cannot report results: --batch needs zyre receive of release 0.2.0 or later"
	case e.progress.Stopped:
		next.Reason = "the roll-out stopped before its turn"
	case r != nil && r.awaitsTurn():
		next.Reason = "its turn had not come"
	default:
		return report
	}
	return next
}
