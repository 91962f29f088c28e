package engine

import (
	"cmp"
	"slices"
	"strings"
)

// Inventories of releases up to 0.7.0 have no Item.Stamp, and those up to 0.6.0 have no Item.Seen either.
// A publisher finds them out by making offers that the device cannot accept.

// noCopy stands for a deleted copy in Account.Suspects.
const noCopy = "-"

// An AskFunc sends a query with OrderOnly to a device. After a failure, it returns only zero values.
type AskFunc func(File, *Offer) Update

// NeedsInquiry reports whether an inventory does not show why the device has rejected an offer.
func NeedsInquiry(inventory []Item) bool {
	return !slices.ContainsFunc(inventory, func(item Item) bool {
		isChanging := item.Next != "" // A Probe needs the whole digest.
		return item.Stamp != "" || isChanging || item.Reason == ErrForgotten.Error()
	})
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
	stored := storedCopy(inventory, e.Group, e.Name)
	q := inquiry{ask: ask, target: e.Target(), issued: e.Issued, own: stored.File}
	q.ids = strings.Fields(e.Issued.Later)
	for _, other := range known {
		if id := publicationID(other.Stamp, other.SHA256); !slices.Contains(q.ids, id) {
			q.ids = append(q.ids, id)
		}
	}
	if !q.hasSeen(e.Stamp) { // A device without any publication would accept the following offers.
		return inventory
	}
	defer q.hasSeen(e.Stamp)
	if slices.ContainsFunc(q.ids, q.hasPublication) {
		return nil
	}
	seen := History(e.Stamp)
	for last := range strings.FieldsSeq(string(l.accountOf(e, known).Last)) {
		if origin := Stamp(last).origin(); stored.Seen != "" {
			seen = seen.With(stored.Seen.of(origin))
		} else {
			seen = seen.With(q.latest(seen.of(origin), Stamp(last)))
		}
	}
	return []Item{{File: q.own, Seen: seen, Stamp: q.accepted(seen), isInquired: true}}
}

// storedCopy returns the stored version of a file. It has no digest if there is none.
func storedCopy(inventory []Item, group, name string) *Item {
	for i := range inventory {
		if item := &inventory[i]; item.Group == group && item.Name == name && !item.NotStored {
			return item
		}
	}
	return &Item{File: File{Group: group, Name: name}}
}

type inquiry struct {
	ask    AskFunc
	target Target
	issued Issued
	ids    []string // the publicationID of each publication that the ledger remembers
	own    File     // the device's version
}

func (q *inquiry) hasSeen(s Stamp) bool {
	return q.ask(q.target.File, &Offer{Stamp: s, Unordered: true}).Reason == ErrSuperseded.Error()
}

func (q *inquiry) hasStamp(s Stamp) bool { return q.ask(q.own, Probe(s)).Seen != "" }

func (q *inquiry) hasPublication(id string) bool {
	s := stampOf(id)
	return id == publicationID(s, q.own.SHA256) && q.hasSeen(s) && q.hasStamp(s)
}

// contentOf returns the short digest that the ledger has published as s, or "".
func (q *inquiry) contentOf(s Stamp) string {
	for _, id := range q.ids {
		if content, isMatch := strings.CutSuffix(id, "/"+string(s)); isMatch {
			return content
		}
	}
	return ""
}

// hasReplaced reports whether the device once had the content that the ledger has published as s.
func (q *inquiry) hasReplaced(s Stamp) bool {
	content := q.contentOf(s)
	f := q.target.File
	f.SHA256 = content + f.SHA256[len(short(f.SHA256)):] // The device compares only short digests.
	return content != "" && q.ask(f, nil).Reason == ErrReplaced.Error()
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
// if the device may have either a hotfix, or a forgotten publication whose number was used again.
func (q *inquiry) accepted(seen History) Stamp {
	if q.own.SHA256 == "" {
		switch s := seen.of(q.target.Stamp.origin()); {
		case q.issued.lacks(publicationID(s, q.contentOf(s))):
			return s
		case s == q.target.Stamp && !q.hasReplaced(s):
			return ""
		}
		return UnknownStamp
	}
	for word := range strings.FieldsSeq(string(seen)) {
		switch s := Stamp(word); {
		case !q.hasStamp(s):
		case q.hasReplaced(s):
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

// isSuspectIn reports whether a device without Item.Stamp has rejected t for a version in Account.Suspects.
func (t *Target) isSuspectIn(items []Item) bool {
	isRejected := slices.ContainsFunc(items, func(item Item) bool { return t.isSupersededIn(&item) })
	return isRejected && NeedsInquiry(items) && t.Account.suspects(storedCopy(items, t.Group, t.Name).File)
}
