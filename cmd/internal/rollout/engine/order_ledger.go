package engine

import (
	"cmp"
	"slices"
	"strings"
)

// A ledger forgets its oldest entries beyond these limits. A standing offer whose entry is gone
// starts like one that has never run.
const (
	maxStanding = 200_000
	maxOneOff   = 1024
)

// A Slot is what a publisher offers under one name. A standing offer is recognized by it after a
// restart.
type Slot struct {
	Group string `json:"group,omitempty"`
	Name  string `json:"name"`
	Role  string `json:"role,omitempty"`
	// Source is the absolute path of the file of a standing offer, or empty for a one-off publication.
	Source string `json:"source,omitempty"`
}

func (s Slot) file() Slot { return Slot{Group: s.Group, Name: s.Name} }

// tree is the same for all names that can displace each other in an inbox.
func (s Slot) tree() string {
	top, _, _ := strings.Cut(s.Name, "/")
	return strings.ToLower(top)
}

// A LedgerEntry is the last publication in a slot.
type LedgerEntry struct {
	Slot
	SHA256 string `json:"sha256"`
	Offer
	Past string `json:"past,omitempty"` // short digests of the earlier contents, separated by spaces
	// Labels contains the labels that the user has given to this and earlier contents.
	Labels Labels `json:"labels,omitempty"`
	// Continues is another host's publication of this content, if that is all that the receivers had. It is
	// UnknownStamp if one of them had something else.
	Continues Stamp   `json:"continues,omitempty"`
	Account   Account `json:"account,omitzero"` // set by Retire
	Issued    Issued  `json:"issued,omitzero"`  // set in a standing offer once another slot publishes the file
	// IsLabelTaken is set by Issue if the requested label already names other content.
	IsLabelTaken bool `json:"-"`
}

// Target returns the description of the publication for recorders.
func (e *LedgerEntry) Target() Target {
	file := File{Group: e.Group, Name: e.Name, SHA256: e.SHA256}
	t := Target{File: file, Stamp: e.Stamp, Label: e.Label, Past: e.Past, Account: e.Account}
	if e.Stamp == e.Continues {
		t.Repeated = e.After
	}
	return t
}

// An OrderRequest asks for the publication of some content in a slot.
type OrderRequest struct {
	Slot
	SHA256 string
	// IsExplicit asks for a new publication even if the content is unchanged.
	IsExplicit bool
	// IsLive means that the file was replaced while its offer was running, so it does not come from a backup.
	IsLive bool
	// Label is the user's name for the content, or empty. If it already names other content, only an explicit
	// request gets it: a standing offer is restarted with the same label after its file has been replaced.
	Label string
}

// A Ledger is the stored state of the publishers of one user on one host.
type Ledger struct {
	// Origin is the ledger's random ID. It must be replaced if the counter may have gone backwards.
	Origin  string        `json:"origin"`
	Counter uint64        `json:"counter"`
	Entries []LedgerEntry `json:"entries"` // oldest first
	// Adopted is the number up to which all publications count as issued. It is the counter of a ledger that was
	// stored without this field, because releases up to 0.7.0 dropped the entries of hotfixes.
	Adopted uint64 `json:"adopted,omitempty"`
	// First is the origin that the ledger had before it first replaced it, or empty if it never has.
	First string `json:"first,omitempty"`
}

// Sender returns the ID of the ledger's user. Unlike the origin, it never changes.
func (l *Ledger) Sender() string { return cmp.Or(l.First, l.Origin) }

// Issue returns the publication for each request. New publications have Fresh set.
// The caller must store the ledger before it offers them.
func (l *Ledger) Issue(requests []OrderRequest) []LedgerEntry {
	byFile := l.byFile()
	l.Adopted = cmp.Or(l.Adopted, l.Counter, 1) // Number 1 is taken by Account.Successor.
	l.Counter++
	lastNumbers := l.lastNumbers()
	issued := make([]LedgerEntry, len(requests))
	isReplaced := map[Slot]bool{}
	newIDs := map[Slot]string{}
	for i, r := range requests {
		mayBeRestored := !r.IsExplicit && !r.IsLive
		number := l.Counter
		isKnown := slices.ContainsFunc(byFile[r.file()], func(e LedgerEntry) bool { return e.Slot == r.Slot })
		if isKnown && mayBeRestored {
			// Offer.Only misses a forgotten publication that a receiver knows only from its Record.Seen, such as
			// one that another host's hotfix has replaced. That history covers the lowest free number.
			number = min(number, max(lastNumbers[r.tree()], l.Adopted)+1)
		}
		stamp := newStamp(l.Origin, number)
		issued[i] = issue(r, stamp, byFile[r.file()])
		issued[i].assignLabel(r, byFile[r.file()])
		isReplaced[r.Slot] = true
		if issued[i].Stamp == stamp {
			newIDs[r.file()] = publicationID(stamp, r.SHA256)
		}
		if mayBeRestored && issued[i].Fresh {
			issued[i].Only = l.issuedFor(r.Slot, byFile[r.file()])
		}
	}
	l.Entries = slices.DeleteFunc(l.Entries, func(e LedgerEntry) bool { return isReplaced[e.Slot] })
	for i, e := range l.Entries {
		if id := newIDs[e.file()]; id != "" && e.Source != "" {
			l.Entries[i].Issued = l.issuedFor(e.Slot, byFile[e.file()]).with(id)
		}
	}
	for _, e := range issued {
		e.Fresh = false // a restart is never fresh
		e.Label = ""    // it has the label of its own request
		l.Entries = append(l.Entries, e)
	}
	l.trim()
	return issued
}

// lastNumbers returns the highest number of the current origin in each Slot.tree.
func (l *Ledger) lastNumbers() map[string]uint64 {
	last := map[string]uint64{}
	for _, e := range l.Entries {
		if origin, number := e.Stamp.parse(); origin == l.Origin {
			last[e.tree()] = max(last[e.tree()], number)
		}
	}
	return last
}

//go:noinline // saves space
func (l *Ledger) byFile() map[Slot][]LedgerEntry {
	byFile := map[Slot][]LedgerEntry{}
	for _, e := range l.Entries {
		byFile[e.file()] = append(byFile[e.file()], e)
	}
	return byFile
}

// issue returns the publication for a request, given the entries for the same file.
func issue(r OrderRequest, next Stamp, known []LedgerEntry) LedgerEntry {
	own := slices.IndexFunc(known, func(e LedgerEntry) bool { return e.Slot == r.Slot })
	if !r.IsExplicit {
		for i, e := range slices.Backward(known) {
			// A slot without an entry continues any offer of the same content: its file may have moved.
			isOpenToAny := own < 0 && e.Role == r.Role
			mayContinue := i == own || isOpenToAny
			if mayContinue && e.SHA256 == r.SHA256 {
				e.Slot = r.Slot
				return e
			}
		}
	}
	history, past := summarize(known)
	entry := LedgerEntry{Slot: r.Slot, SHA256: r.SHA256, Stamp: next, After: history, Fresh: true, Past: joinLast(past, maxPast)}
	isNewContent := !slices.Contains(past, short(r.SHA256))
	knowsNothingElse := len(known) == 1 && len(past) == 1 && !isNewContent
	switch {
	case r.IsExplicit:
	case own >= 0: // The file may come from a more recent backup than the ledger.
		entry.Presumed = !r.IsLive && isNewContent && known[own].Account.Last != ""
	case knowsNothingElse && history.Covers(known[0].Continues):
		// This host takes over the offer of another, so whatever has replaced that offer must stay.
		entry.Continues = known[0].Continues
		entry.Offer = Offer{Stamp: entry.Continues, After: history, Presumed: true}
	default:
		isUnanswered := knowsNothingElse && known[0].Source == "" && known[0].Continues == ""
		hasLearnedNothing := isUnanswered && history == History(known[0].Stamp)
		entry.Unordered = len(known) == 0 || hasLearnedNothing
		entry.Presumed = isNewContent
		entry.Fresh = !entry.Unordered
	}
	return entry
}

// summarize returns all that a new publication replaces, given the entries for its file. contents has short digests.
func summarize(known []LedgerEntry) (history History, contents []string) {
	for _, e := range known {
		history = history.Merge(e.After).With(e.Stamp)
		for last := range strings.FieldsSeq(string(e.Account.Last)) {
			history = history.With(Stamp(Stamp(last).origin() + ":" + lastNumber))
		}
		history = history.With(e.Account.Successor)
		for _, digest := range append(strings.Fields(e.Past), short(e.SHA256)) {
			contents = append(slices.DeleteFunc(contents, func(other string) bool { return other == digest }), digest)
		}
	}
	return history, contents
}

// assignLabel sets the labels of a publication, given the entries for the same file. Those for other roles
// do not count, because each kind of hardware may have its own image of one version.
func (e *LedgerEntry) assignLabel(r OrderRequest, known []LedgerEntry) {
	e.Labels = ""
	for _, other := range known {
		if other.Role == r.Role {
			e.Labels = e.Labels.merge(other.Labels)
		}
	}
	e.IsLabelTaken = e.Labels.namesOnlyOthers(r.SHA256, r.Label)
	if r.IsExplicit || !e.IsLabelTaken {
		e.Label = r.Label
		e.Labels = e.Labels.with(r.SHA256, r.Label)
	}
}

func (l *Ledger) trim() {
	var kept []LedgerEntry
	room := map[bool]int{true: maxStanding, false: maxOneOff}
	isOffered := map[Slot]bool{} // The hotfixes of a standing offer must not look forgotten.
	for _, e := range l.Entries {
		isOffered[e.file()] = isOffered[e.file()] || e.Source != ""
	}
	for _, e := range slices.Backward(l.Entries) {
		if isStanding := isOffered[e.file()]; room[isStanding] > 0 {
			room[isStanding]--
			kept = append(kept, e)
		}
	}
	slices.Reverse(kept)
	l.Entries = kept
}

// Learn records which versions these publications have replaced on receivers since they were
// issued. They and their successors can then replace the same versions on devices that connect
// later.
func (l *Ledger) Learn(publications []LedgerEntry) {
	type key struct {
		file  Slot
		stamp Stamp
	}
	learned := map[key]*LedgerEntry{}
	for i, p := range publications {
		learned[key{p.file(), p.Stamp}] = &publications[i]
	}
	for i := range l.Entries {
		e := &l.Entries[i]
		if p := learned[key{e.file(), e.Stamp}]; p != nil {
			e.After = e.After.Merge(p.After)
			e.Continues = p.Continues
		}
	}
}

// LearnSource updates Continues with the answer of an expected receiver, and reports whether it has changed.
func (e *LedgerEntry) LearnSource(u *Update) (hasChanged bool) {
	seen := History(u.Seen)
	if seen == "" || !seen.IsValid() || e.Source != "" {
		return false
	}
	old := e.Continues
	if !seen.Covers(u.Since) || u.Since.origin() == e.Stamp.origin() {
		e.Continues = UnknownStamp
	} else if old == "" || History(old).Covers(u.Since) {
		e.Continues = u.Since
	}
	return e.Continues != old
}

// Learn adds the history of a receiver that has accepted the offer, and reports whether the offer
// changed. Only a fresh offer learns, so it never claims to replace a later publication.
func (o *Offer) Learn(seen History) (hasChanged bool) {
	known := o.After.With(o.Stamp)
	// A receiver that accepted the offer has seen no later one of the same origin. Passing on such a
	// claim would make the other receivers reject this publisher's next publications.
	if !o.Fresh || !seen.IsValid() || seen.hasLater(o.Stamp) || known.Merge(seen) == known {
		return false
	}
	o.After = o.After.Merge(seen)
	return true
}
