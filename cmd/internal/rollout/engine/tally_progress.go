package engine

import (
	"slices"
	"time"
)

// Progress is the part of a roll-out that survives a restart of the publisher. It applies to one
// version of the files.
type Progress struct {
	Stopped  bool                `json:"stopped,omitempty"`  // too many devices have failed
	Turns    map[string]Turn     `json:"turns,omitempty"`    // by Device.Name
	Installs map[string]Installs `json:"installs,omitempty"` // by receiver.lasting; at most maxWatched
}

// Resume sets the files, and continues their roll-out from the stored progress. For a new publication,
// only the unfinished turns remain, because those devices may still be installing.
func (e *Tally) Resume(now time.Time, files []File, stored Progress, isNew bool) {
	next := Progress{Stopped: stored.Stopped && !isNew, Turns: map[string]Turn{}, Installs: map[string]Installs{}}
	for name, turn := range stored.Turns { // in any order
		switch {
		case !isNew:
			next.Turns[name] = turn
		case turn.Running:
			next.Turns[name] = Turn{Running: true, Command: turn.Command}
		default:
			next.Turns[name] = Turn{Retry: turn.Retry || turn.Failure != "", Earlier: turn.Earlier || turn.Confirmed}
		}
	}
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
	e.Inherit(previous)
	e.resumed = now
	e.isUnsaved = true
	e.hasRepeats = len(next.Installs) > 0
	e.SetFiles(files)
	for _, r := range e.receivers {
		e.stopPoll(r)
		r.attempt = attempt{}
	}
	for _, r := range e.holders { // in any order
		r.hadTurn = true // it may still be installing the previous version
	}
}

// Inherit keeps the devices in the batch that may still be installing another version of the files.
func (e *Tally) Inherit(other Progress) {
	for name, turn := range other.Turns { // in any order
		own := e.progress.Turns[name]
		if turn.Running && !own.Running && own.Failure == "" && !e.progress.Stopped {
			e.setTurn(name, Turn{Running: true, Command: turn.Command, Inherited: true})
		}
	}
}

// Unfinished returns the part of p that Inherit needs.
func (p *Progress) Unfinished() Progress {
	unfinished := Progress{Turns: map[string]Turn{}}
	for name, turn := range p.Turns { // in any order
		if turn.Running {
			unfinished.Turns[name] = turn
		}
	}
	return unfinished
}

// TakeProgress returns the progress if it has changed, and otherwise nil. It is valid until the next
// input. The driver must store it durably, and call Saved before the next Look or Resume.
func (e *Tally) TakeProgress() *Progress {
	if !e.isUnsaved {
		return nil
	}
	e.isUnsaved = false
	return &e.progress
}

// Saved releases the files to the devices whose turns a restarted publisher would now know about.
func (e *Tally) Saved() {
	for name, r := range e.holders { // in any order
		turn := e.progress.Turns[name]
		r.mayDownload = turn.Running && !turn.Inherited
	}
}

// MaySend reports whether a client of the file servers may get a file now. Receivers download only what
// the publisher announces to them, even from each other, so this restrains those of every release.
// For a file without a name, it reports whether the client's activity counts as progress.
func (e *Tally) MaySend(id Identity, file File) bool {
	r, isIdentified := e.online[id]
	if file.Name == "" {
		return !e.isBatched() || r != nil && r.mayDownload
	}
	if e.cfg.Stay && e.resumed.IsZero() {
		return false // the roll-out may have been stopped
	}
	if !e.isBatched() && !e.hasRepeats {
		return true
	}
	switch {
	case r == nil:
		return !e.isBatched() && (isIdentified || id.ID.IsZero())
	case e.mayLoop(r):
		return false
	}
	_, isAssigned := r.results[file]
	return !e.isBatched() || r.mayDownload && isAssigned
}
