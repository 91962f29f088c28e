package engine

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/curve"
)

// With TallyConfig.Batch, devices take turns. One receiver of the device holds the turn. It is first
// queried, and if it needs the files, the turn is stored as running before they are sent. Other
// receivers are not even queried, because a query can retry a failed command.

// gatherTime is how long devices get to connect, so that they take turns in the order of the list.
const gatherTime = 2 * time.Second

// goneReason is the failure of a device that was cut off. Stored turns are recognized by it.
const goneReason = "it started the update, and did not come back within --wait"

// Turn is the state of a device in a roll-out with batches.
type Turn struct {
	Running   bool   `json:"running,omitempty"` // it may be installing, and occupies a place in the batch
	Confirmed bool   `json:"confirmed,omitempty"`
	Failure   string `json:"failure,omitempty"` // why it counts as failed
	Command   bool   `json:"command,omitempty"` // its receiver has a command
	Retry     bool   `json:"retry,omitempty"`   // it failed in an earlier publication of these files
	Earlier   bool   `json:"earlier,omitempty"` // it confirmed one, but may have changed since
	// Obstacle is why it did not get the files in its last turn, although it was responsive. It gets another one.
	Obstacle string `json:"obstacle,omitempty"`
	// Inherited means that it is Running because of another version, and has not been sent this one.
	Inherited bool `json:"inherited,omitempty"`
}

func (t Turn) isUntouched() bool { return t == Turn{Retry: t.Retry, Earlier: t.Earlier} }

func (t Turn) isCutOff() bool { return t.Failure == goneReason }

// running returns the turn after r has begun it.
func (t Turn) running(r *receiver) Turn {
	return Turn{Running: true, Failure: t.Failure, Obstacle: t.Obstacle, Command: r.peer.Kind == Runs}
}

func (e *Tally) isBatched() bool { return e.cfg.Batch > 0 || e.progress.Stopped }

// IsStopped reports whether so many devices have failed that no further one starts.
func (e *Tally) IsStopped() bool { return e.progress.Stopped }

// IsUpdating reports whether some device is taking its turn.
func (e *Tally) IsUpdating() bool { return len(e.updating()) > 0 }

// updating returns the sorted IDs of the devices in the current batch.
func (e *Tally) updating() (ids []string) {
	for id := range e.holders { // in any order
		ids = append(ids, id)
	}
	for id := range e.turns.running { // in any order
		if e.holders[id] == nil && e.isBatched() {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

func (e *Tally) updatingNames() (names []string) {
	for _, id := range e.updating() {
		names = append(names, e.deviceName(id))
	}
	slices.Sort(names)
	return names
}

// deviceName returns the name of a device with a turn. It may no longer be expected.
func (e *Tally) deviceName(id string) string {
	if d := e.devices.byID[id]; d != nil {
		return d.Name
	}
	if r := e.holders[id]; r != nil {
		return r.name()
	}
	key, _ := curve.ParseKey(strings.TrimPrefix(id, keyPrefix)) // no member has the zero key
	return cmp.Or(e.cfg.MemberName(key), id)
}

// Advance ends the turns that are over, and gives their places to the devices that were ready at the
// last Look. Unlike that of Look, its cost depends only on the size of a batch.
func (e *Tally) Advance(now time.Time) {
	if e.isBatched() && e.files != nil && e.hasLooked {
		e.followTurns(now)
		e.startTurns(now)
	}
}

// followTurns ends the turns that are over, and stops the roll-out after too many failures.
func (e *Tally) followTurns(now time.Time) {
	for _, id := range e.updating() {
		e.followTurn(now, id)
	}
	e.checkFailures(now)
}

// mayStart reports whether a device that is not in the batch may join it. One that was cut off has
// already started, so it may finish after a stop, unless the files have failed on too many others.
func (e *Tally) mayStart(id string) bool {
	turn := e.progress.Turns[id]
	switch {
	case turn.Running || e.holders[id] != nil:
		return false
	case turn.isCutOff():
		return e.cfg.Stay && e.turns.failures-e.turns.cutOff <= e.cfg.MaxFailures
	}
	// A failed command ends the turns of a device, because any number of devices could otherwise fail under one name.
	mayRetry := e.cfg.Stay && turn.Obstacle != ""
	return (turn.Failure == "" || mayRetry) && !e.isHalted()
}

// queueDevices lists the devices that are ready for a turn.
func (e *Tally) queueDevices(now time.Time) {
	e.queue = nil
	isGathering := now.Sub(e.began) < gatherTime+e.view.ConnectTime
	// Devices that have finished a turn go last, so that one that keeps restarting cannot starve the others.
	for _, wantsFinished := range []bool{false, true} {
		for _, d := range e.devices.all {
			turn := e.progress.Turns[d.id]
			hasFinished := !turn.isUntouched() && !turn.isCutOff()
			if hasFinished != wantsFinished || !e.mayStart(d.id) {
				continue
			}
			if e.nextReceiver(d, time.Time{}) != nil {
				e.queue = append(e.queue, d)
			} else if isGathering {
				return
			}
		}
	}
}

// startTurns fills the batch from the queue.
func (e *Tally) startTurns(now time.Time) {
	for room := e.cfg.Batch - len(e.updating()); room > 0 && len(e.queue) > 0; e.queue = e.queue[1:] {
		d := e.queue[0]
		if r := e.nextReceiver(d, time.Time{}); r != nil && e.mayStart(d.id) && !e.awaitsTrial(now, d.id, r) {
			e.giveTurn(now, d.id, r)
			room--
		}
	}
}

// awaitsTurn reports whether a receiver could take a turn. A Legacy receiver could not report its result.
func (r *receiver) awaitsTurn() bool {
	return !r.hadTurn && r.isResponsive() && r.peer.Kind != Legacy && len(r.files) > 0 && !r.cannotReinstall()
}

// nextReceiver returns a receiver of a device that awaits its turn and appeared after a time, or nil.
func (e *Tally) nextReceiver(d *expected, after time.Time) *receiver {
	turn := e.progress.Turns[d.id]
	for _, r := range e.index.of(d) {
		lostCommand := turn.Command && r.peer.Kind != Runs
		if r.awaitsTurn() && r.discovered.After(after) && !lostCommand {
			return r
		}
	}
	return nil
}

func (e *Tally) giveTurn(now time.Time, id string, r *receiver) {
	turn := e.progress.Turns[id]
	r.trialBegan = now
	if turn.Running && !turn.Inherited {
		r.trialBegan = e.trialBegan(id)
	}
	e.releaseTurn(id)
	isReinstall := e.cfg.Reinstall && turn.isUntouched()
	mayHaveFiles := turn.Obstacle != "" && turn.Failure != ""
	if turn.Retry || isReinstall || mayHaveFiles { // the query restarts its command, which may reboot it before it answers
		e.setTurn(id, turn.running(r))
	}
	e.holders[id] = r
	r.holdsTurn = true
	r.hadTurn = true
	r.turnBegan = now
	r.lastChange = now
	e.update(now, r, &r.peer)
}

func (e *Tally) releaseTurn(id string) {
	if r := e.holders[id]; r != nil {
		r.holdsTurn = false
		r.mayDownload = false
		e.stopPoll(r)
		delete(e.holders, id)
	}
}

// followReboot passes a turn on to the node that has replaced its holder. A node that was already
// there when the turn began is another device with the same name.
func (e *Tally) followReboot(now time.Time, id string) {
	var began time.Time
	if r := e.holders[id]; r != nil {
		if r.isResponsive() || r.isSettled() {
			return
		}
		began = r.turnBegan
	}
	if d := e.devices.byID[id]; d != nil {
		if next := e.nextReceiver(d, began); next != nil {
			e.giveTurn(now, id, next)
		}
	}
}

// followTurn updates the turn of a device in the current batch.
func (e *Tally) followTurn(now time.Time, id string) {
	e.followReboot(now, id)
	r, turn := e.holders[id], e.progress.Turns[id]
	deadline := now.Add(-e.view.ConnectTime)
	isOverdue := deadline.Sub(e.resumed) >= max(e.cfg.Wait, gatherTime) // for a turn without a holder
	if r != nil {
		isOverdue = e.hasTimedOut(deadline, r)
	}
	mayContinue := !e.isHalted() || turn.isCutOff()
	isSilent := r == nil || !r.hasAnswered || !r.isOnline
	mayStart := r != nil && mayContinue && r.isResponsive()
	isUnsent := !turn.Running || turn.Inherited
	switch {
	case isOverdue && isSilent && (turn.Inherited || e.devices.byID[id] == nil):
		e.setTurn(id, Turn{}) // Another version is to blame, or it has lost its role, so this is not a failure.
		e.releaseTurn(id)
		if r != nil {
			r.hadTurn = false
		}
	case r == nil: // the turn began before the publisher restarted
		if isOverdue {
			e.setTurn(id, Turn{Failure: goneReason, Command: turn.Command})
			e.effects.Reports = append(e.effects.Reports, Report{Type: VerdictFailed, Device: e.deviceName(id), Reason: goneReason})
		}
	case r.isSettled():
		e.endTurn(now, id, r)
	case !turn.Running && r.counts[Waiting] == 0 && !mayStart:
		e.releaseTurn(id) // it has not been sent anything
		r.hadTurn = false
	case isOverdue:
		e.timeOut(now, id, r)
	case !r.hasAnswered:
	case isUnsent && !e.progress.Proven && (r.isBusy() || (turn.Inherited && r.counts[Waiting] > 0)):
		turn = turn.running(r)
		turn.Inherited = true
		e.setTurn(id, turn)
	case isUnsent && r.counts[Waiting]+r.counts[Failed] == 0 && e.awaitsTrial(now, id, r):
		turn.Running = false // Another device has started while this one was busy or slow.
		turn.Inherited = false
		e.setTurn(id, turn)
		e.releaseTurn(id)
		r.hadTurn = false
	default:
		if isUnsent {
			r.trialBegan = now
		}
		turn = turn.running(r)
		if r.counts[Failed] > 0 {
			turn.Failure = r.failureText()
		}
		e.setTurn(id, turn)
	}
}

// timeOut ends the turn of a receiver that has no final result.
func (e *Tally) timeOut(now time.Time, id string, r *receiver) {
	reason := goneReason
	if r.isResponsive() {
		reason = r.verdict().Reason
	}
	e.excludeNamesakes(id, r)
	e.giveUp(r, cmp.Or(reason, "it refused the files"))
	if !r.isResponsive() || r.counts[Failed] > 0 {
		e.endTurn(now, id, r)
		return
	}
	r.inspected = now
	e.setTurn(id, e.postponedTurn(now, r, e.progress.Turns[id]))
	e.releaseTurn(id)
}

// excludeNamesakes keeps the nodes that were there before the turn of its holder from resuming it.
func (e *Tally) excludeNamesakes(id string, holder *receiver) {
	if d := e.devices.byID[id]; d != nil {
		for _, r := range e.index.of(d) {
			r.hadTurn = r.hadTurn || !r.discovered.After(holder.turnBegan)
		}
	}
}

func (r *receiver) failureText() string { return cmp.Or(r.verdict().Reason, "its command failed") }

// endTurn records the result of a settled receiver. A conflict is not a failure of the update.
func (e *Tally) endTurn(now time.Time, id string, r *receiver) {
	r.inspected = now
	turn := Turn{Confirmed: r.isComplete(), Command: r.peer.Kind == Runs}
	if r.failure != "" || r.counts[Failed] > 0 {
		turn.Failure = r.failureText()
	}
	e.setTurn(id, turn)
	e.releaseTurn(id)
}

// applyTurn completes the verdict on a subject from its turn, which another node or run may have taken.
func (e *Tally) applyTurn(s subject, report Report) Report {
	r := s.receiver
	var turn Turn
	if s.device != nil {
		turn = e.progress.Turns[s.device.id]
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
	case turn.Obstacle != "":
		next.Type = VerdictFailed
		next.Reason = turn.Obstacle
	case turn.Earlier && e.progress.Stopped:
		next.Reason = "confirmed these files in an earlier run, and was not asked again"
	case r != nil && r.peer.Kind == Legacy:
		next.Reason = "was left out, because it cannot report results: --batch needs zyre receive"
	case e.progress.Stopped:
		next.Reason = "the roll-out stopped before its turn"
	case r != nil && r.awaitsTurn():
		next.Reason = "its turn had not come"
	default:
		return report
	}
	return next
}
