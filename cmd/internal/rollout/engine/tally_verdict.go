package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

const (
	// minIdleTimeout is the least time for which a connected receiver may make no progress.
	minIdleTimeout = 10 * time.Second
	// refusalTimeout is how long a refusal must last to count. A receiver retries a file after 2 s.
	refusalTimeout = 3 * time.Second
)

const cannotReinstallReason = "it cannot reinstall, and was left out: --reinstall needs zyre receive"

// The types of reports.
const (
	VerdictConfirmed = "CONFIRMED" // the receiver has all files, and its command, if any, succeeded
	VerdictFailed    = "FAILED"    // it could not store a file, keeps another version, or its command failed
	VerdictMissing   = "MISSING"   // it gave no result
	VerdictUntouched = "UNTOUCHED" // it was not in any batch
)

// Report is an update about a receiver, or the verdict on a device.
type Report struct {
	Type       string
	Device     string  // the authenticated name, if there is one
	Peer       *zre.ID // nil if the device has no receiver
	HasCommand bool

	// Files and Earlier are set in a confirmation.
	Files   int // number of confirmed files
	Earlier int // how many of them had succeeded before this run

	// The remaining fields are set in all other reports.
	File   File // the file with the worst result, if any
	More   int  // number of other files that are not confirmed
	Exit   int
	Reason string
}

func (r *receiver) report(kind string, file File, result Result) Report {
	id := r.peer.ID
	return Report{
		Type: kind, Device: r.name(), Peer: &id, HasCommand: r.peer.Kind == Runs,
		File: file, Exit: result.Exit, Reason: result.Reason,
	}
}

func (r *receiver) confirmation() Report {
	report := r.report(VerdictConfirmed, File{}, Result{})
	report.Files = len(r.files)
	for _, file := range r.files {
		if r.results[file].Earlier {
			report.Earlier++
		}
	}
	return report
}

// A subject gets one verdict. At least one of its fields is set.
type subject struct {
	device   *expected // nil if the receiver does not represent an expected device
	receiver *receiver // nil if no receiver of the device has been seen
}

// subjects returns each expected device with its best receiver, followed by the other receivers
// that have a command and take part in this roll-out, or have reported a conflict.
func (e *Tally) subjects() (all []subject) {
	isCounted := map[*receiver]bool{}
	bestOf := map[*expected]*receiver{}
	for _, d := range e.devices.all {
		best := e.bestReceiver(d)
		bestOf[d] = best
		isCounted[best] = true
		all = append(all, subject{d, best})
	}
	for _, r := range e.receivers {
		wasReached := r.isOnline || r.isInvolved
		runsCommand := r.peer.Kind == Runs && !r.isBystander && r.acceptsFiles() && wasReached
		needsVerdict := runsCommand || r.counts[Conflict] > 0
		if !needsVerdict || isCounted[r] {
			continue
		}
		if !e.isBatched() || r.isSecondNode(bestOf[e.devices.of(&r.peer)]) {
			all = append(all, subject{receiver: r})
		}
	}
	return all
}

// isSecondNode reports whether an expected device runs r next to its best receiver, which may be nil.
// Otherwise, one is a restart of the other, and the device's Turn covers both.
func (r *receiver) isSecondNode(best *receiver) bool {
	return best != nil && r.isResponsive() && best.isResponsive()
}

// bestReceiver returns the receiver that represents a device, or nil. The oldest wins a tie.
func (e *Tally) bestReceiver(d *expected) (best *receiver) {
	for _, r := range e.index.of(d) {
		if best == nil || r.rank() > best.rank() {
			best = r
		}
	}
	return best
}

// rank orders the receivers of one device. Each criterion outweighs all later ones, so a node that merely
// stores the files cannot confirm them on behalf of one that has a command, even if that one declines them.
func (r *receiver) rank() (rank int) {
	for _, criterion := range []bool{len(r.files) > 0, r.peer.Kind == Runs, r.acceptsFiles(), r.isComplete(), r.isOnline} {
		rank *= 2
		if criterion {
			rank++
		}
	}
	return rank
}

// Waiting returns the sorted names of the subjects without a final result, or nil once all of them
// have timed out. connectTime extends each timeout.
func (e *Tally) Waiting(now time.Time, connectTime time.Duration) (names []string) {
	now = now.Add(-connectTime)
	if e.IsUpdating() || e.progress.Stopped {
		return e.updatingNames()
	}
	allTimedOut := true
	for _, s := range e.subjects() {
		switch {
		case s.device != nil && e.isBatched() && !e.progress.Turns[s.device.id].isUntouched():
		case s.receiver == nil:
			names = append(names, s.device.Name)
			allTimedOut = allTimedOut && e.files != nil && now.Sub(e.began) >= e.cfg.Wait
		case !s.receiver.isSettled():
			names = append(names, s.receiver.name())
			allTimedOut = allTimedOut && e.hasTimedOut(now, s.receiver)
		}
	}
	if allTimedOut {
		return nil
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// hasTimedOut reports whether a receiver has been offline or idle for too long.
func (e *Tally) hasTimedOut(now time.Time, r *receiver) bool {
	if !r.isOnline {
		return now.Sub(r.lastChange) >= e.cfg.Wait
	}
	isAnswering := r.poll != nil && r.poll.awaitsAnswer
	isRunningCommand := r.counts[Waiting] > 0 || (r.holdsTurn && !r.mayDownload && r.isBusy())
	if isAnswering || isRunningCommand || e.files == nil {
		return false
	}
	timeout := max(e.cfg.Wait, minIdleTimeout)
	if onlyRefusalsRemain := r.counts[Absent] == 0 && len(r.files) > 0; onlyRefusalsRemain {
		timeout = refusalTimeout
	}
	// Any transfer counts as progress, because receivers also pass files on to each other.
	return now.Sub(r.lastChange) >= timeout && now.Sub(e.lastProgress) >= timeout
}

// Verdicts returns a report for each expected device, and for each other receiver with a command.
// peers lists the connected peers.
func (e *Tally) Verdicts(peers []Peer) (all []Report) {
	isHere := selectorsOf(peers)
	for _, s := range e.subjects() {
		if s.receiver != nil {
			all = append(all, e.applyTurn(s, s.receiver.verdict()))
			continue
		}
		report := Report{Type: VerdictMissing, Device: s.device.Name, Reason: "is not here"}
		if slices.ContainsFunc(s.device.Selectors, func(s Selector) bool { return isHere[s] }) {
			report.Reason = "is here, but does not receive files: start zyre receive on that host"
		}
		all = append(all, e.applyTurn(s, report))
	}
	return all
}

// worstFirst orders the states by how much they tell the user about a problem.
var worstFirst = []State{Failed, Conflict, Refused, Declined, Waiting, Absent, OK}

// verdict returns a confirmation, or a report on the receiver's worst result.
func (r *receiver) verdict() Report {
	if r.failure != "" {
		return r.report(VerdictFailed, File{}, Result{Reason: r.failure})
	}
	if r.cannotReinstall() {
		return r.report(VerdictFailed, File{}, Result{Reason: cannotReinstallReason})
	}
	if r.isComplete() {
		return r.confirmation()
	}
	if len(r.files) == 0 {
		reason := "is not in any of the groups"
		if r.version == 0 {
			reason = "the files had not been read yet"
		} else if r.isWithdrawn {
			reason = "has nothing to confirm, because the published files were deleted"
		}
		return r.report(VerdictMissing, File{}, Result{Reason: reason})
	}
	file := slices.MinFunc(r.files, func(a, b File) int {
		return slices.Index(worstFirst, r.results[a].State) - slices.Index(worstFirst, r.results[b].State)
	})
	result := r.results[file]
	report := r.report(VerdictFailed, file, result)
	if result.State.IsPending() {
		report.Type = VerdictMissing
		report.Reason = r.explainPending(result)
	}
	report.More = len(r.files) - r.counts[OK] - 1
	return report
}

func (r *receiver) explainPending(result Result) string {
	isRunning := result.State == Waiting
	switch {
	case !r.isOnline && isRunning:
		return "the receiver has left, and its command had not finished"
	case !r.isOnline:
		return "the receiver has left, and " + cmp.Or(result.Reason, "had not confirmed it")
	case isRunning:
		return "its command has not finished"
	}
	return cmp.Or(result.Reason, "it has not arrived")
}
