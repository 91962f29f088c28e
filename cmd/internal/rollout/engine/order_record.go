package engine

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"slices"
	"strings"
)

const keepsCopy = "conflict: the receiver keeps its copy, "

// The reasons why a receiver keeps its version. Publishers print them. Item recognizes them by their text,
// which must not change.
var (
	ErrSuperseded = errors.New(keepsCopy + "which comes from a newer publication; " +
		"to replace it, publish again without --stay, or with --force")
	ErrUnordered = errors.New(keepsCopy + "because that version may be newer; " +
		"to replace it, publish again without --stay, or with --force")
	ErrForgotten = errors.New(keepsCopy + "because this host has no record of a version that it has published, as after restoring a backup; " +
		"replace the file while the offer runs, or if it is the right version, publish it once without --stay")
	ErrReplaced = errors.New(keepsCopy + "which has already replaced this version; " +
		"to roll back, send it with zyre publish")
)

// A Source identifies who offers a file. Publishers that do not number their publications, such as
// chats and programs that use package content, are ordered by it.
type Source struct {
	Sender  string `json:"sender,omitempty"`  // Tag of the key, or of the name without security
	Process string `json:"process,omitempty"` // Tag of the node ID
}

// Tag returns a short hash of an identifier, which contains only hex digits.
func Tag(id string) string {
	sum := sha256.Sum256([]byte(id))
	return hex.EncodeToString(sum[:6])
}

// A Record is what a receiver knows about the publications of one path. It describes the newest one
// that was accepted, whose content may not have arrived yet.
type Record struct {
	Path   string `json:"file"`
	SHA256 string `json:"sha256,omitempty"` // empty if there has been no publication
	// Stamp is the last numbered publication, or empty if there has been none.
	Stamp Stamp   `json:"publication,omitempty"`
	Seen  History `json:"seen,omitempty"` // Stamp, and all that it has replaced
	// Since is the publication that brought the content, if Stamp has only repeated it.
	Since Stamp `json:"since,omitempty"`
	// Earlier has the publicationIDs of the replaced versions, separated by spaces, oldest first.
	Earlier string `json:"earlier,omitempty"`
	// Unnumbered means that the content came after Stamp, from a publisher without a ledger.
	Unnumbered bool `json:"unnumbered,omitempty"`
	// Offered is the last content from a role's standing offer, as DIGEST/ROLE. A hotfix may have replaced it.
	Offered string `json:"offered,omitempty"`
	Source
	// Past lists the replaced versions as DIGEST/SENDER/PROCESS, separated by spaces, oldest first.
	Past string `json:"past,omitempty"`
	Time int64  `json:"time,omitempty"` // when the content was accepted, in Unix seconds; only for display
	// Labels also covers replaced versions, because one of them may still be stored or installed.
	Labels Labels `json:"labels,omitempty"`
	// Refusal is the failure of this publication, unless a job describes it.
	Refusal Refusal `json:"refusal,omitzero"`
	// Runs is only in the record of Queue.BeginRun.
	Runs string `json:"runs,omitempty"`
	// Directory is only in the records that 0.10.0 has stored for mirrors. IsImplied means that only a subdirectory is its mirror.
	Directory string `json:"directory,omitempty"`
	IsImplied bool   `json:"implied,omitempty"`
}

// Key returns the path, which identifies the records that replace each other.
func (r Record) Key() string { return r.Path }

// IsTombstone reports whether the record only deletes earlier ones.
func (r Record) IsTombstone() bool { return r.SHA256 == "" }

// Accept returns the updated record for an offer of the content with the given digest, or an error
// if the receiver must keep its current version. An offer of the current content is never an error,
// but changes the record only if it is a newer publication. The order starts afresh for a role's
// standing offer if the receiver has lost the role for which it got its version.
//
// offer is nil if the publisher does not number its publications. Any content is then accepted,
// except a rollback to a replaced version. A rollback is accepted only from the process that sent
// the current version, or if all of these are true:
//
//   - The current version was not numbered either.
//   - The rollback does not come from the process that originally sent the old version.
//   - It does not come from the old version's sender (identified by key, or else by name), unless
//     that sender also sent the current version.
func (r Record) Accept(digest string, offer *Offer, from Source) (Record, error) {
	isSame := digest == r.SHA256
	var err error
	switch {
	case offer == nil:
		err = r.checkUnnumbered(digest, from)
	case offer.For != "" && r.role() != "" && !hasWord(offer.Roles, r.role()):
		r.Seen = ""
	default:
		err = r.checkNumbered(digest, offer)
	}
	hasValidNumber := offer != nil && err == nil
	if isFirstClaim := isSame && r.role() == ""; offer != nil && offer.For != "" && (hasValidNumber || isFirstClaim) {
		r.Offered = short(digest) + "/" + offer.For
	}
	switch {
	case isSame && !hasValidNumber:
		return r, nil
	case err != nil:
		return r, err
	case !isSame:
		r = r.replaced(digest, from)
	case r.Since == "" && !r.Unnumbered:
		r.Since = r.Stamp
	}
	r.Unnumbered = offer == nil
	if offer != nil {
		r.Stamp = offer.Stamp
		r.Seen = r.Seen.Merge(offer.After).With(offer.Stamp)
	}
	return r, nil
}

// role returns the role for which the receiver has its content, or "".
func (r Record) role() string {
	if role, isCurrent := strings.CutPrefix(r.Offered, short(r.SHA256)+"/"); isCurrent {
		return role
	}
	return ""
}

// checkNumbered returns nil if the offer is a newer publication than that of the record.
func (r Record) checkNumbered(digest string, offer *Offer) error {
	_, wasReplaced := r.pastSource(digest)
	hasHadContent := wasReplaced || digest == r.SHA256
	isReturning := hasWord(r.Earlier, publicationID(offer.Stamp, digest)) // with a role that the receiver had lost
	switch {
	case r.Seen.Covers(offer.Stamp):
		return ErrSuperseded
	case isReturning && offer.After.Covers(r.Stamp):
		return nil
	case slices.ContainsFunc(r.publications(), offer.Only.lacks):
		return ErrForgotten
	case offer.Presumed && hasHadContent:
		return ErrUnordered
	case offer.Fresh, r.Stamp == "":
		return nil
	case !offer.Unordered && offer.After.With(offer.Stamp).Covers(r.Stamp):
		return nil
	}
	return ErrUnordered
}

// publications returns the publicationIDs of the replaced versions, and of the current one.
func (r Record) publications() []string {
	ids := strings.Fields(r.Earlier)
	for _, s := range []Stamp{r.Since, r.Stamp} {
		if s != "" && !r.Unnumbered && r.SHA256 != NoContent {
			ids = append(ids, publicationID(s, r.SHA256))
		}
	}
	return ids
}

// checkUnnumbered returns an error if an offer without a number appears to be a standing offer of a
// replaced version, rather than a rollback.
func (r Record) checkUnnumbered(digest string, from Source) error {
	past, wasReplaced := r.pastSource(digest)
	if !wasReplaced || from.Process == r.Process {
		return nil
	}
	isStillRunning := from.Process == past.Process
	wasOverruled := from.Sender == past.Sender && from.Sender != r.Sender
	if !r.Unnumbered || isStillRunning || wasOverruled {
		return ErrReplaced
	}
	return nil
}

// pastSource returns who offered a version that has been replaced.
func (r Record) pastSource(digest string) (from Source, wasReplaced bool) {
	for word := range strings.FieldsSeq(r.Past) {
		if rest, ok := strings.CutPrefix(word, short(digest)+"/"); ok {
			from.Sender, from.Process, _ = strings.Cut(rest, "/")
			return from, true
		}
	}
	return from, false
}

// replaced returns the record with new content, and its current content in Past.
func (r Record) replaced(digest string, from Source) Record {
	past := slices.DeleteFunc(strings.Fields(r.Past), func(word string) bool { return strings.HasPrefix(word, short(digest)+"/") })
	if r.SHA256 != "" {
		past = append(past, short(r.SHA256)+"/"+r.Sender+"/"+r.Process)
	}
	r.Past = joinLast(past, maxPast)
	r.Earlier = joinLast(r.publications(), maxPast)
	r.SHA256 = digest
	r.Since = ""
	r.Refusal = Refusal{}
	r.Source = from
	return r
}

// Reconcile returns the record for a path at which the inbox contains digest. If the record does not
// explain that content, because it was lost or the inbox is older than its records, its publication
// is UnknownStamp, and only a fresh one can replace it.
func (r Record) Reconcile(digest string, from Source) Record {
	if _, isBeingReplaced := r.pastSource(digest); isBeingReplaced || digest == r.SHA256 {
		return r
	}
	r = r.replaced(digest, from)
	r.Stamp = UnknownStamp
	r.Time = 0
	return r
}
