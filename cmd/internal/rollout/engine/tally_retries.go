package engine

import (
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/backoff"
)

// A device whose turn ends without a result, although it is still responsive, gets further turns from a standing
// offer: with exponential backoff, and as soon as it reconnects. Without batches, no such rule is needed, because
// the queries continue, and FILEMQ requests the file again.

// retryBackoff is the delay before such a turn. It is longer than that after which FILEMQ requests a file again, so
// that the request is already there.
var retryBackoff = backoff.Policy{First: 5 * time.Second, Max: 15 * time.Minute}

// postponedTurn returns the turn of a responsive receiver that has timed out, and schedules its retry.
func (e *Tally) postponedTurn(now time.Time, r *receiver, old Turn) Turn {
	r.retryDelay = retryBackoff.Next(r.retryDelay)
	r.retryAt = now.Add(r.retryDelay)
	turn := Turn{Obstacle: r.failure, Command: r.peer.Kind == Runs}
	if old.Failure != "" || !e.isBlameless(r) { // Only a success ends a failure.
		turn.Failure = r.failure
	}
	return turn
}

// isBlameless reports whether a receiver has refused the files that it lacks, and never had them. One that refuses
// a file that it has had may have been damaged by it, as by a firmware that cannot write to its disk.
func (e *Tally) isBlameless(r *receiver) bool {
	installs := e.progress.Installs[r.lasting]
	if r.isCounted {
		installs.Count-- // that transfer may still fail
	}
	hasHadFile := installs.Count > 0 && r.results[installs.File].State == Refused
	return r.counts[Refused] > 0 && !hasHadFile
}

// retryIfDue lets a receiver await a turn again once its backoff has ended.
func (e *Tally) retryIfDue(now time.Time, r *receiver) {
	if e.cfg.Stay && !r.retryAt.IsZero() && !now.Before(r.retryAt) {
		isCounted := r.isCounted // the result of its last transfer is still to come
		e.startOver(r)
		r.isCounted = isCounted
	}
}

// retryNow ends the backoff of a receiver, if it has one.
func (r *receiver) retryNow(now time.Time) {
	if !r.retryAt.IsZero() {
		r.retryAt = now
	}
}

// upgraded returns a stored turn in its current form. Up to release 0.9.0, a full disk was stored as a failure,
// and only its text shows that.
func (t Turn) upgraded() Turn {
	if t.Obstacle == "" && !t.Running && strings.Contains(t.Failure, "no room in the store") {
		return Turn{Obstacle: t.Failure, Command: t.Command}
	}
	return t
}
