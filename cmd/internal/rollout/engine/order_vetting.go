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

// MayDowngrade reports whether the version in an inventory may be a forgotten one. Unknown content alone is no
// evidence, because it may be a hotfix from another host. hasRole describes the device. The ledger is read only if
// the version is in doubt.
func (e *LedgerEntry) MayDowngrade(inventory []Item, hasRole func(string) bool, readLedger func() Ledger) bool {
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
		hasNumberOfOthers := other.file() == e.file() && item.Seen == History(other.Stamp) && !hasRole(other.Role)
		return wasRetired || hasNumberOfOthers
	}
	return isInDoubt && (e.followsRestore() || slices.ContainsFunc(readLedger().Entries, showsRestore))
}
