package engine

import (
	"cmp"
	"slices"
	"strings"
)

// Inventories of releases up to 0.6.0 have no Item.Seen, and those of 0.7.0 have none once the copy is deleted.
// A publisher finds it out by making offers that the device cannot accept.

// noCopy stands for a deleted copy in Account.Suspects.
const noCopy = "-"

// An AskFunc sends a query with OrderOnly to a device. After a failure, it returns only zero values.
type AskFunc func(File, *Offer) Update

// NeedsInquiry reports whether an inventory does not show why the device has rejected an offer.
func NeedsInquiry(inventory []Item) bool {
	return !slices.ContainsFunc(inventory, func(item Item) bool { return item.Seen != "" || item.Reason == ErrForgotten.Error() })
}

// Inquire returns the inventory that Review needs for a device that has rejected an offer. The device lists
// only its last rejection, so the last query repeats the real one.
func (l *Ledger) Inquire(offered *LedgerEntry, inventory []Item, ask AskFunc) []Item {
	index := l.Find(offered)
	if index < 0 {
		return inventory
	}
	e := &l.Entries[index]
	known := l.byFile()[e.file()]
	q := inquiry{ask: ask, target: e.Target(), own: storedCopy(inventory, e.Group, e.Name)}
	for _, hotfix := range known {
		if hotfix.SHA256 == q.own.SHA256 && q.hasStamp(hotfix.Stamp) {
			return nil
		}
	}
	if !q.hasSeen(e.Stamp) { // A device without any publication would accept the following offers.
		return inventory
	}
	defer q.hasSeen(e.Stamp)
	seen := History(e.Stamp)
	for last := range strings.FieldsSeq(string(l.accountOf(e, known).Last)) {
		seen = seen.With(q.latest(seen.of(Stamp(last).origin()), Stamp(last)))
	}
	return []Item{{File: q.own, Seen: seen, Stamp: q.accepted(seen), isInquired: true}}
}

// storedCopy returns the stored version of a file. It has no digest if there is none.
func storedCopy(inventory []Item, group, name string) File {
	for i := range inventory {
		if item := &inventory[i]; item.Group == group && item.Name == name && !item.NotStored {
			return item.File
		}
	}
	return File{Group: group, Name: name}
}

type inquiry struct {
	ask    AskFunc
	target Target
	own    File // the device's version
}

func (q *inquiry) hasSeen(s Stamp) bool {
	return q.ask(q.target.File, &Offer{Stamp: s, Unordered: true}).Reason == ErrSuperseded.Error()
}

func (q *inquiry) hasStamp(s Stamp) bool { return q.ask(q.own, Probe(s)).Seen != "" }

func (q *inquiry) hasReplacedTarget() bool {
	return q.ask(q.target.File, nil).Reason == ErrReplaced.Error()
}

// latest returns the highest stamp that the device has seen, between from and the one after last.
func (q *inquiry) latest(from, last Stamp) Stamp {
	_, low := from.parse()
	origin, high := last.parse()
	for high++; low < high; {
		if middle := high - (high-low)/2; q.hasSeen(newStamp(origin, middle)) {
			low = middle
		} else {
			high = middle - 1
		}
	}
	return newStamp(origin, low)
}

// accepted returns the publication of the device's version. It is UnknownStamp if that is not in seen, and empty
// if the device may have either a hotfix, or a forgotten publication with the number of the target.
func (q *inquiry) accepted(seen History) Stamp {
	if q.own.SHA256 == "" {
		if seen.hasLater(q.target.Stamp) || q.hasReplacedTarget() {
			return UnknownStamp
		}
		return ""
	}
	for word := range strings.FieldsSeq(string(seen)) {
		switch s := Stamp(word); {
		case !q.hasStamp(s):
		case s == q.target.Stamp && q.hasReplacedTarget():
			return "" // A publisher without numbers leaves the stamp unchanged.
		default:
			return s
		}
	}
	return UnknownStamp
}

// addSuspect lists the version in a result of Inquire, unless it is known to be a hotfix.
func (a *Account) addSuspect(inventory []Item, isForgotten bool) {
	if len(inventory) == 0 || !inventory[0].isInquired {
		return
	}
	item := &inventory[0]
	if (isForgotten || item.Stamp == "") && !a.suspects(item.File) {
		a.Suspects = strings.TrimSpace(a.Suspects + " " + cmp.Or(short(item.SHA256), noCopy))
	}
}

// suspects reports whether Suspects has a version. A full list has all, so that no device can crowd one out.
func (a *Account) suspects(f File) bool {
	words := strings.Fields(a.Suspects)
	return len(words) >= maxPast || slices.Contains(words, cmp.Or(short(f.SHA256), noCopy))
}

// isSuspectIn reports whether a device without Item.Seen has rejected t for a version in Account.Suspects.
func (t *Target) isSuspectIn(items []Item) bool {
	isRejected := slices.ContainsFunc(items, func(item Item) bool { return t.isSupersededIn(&item) })
	return isRejected && !reportsOrder(items) && t.Account.suspects(storedCopy(items, t.Group, t.Name))
}
