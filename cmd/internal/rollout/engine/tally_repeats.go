package engine

import (
	"time"
)

// A device that loses its inbox when it reboots would install the same files forever. A device that was
// replaced looks the same, so it may install them maxInstalls times within repeatWindow.
const (
	maxInstalls  = 2
	repeatWindow = time.Hour
	maxWatched   = 16384 // devices whose installs are counted
)

const loopReason = "it installed the files twice within an hour, and has lost them again; " +
	"move its inbox to storage that survives reboots and updates, and publish again without --stay, or with --force"

// Installs counts how often a device was sent the files.
type Installs struct {
	File    File `json:"file"` // the first one that it was sent, which stands for all
	Count   int  `json:"count"`
	Looping bool `json:"looping,omitempty"` // it gets nothing until the next publication

	last time.Time
}

// lastingName returns a name of the receiver that survives reboots, but not the replacement of a member's
// key. A default name is derived from the ID, so it lasts only if the ID does.
func lastingName(r *receiver) string {
	if r.member != "" {
		return keyPrefix + r.peer.Key.String()
	}
	return "node " + r.peer.Name
}

// adoptInstalls moves the count that release 0.4.0 has stored under a member's name to its key.
func (e *Tally) adoptInstalls(r *receiver) {
	name := "member " + r.member
	if installs, isKnown := e.progress.Installs[name]; isKnown {
		delete(e.progress.Installs, name)
		e.setInstalls(r, installs)
	}
}

// countInstall records that a file was sent. It does not wait for a result, which a reboot may prevent.
func (e *Tally) countInstall(now time.Time, r *receiver, file File) {
	installs, isKnown := e.progress.Installs[r.lasting]
	isOtherVersion := nameOf(installs.File) == nameOf(file) && installs.File != file
	if !isKnown || isOtherVersion {
		installs = Installs{File: file}
	}
	hasRoom := isKnown || len(e.progress.Installs) < maxWatched
	if r.peer.Kind != Runs || installs.File != file || !hasRoom || isUnused(r.results[file]) {
		return
	}
	installs.Count++
	installs.last = now
	e.setInstalls(r, installs)
	r.isCounted = true
	e.index.setCopy(r, true)
}

// isUnused reports whether a result shows that another transfer does not start the command.
func isUnused(result Result) bool { return result.Earlier || result.State == Conflict }

// checkInstall corrects the count with a result.
func (e *Tally) checkInstall(r *receiver, file File, result Result) {
	installs := e.progress.Installs[r.lasting]
	if installs.File != file || result.State == Absent {
		return
	}
	e.index.setCopy(r, result.State == Waiting || result.State.IsFinal())
	wasInstalled := r.hasCopy && !isUnused(result)
	if r.isCounted && !wasInstalled {
		installs.Count--
		e.setInstalls(r, installs)
	}
	r.isCounted = false
}

func (e *Tally) setInstalls(r *receiver, installs Installs) {
	e.progress.Installs[r.lasting] = installs
	e.hasRepeats = e.hasRepeats || installs.Count >= maxInstalls
	e.isUnsaved = true
}

// mayLoop reports whether r may be a device that has lost the files too often. Several devices may
// share a name, so the copies that are still there do not count.
func (e *Tally) mayLoop(r *receiver) bool {
	installs := e.progress.Installs[r.lasting]
	if r.peer.Kind != Runs || r.hasCopy || installs.Count < maxInstalls {
		return false
	}
	return installs.Count-e.index.copies[r.lasting] >= maxInstalls
}

// checkRepeats gives up on the devices that loop, and forgets the old installs of the others.
func (e *Tally) checkRepeats(now time.Time) {
	e.hasRepeats = false
	for name, installs := range e.progress.Installs { // in any order
		if !installs.Looping && now.Sub(installs.last) >= repeatWindow {
			delete(e.progress.Installs, name)
			e.isUnsaved = true
		} else if installs.Count >= maxInstalls {
			e.hasRepeats = true
		}
	}
	for _, r := range e.receivers {
		installs := e.progress.Installs[r.lasting]
		lacksFile := r.isResponsive() && r.hasAnswered && r.results[installs.File].State == Absent
		// A restarted publisher must first hear from the devices that share the name.
		isSure := now.Sub(r.lastChange) >= gatherTime+e.view.ConnectTime
		if lacksFile && isSure && r.failure == "" && e.mayLoop(r) {
			installs.Looping = true
			e.setInstalls(r, installs)
			e.giveUp(r, loopReason)
		}
	}
}

// giveUp reports a receiver as failed, although it has no final result.
func (e *Tally) giveUp(r *receiver, reason string) {
	r.failure = reason
	r.isInvolved = true
	e.stopPoll(r)
	e.announce(r, r.verdict())
}
