package engine

import (
	"cmp"
	"slices"
	"time"
)

// receiver is what the publisher knows about one receiving node.
type receiver struct {
	peer     Peer   // as it was when last online; its Identity and Kind never change
	member   string // its authenticated name, or ""
	lasting  string // see lastingName
	isOnline bool
	// isInvolved means that it has received a file, or has tried to.
	isInvolved bool
	// isBystander means that it is not expected, and runs no command for the files, so only its conflicts matter.
	isBystander bool
	// mustReinstall means that it is expected in a roll-out with TallyConfig.Reinstall.
	mustReinstall bool
	poll          *Poll // nil if it is not being polled

	discovered time.Time
	lastAnswer time.Time // when it last sent a result, changed or not
	lastChange time.Time // when a result last changed, or it connected or disconnected

	version     int    // the Tally.version that files was derived from
	files       []File // the published files that are meant for it
	isWithdrawn bool   // all published files have been deleted
	results     map[File]Result
	counts      map[State]int // number of results in each state

	holdsTurn  bool // it is in Tally.holders
	turnBegan  time.Time
	trialBegan time.Time     // like turnBegan, but a reboot of the device does not renew it
	retryDelay time.Duration // the last one of retryBackoff
	attempt
}

// attempt is the state of a receiver that starts over with new files.
type attempt struct {
	hadTurn     bool // it holds a turn, or has finished one
	mayDownload bool // its turn has been stored
	hasAnswered bool
	hasWorked   bool      // it has been sent a file, or its command has been queued
	hasCopy     bool      // it has Installs.File, and has been connected ever since
	isCounted   bool      // its last transfer counts as an install, but has no result yet
	failure     string    // why the publisher has given up on it
	retryAt     time.Time // when that failure expires; zero if it does not

	inspected  time.Time   // when its result was last known to be current
	inspection *Inspection // in progress, or nil
}

func (r *receiver) isResponsive() bool { return r.isOnline && r.peer.IsReady }

// is reports whether p is this receiver. A node that restarts with the same identity but another
// kind is a new one: having stored a file says nothing about a command.
func (r *receiver) is(p *Peer) bool { return r.peer.Identity == p.Identity && r.peer.Kind == p.Kind }

func (r *receiver) name() string { return cmp.Or(r.member, r.peer.Name) }

// isComplete reports whether the receiver has confirmed all its files.
func (r *receiver) isComplete() bool { return len(r.files) > 0 && r.counts[OK] == len(r.files) }

// isSettled reports whether all its results are final, or the publisher has given up on it.
func (r *receiver) isSettled() bool {
	hasAllResults := len(r.files) > 0 && r.counts[OK]+r.counts[Failed]+r.counts[Conflict] == len(r.files)
	return r.failure != "" || hasAllResults || r.cannotReinstall()
}

// cannotReinstall reports whether the receiver would ignore the request, and confirm an earlier success. It is
// neither queried nor sent the files.
func (r *receiver) cannotReinstall() bool { return r.mustReinstall && !r.peer.CanReinstall }

// acceptsFiles reports whether there is a file that the receiver has not declined.
func (r *receiver) acceptsFiles() bool { return r.counts[Declined] < len(r.files) }

// isReplacedBy reports whether next is the same receiver after a restart.
func (r *receiver) isReplacedBy(next *receiver) bool {
	hasSameName := next.member == r.member && next.peer.Name == r.peer.Name
	lostCommand := r.peer.Kind == Runs && next.peer.Kind != Runs
	// A device that lost power still looks connected for a while, but is unresponsive.
	isGone := !r.isResponsive()
	// If r answered after next had appeared, they are two nodes with the same name.
	cameLater := next.discovered.After(r.discovered) && next.discovered.After(r.lastAnswer)
	// Final results give way only to other final results, so that a restart cannot hide a failure.
	wouldLoseResult := r.isSettled() && !next.isSettled()
	return hasSameName && !lostCommand && isGone && cameLater && next.isOnline && !wouldLoseResult
}

// assign selects the files for the receiver's groups, and keeps the results of unchanged ones.
func (r *receiver) assign(published []File) {
	old := r.results
	r.files = nil
	r.isWithdrawn = len(published) == 0
	for _, file := range published {
		if file.Group == "" || slices.Contains(r.peer.Groups, file.Group) {
			r.files = append(r.files, file)
		}
	}
	r.results = make(map[File]Result, len(r.files))
	r.counts = map[State]int{}
	for _, file := range r.files {
		result := cmp.Or(old[file], Result{State: Absent})
		r.results[file] = result
		r.counts[result.State]++
	}
}

// set records a result, and reports it if it is a failure or completes the receiver.
func (e *Tally) set(now time.Time, r *receiver, file File, result Result) {
	old, isAssigned := r.results[file]
	if result.State == Absent {
		result.Reason = cmp.Or(result.Reason, old.Reason) // the last reason still explains the absence
	}
	if !isAssigned || old == result || old.State.IsFinal() {
		return
	}
	r.results[file] = result
	r.counts[old.State]--
	r.counts[result.State]++
	r.lastChange = now
	r.hasWorked = r.hasWorked || result.State == Waiting
	if result.State != Absent && result.State != Declined {
		r.isInvolved = true
	}
	switch {
	case result.State == Failed, result.State == Conflict:
		e.announce(r, r.report(VerdictFailed, file, result))
	case r.isComplete() && !r.isBystander:
		e.announce(r, r.confirmation())
	}
}
