package engine

import (
	"slices"
	"strconv"
	"strings"
)

const (
	// maxOrigins is the number of publishers that a History remembers. Forgetting one can only make
	// its standing offer a conflict.
	maxOrigins = 32
	// maxStamp is the length limit of a Stamp, in bytes.
	maxStamp = 48
	// maxRole is the length limit of a role, in bytes, with room for folding.
	maxRole = 256
	// maxPast is the number of replaced versions of a file that are remembered.
	maxPast = 16
	// shortDigest is the number of hex digits by which a replaced version is recognized.
	shortDigest = 16
)

// A Stamp identifies a publication as "ORIGIN:NUMBER". ORIGIN is the random ID of a Ledger, and
// NUMBER the value of its counter.
type Stamp string

// UnknownStamp is the stamp of a file whose publication was never recorded, or was lost. No History
// covers it.
const UnknownStamp Stamp = "unknown"

func newStamp(origin string, number uint64) Stamp {
	return Stamp(origin + ":" + strconv.FormatUint(number, 10))
}

// parse returns the parts of a stamp. The number is zero if the stamp is malformed.
func (s Stamp) parse() (origin string, number uint64) {
	origin, digits, _ := strings.Cut(string(s), ":")
	number, err := strconv.ParseUint(digits, 10, 64)
	isWord := !strings.ContainsFunc(origin, func(r rune) bool { return r <= ' ' || r > '~' })
	if err != nil || !isWord || len(s) > maxStamp {
		return "", 0
	}
	return origin, number
}

func (s Stamp) origin() string {
	origin, _ := s.parse()
	return origin
}

// A History is a version vector: the latest stamp of each origin, separated by spaces, with the
// most recently added last. It is a string so that records are comparable.
type History string

// Covers reports whether h contains s, or a later stamp of the same origin.
func (h History) Covers(s Stamp) bool {
	origin, number := s.parse()
	_, latest := h.of(origin).parse()
	return number > 0 && latest >= number
}

// hasLater reports whether h contains a stamp of the same origin as s, with a higher number.
func (h History) hasLater(s Stamp) bool {
	origin, number := s.parse()
	for word := range strings.FieldsSeq(string(h)) {
		if o, n := Stamp(word).parse(); o == origin && n > number {
			return true
		}
	}
	return false
}

// of returns the stamp of an origin, whose number is zero if h has none.
func (h History) of(origin string) Stamp {
	for word := range strings.FieldsSeq(string(h)) {
		if Stamp(word).origin() == origin {
			return Stamp(word)
		}
	}
	return Stamp(origin + ":0")
}

// With returns a history that also covers s, unless s is malformed.
func (h History) With(s Stamp) History {
	origin, number := s.parse()
	if number == 0 || h.Covers(s) {
		return h
	}
	words := slices.DeleteFunc(strings.Fields(string(h)), func(word string) bool { return strings.HasPrefix(word, origin+":") })
	return History(joinLast(append(words, string(s)), maxOrigins))
}

// Merge returns a history that also covers other.
func (h History) Merge(other History) History {
	for word := range strings.FieldsSeq(string(other)) {
		h = h.With(Stamp(word))
	}
	return h
}

// IsValid reports whether a history from a peer is within the size limit.
func (h History) IsValid() bool { return len(h) <= maxOrigins*(maxStamp+1) }

// joinLast joins the last n words with spaces.
func joinLast(words []string, n int) string { return strings.Join(words[max(0, len(words)-n):], " ") }

func hasWord(list, word string) bool { return slices.Contains(strings.Fields(list), word) }

func short(digest string) string { return digest[:min(len(digest), shortDigest)] }

// An Offer describes the publication of one file to a receiver.
type Offer struct {
	Stamp Stamp   `json:"publication"`
	After History `json:"after,omitempty"` // the publications that it is known to replace
	// Fresh means that it is being published explicitly right now. It then also replaces
	// publications that the publisher does not know.
	Fresh bool `json:"fresh,omitempty"`
	// Unordered marks the first standing offer of a publisher that has no record of the name. It may
	// be an old offer whose ledger was lost.
	Unordered bool `json:"unordered,omitempty"`
	// Presumed marks a standing offer that counts as new only because the publisher has no record of
	// its content. A receiver that has already had that content rejects the offer.
	Presumed bool `json:"presumed,omitempty"`
	// Only is set if a standing offer has found a changed file at its start, which may come from a backup. A
	// receiver rejects the offer if it has had a publication that the list lacks.
	Only Issued `json:"only,omitzero"`
	// Label names the version for people. It has no effect on which offer is accepted.
	Label string `json:"label,omitempty"`
	Claim
	Audience
}

// An Audience says why a standing offer is meant for the receiver that gets it. It is zero unless a role is the
// reason. The publisher supplies it, because a new roster may reach the receiver later. A ledger does not store it.
type Audience struct {
	For   string `json:"for,omitempty"`   // that role, folded
	Roles string `json:"roles,omitempty"` // all roles of the receiver, folded, and separated by spaces
}

// IsValid reports whether an offer from a peer is well-formed.
func (o *Offer) IsValid() bool {
	_, number := o.Stamp.parse()
	return number > 0 && o.After.IsValid() && o.Only.isValid() && o.Claim.IsValid() && len(o.For) <= maxRole
}

// UnknownSender is the Claim.Sender of a publisher that cannot store its ledger, and so has a new origin in each run.
const UnknownSender = "unknown"

// A Claim says who publishes. It prevents a slip, such as two people sending a report.pdf, and does not
// authenticate. A ledger does not store it.
type Claim struct {
	Sender    string `json:"sender,omitempty"` // see Ledger.Sender
	TakesOver bool   `json:"force,omitempty"`  // the user wants to replace the files of other senders
}

// IsValid reports whether a claim from a peer is within the size limit.
func (c Claim) IsValid() bool { return len(c.Sender) <= maxStamp }

// Origin returns the sender, or "" if it is unknown.
func (c Claim) Origin() string {
	if c.Sender == UnknownSender {
		return ""
	}
	return c.Sender
}
