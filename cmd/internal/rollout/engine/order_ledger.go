package engine

import (
	"slices"
	"strconv"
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

// A LedgerEntry is the last publication in a slot.
type LedgerEntry struct {
	Slot
	SHA256 string `json:"sha256"`
	Offer
	Past string `json:"past,omitempty"` // short digests of the earlier contents, separated by spaces
	// Labels contains the labels that the user has given to this and earlier contents.
	Labels Labels `json:"labels,omitempty"`
	// IsLabelTaken is set by Issue if the requested label already names other content.
	IsLabelTaken bool `json:"-"`
}

// An OrderRequest asks for the publication of some content in a slot.
type OrderRequest struct {
	Slot
	SHA256 string
	// IsExplicit asks for a new publication even if the content is unchanged.
	IsExplicit bool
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
}

// Issue returns the publication for each request. New publications have Fresh set, and share the
// next sequence number. The caller must store the ledger before it offers them.
func (l *Ledger) Issue(requests []OrderRequest) []LedgerEntry {
	byFile := map[Slot][]LedgerEntry{}
	for _, e := range l.Entries {
		byFile[e.file()] = append(byFile[e.file()], e)
	}
	l.Counter++
	stamp := Stamp(l.Origin + ":" + strconv.FormatUint(l.Counter, 10))
	issued := make([]LedgerEntry, len(requests))
	isReplaced := map[Slot]bool{}
	for i, r := range requests {
		issued[i] = issue(r, stamp, byFile[r.file()])
		issued[i].assignLabel(r, byFile[r.file()])
		isReplaced[r.Slot] = true
	}
	l.Entries = slices.DeleteFunc(l.Entries, func(e LedgerEntry) bool { return isReplaced[e.Slot] })
	for _, e := range issued {
		e.Fresh = false // a restart is never fresh
		e.Label = ""    // it has the label of its own request
		l.Entries = append(l.Entries, e)
	}
	l.trim()
	return issued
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
	entry := LedgerEntry{Slot: r.Slot, SHA256: r.SHA256, Offer: Offer{Stamp: next}}
	var past []string
	for _, e := range known {
		entry.After = entry.After.Merge(e.After).With(e.Stamp)
		for _, digest := range append(strings.Fields(e.Past), short(e.SHA256)) {
			past = append(slices.DeleteFunc(past, func(other string) bool { return other == digest }), digest)
		}
	}
	entry.Past = joinLast(past, maxPast)
	if !r.IsExplicit && own < 0 {
		entry.Unordered = len(known) == 0
		entry.Presumed = !slices.Contains(past, short(r.SHA256))
	}
	entry.Fresh = !entry.Unordered
	return entry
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
	for _, e := range slices.Backward(l.Entries) {
		if isStanding := e.Source != ""; room[isStanding] > 0 {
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
	learned := map[key]History{}
	for _, p := range publications {
		learned[key{p.file(), p.Stamp}] = p.After
	}
	for i := range l.Entries {
		e := &l.Entries[i]
		e.After = e.After.Merge(learned[key{e.file(), e.Stamp}])
	}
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
