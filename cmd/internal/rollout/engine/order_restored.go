package engine

import (
	"cmp"
	"slices"
	"strings"
)

// A ledger that was restored from a backup has forgotten publications that devices still have, and uses their
// numbers again. Whether its offer is newer than those is unknown, so only the user may replace them. Once a
// device shows one, the ledger changes its origin, and its next publication replaces all of the old origin.

// lastNumber is the highest number of a Stamp.
const lastNumber = "18446744073709551615"

// maxRetired is the number of origins in an Account.
const maxRetired = 8

// An Account describes what a ledger has published under one name. Nothing in it comes from devices,
// so that none can make a hotfix look forgotten on another.
type Account struct {
	// Last has the latest publication of each retired origin, oldest first. A number is zero if there was none.
	Last History `json:"last"`
	// Contents has the short digests of all publications, separated by spaces. It is empty if there are too many.
	Contents string `json:"contents,omitempty"`
	// Successor is the lowest stamp of the next origin.
	Successor Stamp `json:"successor,omitempty"`
	// IsReused means that the number of the standing offer was already taken when it was issued.
	IsReused bool `json:"reused,omitempty"`
}

// IsForgottenIn reports whether a device seems to be ahead of t only because of a publication that t.Account lacks.
func (t *Target) IsForgottenIn(items []Item) bool {
	return t.Account.Last != "" && slices.ContainsFunc(items, t.isForgotten)
}

func (t *Target) isForgotten(item Item) bool {
	a := &t.Account
	if item.File == t.File && item.Reason == ErrForgotten.Error() {
		return true
	}
	content := cmp.Or(item.Next, short(item.SHA256))
	if nameOf(item.File) != nameOf(t.File) || content == short(t.SHA256) {
		return false
	}
	if !item.Seen.Covers(t.Stamp) || item.Seen.Covers(a.Successor) {
		return false
	}
	isUnlisted := a.Contents != "" && !hasWord(a.Contents, content)
	for _, word := range slices.Backward(strings.Fields(string(a.Last))) { // Each origin replaces the earlier ones.
		if last := Stamp(word); item.Seen.Covers(Stamp(last.origin() + ":1")) {
			hasSameNumber := item.Stamp == t.Stamp || (item.Stamp.origin() == last.origin() && isUnlisted)
			return hasSameNumber || item.Seen.hasLater(last)
		}
	}
	return item.Stamp == t.Stamp
}

// accountOf returns the account of an entry including the current origin, given all entries for its file.
func (l *Ledger) accountOf(e *LedgerEntry, known []LedgerEntry) Account {
	history, contents := summarize(known)
	last := strings.Fields(string(e.Account.Last))
	hasEarlierOrigin := e.Stamp != e.Continues && e.Stamp.origin() != l.Origin
	if len(last) == 0 && hasEarlierOrigin {
		last = append(last, string(history.of(e.Stamp.origin())))
	}
	last = append(last, string(history.of(l.Origin)))
	a := Account{Last: History(joinLast(last, maxRetired)), IsReused: e.Account.IsReused}
	if len(contents) < maxPast {
		a.Contents = strings.Join(contents, " ")
	}
	return a
}

// Retire changes the origin, and gives each standing offer the final account of the old one.
func (l *Ledger) Retire(nextOrigin string) {
	byFile := l.byFile()
	for i := range l.Entries {
		if e := &l.Entries[i]; e.Source != "" {
			e.Account = l.accountOf(e, byFile[e.file()])
			e.Account.Successor = Stamp(nextOrigin + ":1")
		}
	}
	l.First = l.Sender()
	l.Origin = nextOrigin
}

// Find returns the index of the entry for a publication, or -1.
func (l *Ledger) Find(offered *LedgerEntry) int {
	return slices.IndexFunc(l.Entries, func(e LedgerEntry) bool { return e.Slot == offered.Slot && e.Stamp == offered.Stamp })
}

// Review checks whether a device has rejected a standing offer because of a forgotten publication. It
// returns the offer's entry, which may have another Account, or a new stamp if the user has since published the
// same content to the same role. The caller must store the ledger if the entry differs in either.
func (l *Ledger) Review(offered *LedgerEntry, inventory []Item, nextOrigin string) (next LedgerEntry, isForgotten bool) {
	own := l.Find(offered)
	if own < 0 {
		return next, false
	}
	e := &l.Entries[own]
	known := l.byFile()[e.file()]
	target := e.Target()
	isReused := e.Account.IsReused || offered.Fresh
	target.Account.IsReused = isReused
	if !target.IsForgottenIn(inventory) { // Even a ledger with an account may have been restored since.
		target.Account = l.accountOf(e, known)
		target.Account.IsReused = isReused
		if !target.IsForgottenIn(inventory) {
			return *e, false
		}
		l.Retire(nextOrigin)
	}
	e.Account.IsReused = isReused
	for _, other := range known {
		isSameRollout := e.Role != "" && other.Role == e.Role && other.SHA256 == e.SHA256
		if isSameRollout && other.After.With(other.Stamp).Covers(e.Account.Successor) {
			e.Offer = other.Offer
			e.Account = Account{}
			e.Issued = Issued{}
		}
	}
	return *e, true
}
