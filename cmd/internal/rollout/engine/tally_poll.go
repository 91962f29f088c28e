package engine

import (
	"slices"
	"time"
)

// A Poll is a series of queries to one receiver, which the driver repeats until Unsettled returns
// nothing. Once a poll is stopped, the engine ignores its inputs, because they may be about an old
// set of files and another poll may have taken over. The exported fields never change.
type Poll struct {
	Peer Identity
	// ByOffers means that the receiver answers no queries, so the driver offers it each file.
	ByOffers bool
	// OrderOnly means that the receiver is asked only whether it has conflicting publications.
	OrderOnly bool
	// Reinstall means that the receiver is asked to run its command again.
	Reinstall bool
	// IsExpected means that the receiver belongs to an expected device, so that declining a file is a failure.
	IsExpected bool

	receiver *receiver
	// awaitsAnswer means that a query has had no reply yet. The receiver may be hashing large files.
	awaitsAnswer bool
}

func (p *Poll) isStopped() bool { return p.receiver.poll != p }

func (e *Tally) startPoll(r *receiver) {
	r.poll = &Poll{Peer: r.peer.Identity, ByOffers: r.peer.Kind == Legacy, OrderOnly: r.isBystander, Reinstall: r.mustReinstall, receiver: r}
	r.poll.IsExpected = e.devices.of(&r.peer) != nil
	e.effects.Start = append(e.effects.Start, r.poll)
}

func (e *Tally) stopPoll(r *receiver) {
	if r.poll != nil {
		e.effects.Stop = append(e.effects.Stop, r.poll)
		r.poll = nil
	}
}

// Unsettled returns the files to ask about: those without a final result.
func (e *Tally) Unsettled(p *Poll) []File {
	if p.isStopped() {
		return nil
	}
	r := p.receiver
	return slices.DeleteFunc(slices.Clone(r.files), func(f File) bool { return r.results[f].State.IsFinal() })
}

// QuerySent records that the driver is sending a query.
func (e *Tally) QuerySent(p *Poll) { p.awaitsAnswer = true }

// Answered records the result of one file.
func (e *Tally) Answered(now time.Time, p *Poll, file File, result Result) {
	if p.isStopped() {
		return
	}
	p.awaitsAnswer = false
	p.receiver.lastAnswer = now
	p.receiver.hasAnswered = true
	e.checkInstall(p.receiver, file, result)
	e.set(now, p.receiver, file, result)
}

// QueryEnded records that the query about these files has ended, successfully or not.
func (e *Tally) QueryEnded(now time.Time, p *Poll, files []File) {
	if p.isStopped() {
		return
	}
	p.awaitsAnswer = false
	for _, file := range files {
		// Waiting has no timeout, so it must not outlive the query that would report its end.
		if result := p.receiver.results[file]; result.State == Waiting || result.Blocked {
			e.set(now, p.receiver, file, Result{State: Absent, Reason: "its command had not finished"})
		}
	}
}
