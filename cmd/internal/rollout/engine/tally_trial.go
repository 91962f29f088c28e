package engine

import (
	"slices"
	"time"
)

// Until some command has succeeded, the files are on trial, and one device installs them at a time. Receivers
// without a command neither wait for the trial nor end it.

// awaitsTrial reports whether r, which belongs to the device with that ID, must wait for the result of another one.
// That lasts for TallyConfig.Wait, unless one more failure could exceed the limit by more than one.
func (e *Tally) awaitsTrial(now time.Time, id string, r *receiver) bool {
	if e.progress.Proven || r.peer.Kind != Runs || e.progress.Turns[id].isCutOff() {
		return false
	}
	atRisk := e.turns.failures
	for _, other := range e.updating() {
		turn, holder := e.progress.Turns[other], e.holders[other]
		switch age := now.Sub(e.trialBegan(other)) - e.view.ConnectTime; {
		case other == id, turn.Inherited:
		case !turn.Running: // Its query may start the command. If it does not answer, it has probably lost power.
			if holder.peer.Kind == Runs && age < gatherTime {
				return true
			}
		case !turn.Command, holder != nil && e.isStuck(holder):
		case age < e.cfg.Wait:
			return true
		default:
			atRisk++
		}
	}
	return atRisk > e.cfg.MaxFailures
}

// trialBegan returns since when a device in the batch has had no result, as far as this process knows.
func (e *Tally) trialBegan(id string) time.Time {
	if r := e.holders[id]; r != nil {
		return r.trialBegan
	}
	return e.resumed
}

// isBusy reports whether r is still installing something else.
func (r *receiver) isBusy() bool {
	return slices.ContainsFunc(r.files, func(f File) bool { return r.results[f].Blocked })
}

// isStuck reports whether r has been offered the files, but cannot store them.
func (e *Tally) isStuck(r *receiver) bool {
	return r.counts[Refused] == len(r.files) && e.isBlameless(r)
}
