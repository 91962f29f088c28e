package engine

import (
	"cmp"
	"slices"
	"strings"
)

// Releases up to 0.7.0 ignore Offer.Only, so the publisher applies it for them, as far as their inventories allow.

// NeedsVetting reports whether an offer has Only, and its number may be above that of a forgotten publication.
func (o *Offer) NeedsVetting() bool {
	origin, number := o.Stamp.parse()
	isNextNumber := o.Only.UpTo.Covers(newStamp(origin, number-1))
	return o.Only.UpTo != "" && (!isNextNumber || o.followsRestore())
}

// followsRestore reports whether the ledger has retired an origin since the slot's previous publication.
func (o *Offer) followsRestore() bool {
	return slices.ContainsFunc(strings.Fields(string(o.After)), func(word string) bool {
		return strings.HasSuffix(word, ":"+lastNumber) && o.Only.lacks(publicationID(Stamp(word), ""))
	})
}

// Withheld returns a copy of the offer that replaces no forgotten publication, in any release.
func (o Offer) Withheld() *Offer {
	o.Fresh = false
	if o.followsRestore() {
		o.After = o.Only.UpTo
	} else {
		o.Unordered = true // Its own stamp covers the forgotten ones.
	}
	return &o
}

// Probe returns an offer for a receiver's own content that changes nothing, in any release. The answer has
// Update.Seen only if s is the receiver's publication.
func Probe(s Stamp) *Offer { return &Offer{Stamp: s, Fresh: true, Presumed: true} }

// Evidence provides what MayDowngrade needs only if a device's version is in doubt.
type Evidence struct {
	Ledger   func() Ledger
	HasRole  func(role string) bool
	HasStamp func(File, Stamp) bool // sends a Probe
}

// MayDowngrade reports whether the version in an inventory may be a forgotten one. Unknown content alone is no
// evidence, because it may be a hotfix from another host.
func (e *LedgerEntry) MayDowngrade(inventory []Item, evidence Evidence) bool {
	i := slices.IndexFunc(inventory, func(item Item) bool {
		return item.Group == e.Group && (!item.NotStored || item.Stamp != "")
	})
	if i < 0 {
		return e.followsRestore() // Its copy may have been deleted.
	}
	item := &inventory[i]
	content := cmp.Or(item.Next, short(item.SHA256))
	if appliesOnly := item.Stamp != ""; appliesOnly || content == short(e.SHA256) {
		return false
	}
	if !item.Seen.IsValid() {
		return true
	}
	isInDoubt := item.Seen == "" && !hasWord(e.Past, content)
	for word := range strings.FieldsSeq(string(item.Seen)) {
		seen := Stamp(word)
		if !e.Only.lacks(publicationID(seen, content)) {
			continue
		}
		if !slices.ContainsFunc(strings.Fields(e.Only.Later), func(id string) bool { return stampOf(id) == seen }) {
			return true
		}
		isInDoubt = true
	}
	showsRestore := func(other LedgerEntry) bool {
		wasRetired := other.Slot == e.Slot && other.Account.Last != ""
		isForOthers := other.file() == e.file() && !evidence.HasRole(other.Role)
		mayBeReused := isForOthers && e.Only.lacks(publicationID(other.Stamp, content))
		return wasRetired || (mayBeReused && evidence.HasStamp(item.File, other.Stamp))
	}
	return isInDoubt && (e.followsRestore() || slices.ContainsFunc(evidence.Ledger().Entries, showsRestore))
}
