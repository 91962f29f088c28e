package engine

import (
	"strings"

	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
)

const (
	// MaxFiles is the number of files that one query may ask about.
	MaxFiles = 256
	// MaxReason is the length, in bytes, at which the reason of a result is truncated.
	MaxReason = 1200
)

// File identifies one version of a published file.
type File = verdict.File

// State is the progress of one version of a file at one receiver.
type State string

// The states, as they appear on the wire.
const (
	Absent   State = "absent"   // the file has not arrived
	Declined State = "declined" // the receiver does not accept this file from this publisher
	Refused  State = "refused"  // the file could not be stored or used; a retry may succeed
	Waiting  State = "waiting"  // the command is queued or running, or that of the previous version is
	Failed   State = "failed"   // the command failed
	Conflict State = "conflict" // the receiver keeps a version that is newer, or may be
	OK       State = "ok"       // the file is stored, and the command, if any, succeeded
)

// Stored is the state, in an inventory, of a file for which no command has run.
const Stored State = "stored"

// IsFinal reports whether a publisher stops asking about the file.
func (s State) IsFinal() bool { return s == OK || s == Failed || s == Conflict }

// IsStored reports whether the file has arrived, whatever has become of its command.
func (s State) IsStored() bool { return s == OK || s == Waiting || s == Failed }

// IsPending reports whether the receiver expects the state to change, and so keeps a query open.
func (s State) IsPending() bool { return s == Absent || s == Waiting }

// Result is a state with its details.
type Result struct {
	State  State  `json:"state"`
	Exit   int    `json:"exit,omitempty"` // the exit code of a failed command
	Reason string `json:"reason,omitempty"`
	// Earlier means that the command had already succeeded before this run of the publisher.
	Earlier bool `json:"earlier,omitempty"`
	// Blocked means that the command is running for another version of the file or, with Absent, for another file.
	Blocked bool `json:"blocked,omitempty"`
}

// Sanitized returns r with a reason of at most MaxReason bytes. An unknown state, which a later
// release may send, becomes Refused: that is neither a success nor final.
func (r Result) Sanitized() Result {
	switch r.State {
	case Absent, Declined, Refused, Waiting, Failed, Conflict, OK:
	default:
		r.State = Refused
	}
	r.Reason = r.Reason[:min(len(r.Reason), MaxReason)]
	return r
}

// Update is the result of one file of a query.
type Update struct {
	Index int `json:"index"` // position of the file in the query
	Result
	// Seen is the receiver's History of the file, if it has accepted a fresh publication.
	Seen string `json:"seen,omitempty"`
	// Since accompanies Seen if the content came with an earlier publication: see Record.Since.
	Since Stamp `json:"since,omitempty"`
	// Instead is the running version, if the file is OK but Trail.Displaced returns it.
	Instead string `json:"instead,omitempty"`
}

// Item is a file in the inventory of a receiver.
type Item struct {
	File
	// Time is when the state last changed, in Unix seconds by the receiver's clock, or 0 if unknown.
	Time   int64  `json:"time,omitempty"`
	State  State  `json:"state"`
	Exit   int    `json:"exit,omitempty"`
	Reason string `json:"reason,omitempty"`
	Label  string `json:"label,omitempty"`
	// Installed is the last version for which the command succeeded, or zero if none is known.
	Installed Version `json:"installed,omitzero"`
	// NotStored means that this version was refused or is blocked, and is not in the inbox. Another one may be.
	NotStored bool `json:"not_stored,omitempty"`
	// Seen is the Record.Seen of the path, or UnknownStamp. It is set with Stamp and Next, in the stored version or,
	// if there is none, in an ignored one. A full snapshot omits all three.
	Seen History `json:"seen,omitempty"`
	// Stamp is the newest accepted publication, or UnknownStamp if that has none.
	Stamp Stamp `json:"publication,omitempty"`
	// Next is the start of the digest of the newest accepted publication, if that is another version.
	Next string `json:"next,omitempty"`
	// Role is the role whose standing offer has brought that content.
	Role string `json:"role,omitempty"`
	// IsDeclined means that the sender of this version may not use the inbox.
	IsDeclined bool `json:"-"`
	// IsPrivate means that a recorder may name this version only to callers whom a rule allows to publish it.
	IsPrivate bool `json:"private,omitempty"`
	// Privacy and NextPrivacy say who may learn of this version, and of Next. The driver sets the former for a delivered file.
	Privacy     Privacy `json:"-"`
	NextPrivacy Privacy `json:"-"`
}

// HasFailed reports whether the file could not be stored or used, or its command has failed.
func (item *Item) HasFailed() bool {
	return item.State == Failed || (item.State == Refused && !item.IsIgnored())
}

// IsIgnored reports whether the receiver has refused this version only because it keeps another one that is,
// or may be, newer. The reason decides, because inventories and stored records have nothing else.
func (item *Item) IsIgnored() bool {
	return item.State == Refused && isIgnoredFor(item.Reason)
}

func isIgnoredFor(reason string) bool { return strings.HasPrefix(reason, keepsCopy) }

// IsUnordered reports whether this version was ignored although it may be the newer one.
func (item *Item) IsUnordered() bool { return item.IsIgnored() && item.Reason == ErrUnordered.Error() }

// IsInstalled reports whether this version is stored, and the receiver's command, if any, has succeeded.
func (item *Item) IsInstalled(hasCommand bool) bool {
	needsCommand := hasCommand && !treeentry.IsLinkHex(item.SHA256)
	return item.State == OK || (item.State == Stored && !needsCommand)
}

// Version is some content of a file, and its label.
type Version struct {
	SHA256 string `json:"sha256"`
	Label  string `json:"label,omitempty"`
}
