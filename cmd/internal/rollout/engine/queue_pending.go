package engine

import (
	"errors"
	"slices"

	"github.com/zyremesh/go-zyre/zre"
)

// An accepted publication keeps older ones out even before its file has arrived. But that file may never arrive, as
// on a full disk. Once its publisher has left, an offer is therefore compared with the last publication that did
// arrive, as it would be if the receiver had been offline.

// ErrPending is the only reason to reject an offer that can pass without another publication.
var ErrPending = errors.New(keepsCopy + "because a newer publication is on its way")

// noRecord is the predecessor of a first publication. It is shared, because there may be very many of those.
var noRecord Record

// accept is like Record.Accept, and also returns the record on which the result is based.
func (e *Queue) accept(f File, from Sender, offer *Offer) (base, next Record, err error) {
	newest := e.recordOf(f)
	next, err = newest.Accept(f.SHA256, offer, from.source())
	a := e.arrivals[newest.Path]
	if err == nil || offer == nil || a == nil || a.before == nil {
		return newest, next, err
	}
	base = *a.before
	base.Path = newest.Path
	base.Labels = newest.Labels
	isHere := e.inbox.Present(f).File.SHA256 == newest.SHA256 || e.isWriting(a.file)
	instead, conflict := base.Accept(f.SHA256, offer, from.source())
	switch {
	case isHere || conflict != nil || f.SHA256 == base.SHA256:
		return newest, next, err
	case !a.isOrphan:
		return newest, next, ErrPending
	}
	return base, instead, nil
}

// lastArrived returns the record of the last publication that has arrived, or nil if that is unknown.
func (e *Queue) lastArrived(newest Record) *Record {
	if a := e.arrivals[newest.Path]; a != nil {
		return a.before
	}
	if newest.IsTombstone() {
		return &noRecord
	}
	before := newest
	before.Labels = ""
	return &before
}

// noteOrphans marks the publications that hold up a query, and whose senders have left.
func (e *Queue) noteOrphans(q *Query, connected []zre.ID) {
	for path, i := range q.index { // in any order
		if a := e.arrivals[path]; a != nil && errors.Is(q.conflicts[i], ErrPending) {
			a.isOrphan = !slices.Contains(connected, a.sender)
		}
	}
}
