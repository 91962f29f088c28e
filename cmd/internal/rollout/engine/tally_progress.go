package engine

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

// Progress is the part of a roll-out that survives a restart of the publisher. It applies to one
// version of the files.
type Progress struct {
	Stopped  bool                `json:"stopped,omitempty"`  // too many devices have failed
	Proven   bool                `json:"proven,omitempty"`   // the command of some device has succeeded
	Turns    map[string]Turn     `json:"turns,omitempty"`    // by Device.id
	Installs map[string]Installs `json:"installs,omitempty"` // by receiver.lasting; at most maxWatched
}

// turnIndex summarizes Progress.Turns, so that a batch needs no scan of them.
type turnIndex struct {
	running  map[string]Turn
	unsaved  map[string]Turn // changed since the last TakeProgress or TakeTurns
	failed   map[string]bool // the failures that an inspection may end
	failures int
	cutOff   int // how many of the failures
}

func newTurnIndex() turnIndex {
	return turnIndex{running: map[string]Turn{}, unsaved: map[string]Turn{}, failed: map[string]bool{}}
}

func (x *turnIndex) count(turn Turn, delta int) {
	if turn.Failure != "" {
		x.failures += delta
	}
	if turn.isCutOff() {
		x.cutOff += delta
	}
}

func (e *Tally) setTurn(id string, turn Turn) {
	old := e.progress.Turns[id]
	if turn == old {
		return
	}
	e.progress.Turns[id] = turn
	e.progress.Proven = e.progress.Proven || (turn.Confirmed && turn.Command)
	e.isUnsaved = true
	e.turns.unsaved[id] = turn
	e.turns.count(old, -1)
	e.turns.count(turn, 1)
	delete(e.turns.running, id)
	delete(e.turns.failed, id)
	if turn.Running {
		e.turns.running[id] = turn
	} else if turn.Failure != "" && !turn.isCutOff() {
		e.turns.failed[id] = true
	}
}

// turnID returns the current ID of a stored turn. Release 0.4.0 stored all turns by name.
func (e *Tally) turnID(stored string) string {
	if d := e.devices.byName[stored]; d != nil {
		return d.id
	}
	return stored
}

// Resume sets the files, and continues their roll-out from the stored progress. For a new publication,
// only the unfinished turns remain, because those devices may still be installing.
func (e *Tally) Resume(now time.Time, files []File, stored Progress, isNew bool) {
	next := Progress{Stopped: stored.Stopped && !isNew, Proven: stored.Proven, Turns: map[string]Turn{}, Installs: map[string]Installs{}}
	for name, installs := range stored.Installs { // in any order
		if !isNew {
			installs.last = now // wall clocks cannot tell how long the publisher was down
			next.Installs[name] = installs
		}
	}
	for name, installs := range e.progress.Installs { // in any order
		if wasSentEarly := !slices.Contains(e.files, installs.File) && slices.Contains(files, installs.File); wasSentEarly {
			next.Installs[name] = installs
		}
	}
	previous := e.progress
	e.progress = next
	e.turns = newTurnIndex()
	for storedID, turn := range stored.Turns { // in any order
		id := e.turnID(storedID)
		_, isStoredByID := stored.Turns[id]
		switch {
		case id != storedID && isStoredByID: // that turn is newer
		case !isNew:
			e.setTurn(id, turn.upgraded())
		case turn.Running:
			e.setTurn(id, Turn{Running: true, Command: turn.Command})
		default:
			e.setTurn(id, Turn{Retry: turn.Retry || turn.Failure != "", Earlier: turn.Earlier || turn.Confirmed})
		}
	}
	e.Inherit(previous)
	e.hasLooked = false
	e.resumed = now
	e.paused = time.Time{}
	e.isUnsaved = true
	e.hasRepeats = len(next.Installs) > 0
	e.SetFiles(files)
	for _, r := range e.receivers {
		e.stopPoll(r)
		e.index.setCopy(r, false)
		e.adoptInstalls(r)
		r.attempt = attempt{}
		r.retryDelay = 0
	}
	for _, r := range e.holders { // in any order
		r.hadTurn = true // it may still be installing the previous version
	}
}

// Inherit keeps the devices in the batch that may still be installing another version of the files.
func (e *Tally) Inherit(other Progress) {
	for stored, turn := range other.Turns { // in any order
		id := e.turnID(stored)
		own := e.progress.Turns[id]
		if turn.Running && !own.Running && own.Failure == "" && !e.progress.Stopped {
			e.setTurn(id, Turn{Running: true, Command: turn.Command, Inherited: true})
		}
	}
}

// Unfinished returns the part of the progress that Inherit needs. It is valid until the next input.
func (e *Tally) Unfinished() Progress { return Progress{Turns: e.turns.running} }

// TakeProgress returns the progress if it has changed, and otherwise nil. It is valid until the next
// input. The driver must store it durably, and call Saved before the next Look or Resume.
func (e *Tally) TakeProgress() *Progress {
	if !e.isUnsaved {
		return nil
	}
	e.isUnsaved = false
	e.turns.unsaved = map[string]Turn{}
	return &e.progress
}

// TakeTurns is like TakeProgress after Advance, but returns only the turns that have changed. The driver
// must merge them into the stored progress.
func (e *Tally) TakeTurns() *Progress {
	if len(e.turns.unsaved) == 0 {
		return nil
	}
	changes := &Progress{Stopped: e.progress.Stopped, Proven: e.progress.Proven, Turns: e.turns.unsaved}
	e.turns.unsaved = map[string]Turn{}
	return changes
}

// Saved releases the files to the devices whose turns a restarted publisher would now know about. It
// returns the IDs of the receivers for which that is new.
func (e *Tally) Saved() (released []zre.ID) {
	for id, r := range e.holders { // in any order
		turn := e.progress.Turns[id]
		mayDownload := turn.Running && !turn.Inherited
		if mayDownload && !r.mayDownload {
			released = append(released, r.peer.ID)
		}
		r.mayDownload = mayDownload
	}
	return released
}

// MaySend reports whether a client of the file servers may get a file now. Receivers download only what
// the publisher announces to them, even from each other, so this restrains all kinds of them.
// For a file without a name, it reports whether the client's activity counts as progress.
func (e *Tally) MaySend(id Identity, file File) bool {
	r, isIdentified := e.online[id]
	if (r != nil && r.cannotReinstall()) || e.mayBeLeftOut(id) {
		return false
	}
	if file.Name == "" {
		mayDownload := r != nil && r.mayDownload
		return !e.isBatched() || mayDownload
	}
	if e.cfg.Stay && e.resumed.IsZero() {
		return false // the roll-out may have been stopped
	}
	if !e.isBatched() && !e.hasRepeats && !e.cfg.Reinstall {
		return true
	}
	switch {
	case r == nil:
		awaitsIdentity := !isIdentified && !id.ID.IsZero()
		return !e.isBatched() && !awaitsIdentity
	case e.mayLoop(r):
		return false
	case r.mustReinstall && !r.hasAnswered:
		return false // its command could finish before it hears of the request, and would then run twice
	}
	_, isAssigned := r.results[file]
	isItsTurn := r.mayDownload && isAssigned
	return !e.isBatched() || isItsTurn
}

// mayBeLeftOut reports whether LeavesOut applies to a client, or may do so once its node has entered the mesh.
func (e *Tally) mayBeLeftOut(id Identity) bool {
	p := e.connected[id]
	if c := e.client(id); p == nil && c != nil {
		p = c.peer
	}
	if p == nil {
		return e.selects && !id.ID.IsZero()
	}
	return e.LeavesOut(p)
}
