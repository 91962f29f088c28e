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

// Withheld returns a copy of the offer that replaces no numbered publication, in any release.
func (o Offer) Withheld() *Offer {
	o.Fresh = false
	o.Unordered = true
	return &o
}

// MayDowngrade reports whether a device would accept an offer although its version may be a forgotten one. Unknown
// content alone is no evidence, because it may be a hotfix from another host. hasRole describes the device.
func (l *Ledger) MayDowngrade(offered *LedgerEntry, inventory []Item, hasRole func(string) bool) bool {
	own := l.Find(offered)
	isRestored := offered.followsRestore() || (own >= 0 && l.Entries[own].Account.Last != "")
	i := slices.IndexFunc(inventory, func(item Item) bool {
		return item.Group == offered.Group && (!item.NotStored || item.Stamp != "")
	})
	if i < 0 {
		return isRestored // Its copy may have been deleted.
	}
	item := &inventory[i]
	content := cmp.Or(item.Next, short(item.SHA256))
	if appliesOnly := item.Stamp != ""; appliesOnly || content == short(offered.SHA256) {
		return false
	}
	later := strings.Fields(offered.Only.Later)
	if item.Seen == "" {
		isLater := slices.ContainsFunc(later, func(id string) bool { return id == publicationID(stampOf(id), content) })
		return isRestored && (isLater || !hasWord(offered.Past, content))
	}
	isForOthers := slices.ContainsFunc(l.Entries, func(e LedgerEntry) bool {
		return e.file() == offered.file() && item.Seen == History(e.Stamp) && !hasRole(e.Role)
	})
	return slices.ContainsFunc(strings.Fields(string(item.Seen)), func(word string) bool {
		seen := Stamp(word)
		isListed := slices.ContainsFunc(later, func(id string) bool { return stampOf(id) == seen })
		isDoubtful := isRestored || isForOthers || !isListed
		return isDoubtful && offered.Only.lacks(publicationID(seen, content))
	})
}
