package engine

import (
	"cmp"
	"errors"
)

// Without keys, only the origin of a publication tells one sender from another. That prevents a slip, such as two
// people sending a report.pdf, and does not authenticate.

// UnknownSender is the Claim.Sender of a publisher that cannot store its ledger, and so has a new origin in each run.
const UnknownSender = "unknown"

// A Claim says who publishes. A ledger does not store it, and neither did the receivers of 0.9.0.
type Claim struct {
	Sender    string `json:"sender,omitempty"` // see Ledger.Sender
	TakesOver bool   `json:"force,omitempty"`  // the user wants to replace the files of other senders
}

// IsValid reports whether a claim from a peer is within the size limit.
func (c Claim) IsValid() bool { return len(c.Sender) <= maxStamp }

// Sender returns the ID of the ledger's user. Unlike the origin, it never changes.
func (l *Ledger) Sender() string { return cmp.Or(l.First, l.Origin) }

// sender returns who has made an offer, or "" if that is unknown. o may be nil.
func (o *Offer) sender() string {
	if o == nil || o.Sender == UnknownSender {
		return ""
	}
	return cmp.Or(o.Sender, o.Stamp.origin())
}

// mayChange reports whether the sender of an offer may replace or delete a file of owner. Either may be unknown.
func (o *Offer) mayChange(owner string) bool {
	if owner == "" || o.sender() == "" {
		return true
	}
	hasRetiredIt := o.After.Covers(Stamp(owner + ":" + lastNumber))
	return o.TakesOver || o.sender() == owner || o.Stamp.origin() == owner || hasRetiredIt
}

// owner returns the sender of the file in the inbox, or "" if that is unknown.
func (r Record) owner() string {
	switch {
	case r.Owner == UnknownSender:
		return ""
	case r.Owner != "" || r.Unnumbered:
		return r.Owner
	}
	return cmp.Or(r.Since, r.Stamp).origin()
}

func (r Record) withOwner(owner string) Record {
	r.Owner = ""
	if r.owner() != owner {
		r.Owner = cmp.Or(owner, UnknownSender)
	}
	return r
}

// ErrOtherSender is the reason why a file stays although the inbox would let any sender take it over.
var ErrOtherSender = errors.New("another sender has delivered the file of that name")

// KeepOwners makes the queue track the sender of each file. Call it before Admit.
func (e *Queue) KeepOwners() { e.keepsOwners = true }

// CheckSender returns ErrOtherSender if f would replace the file of another sender, provided that the inbox still has
// that. It leaves an outdated offer to Admit. An identical file keeps its owner, unless the offer takes it over.
func (e *Queue) CheckSender(f File, from Sender, offer *Offer) error {
	r := e.recordOf(f)
	isIdentical := func() bool { return e.inbox.Present(f).File.SHA256 == f.SHA256 }
	if offer != nil && offer.TakesOver && isIdentical() {
		e.SetOwner(f, offer)
	}
	if offer.mayChange(r.owner()) || isIdentical() {
		return nil
	}
	if _, _, outdated := e.accept(f, from, offer); outdated == nil {
		return ErrOtherSender
	}
	return nil
}

// HasOwner reports whether the sender of the file at the path of f is known.
func (e *Queue) HasOwner(f File) bool { return e.recordOf(f).owner() != "" }

// MayDelete reports whether the sender of an offer may delete the file at the path of f.
func (e *Queue) MayDelete(f File, offer *Offer) bool { return offer.mayChange(e.recordOf(f).owner()) }

// SetOwner records that the file at the path of f comes from the sender of an offer, which is nil for an unknown one.
func (e *Queue) SetOwner(f File, offer *Offer) {
	if r := e.recordOf(f); !r.IsTombstone() {
		e.setRecord(r.withOwner(offer.sender()))
	}
}
