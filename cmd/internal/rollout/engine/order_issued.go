package engine

import (
	"cmp"
	"strings"
)

// maxIssued is the number of publications in Issued.Later. Older ones move to Issued.UpTo.
const maxIssued = 64

// Issued lists the publications of one file by one ledger. A restored ledger uses numbers again, so those that
// may have come after its backup are identified by their content too.
type Issued struct {
	UpTo  History `json:"up_to"`           // has every origin of the ledger; the numbers that it covers count as issued
	Later string  `json:"later,omitempty"` // results of publicationID, separated by spaces, oldest first
}

func publicationID(s Stamp, digest string) string { return short(digest) + "/" + string(s) }

func stampOf(id string) Stamp { return Stamp(id[strings.IndexByte(id, '/')+1:]) }

func (i Issued) isValid() bool {
	return i.UpTo.IsValid() && len(i.Later) <= maxIssued*(shortDigest+maxStamp+2)
}

// lacks reports whether a publication has an origin of the ledger, but was not issued by it.
func (i Issued) lacks(id string) bool {
	isOwn := i.UpTo.Covers(newStamp(stampOf(id).origin(), 1))
	return isOwn && !i.UpTo.Covers(stampOf(id)) && !hasWord(i.Later, id)
}

// with returns i with another publication.
func (i Issued) with(id string) Issued {
	later := append(strings.Fields(i.Later), id)
	if len(later) > maxIssued {
		i.UpTo = i.UpTo.With(stampOf(later[0]))
	}
	return Issued{i.UpTo, joinLast(later, maxIssued)}
}

// issuedFor returns what a changed file in a slot may replace, given the entries for its name.
func (l *Ledger) issuedFor(slot Slot, known []LedgerEntry) (issued Issued) {
	var history History
	var previous LedgerEntry // that of the slot, or else the last standing offer to its role
	for _, e := range known {
		if previous.Slot != slot && e.Source != "" && e.Role == slot.Role {
			previous = e
		}
		history = history.Merge(e.After).With(e.Stamp)
	}
	for _, e := range known {
		if e.Stamp != e.Continues {
			issued.UpTo = issued.UpTo.With(history.of(e.Stamp.origin())).With(e.Stamp) // A device can crowd it out of history.
		}
	}
	issued = cmp.Or(previous.Issued, issued)
	issued.UpTo = issued.UpTo.With(newStamp(l.Origin, l.Adopted))
	return issued
}
