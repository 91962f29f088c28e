package mirror

import "errors"

// ErrUnrelated means that a receiver does not let a sender adopt a tree. It reveals no names or numbers.
var ErrUnrelated = errors.New("nothing was adopted, because the source lacks half of the files in its directory or more: " +
	"choose another name with --as, or move those files away there")

// An Invitation is a receiver's reason to hear of the entries that its list of copies lacks. The zero value means
// that it has none.
type Invitation string

// The invitations.
const (
	Compares Invitation = "compares" // it may have identical files that are not the sender's
	Adopts   Invitation = "adopts"   // it makes such files the sender's copies
	IsSource Invitation = "source"   // its tree is the source itself, so it needs nothing
)

// An Original is an entry of the source. Only a receiver that Adopts gets directories, times and modes.
type Original struct {
	Name    string `json:"name"`             // as in a Copy
	SHA256  string `json:"sha256,omitempty"` // in hex; empty for a directory
	ModTime int64  `json:"time,omitempty"`   // see framing.FileTime
	Modes   string `json:"modes,omitempty"`  // as in a filemq.Entry; those of its parents are optional
	// Excluded replaces all other fields. It is the Tag of the name of a file that the source has, but does not send. That
	// counts toward an adoption, without revealing the name.
	Excluded string `json:"excluded,omitempty"`
	// WasUndecided asks only whether a file has been adopted since it was first named.
	WasUndecided bool `json:"again,omitempty"`
	// IsSurplus makes the Finding for a directory OtherContent, unless all its entries are the sender's.
	IsSurplus bool `json:"surplus,omitempty"`
}

// A Match is what a receiver has under the name of an Original.
type Match = byte

// The matches, as they appear in a response.
const (
	NoMatch   Match = '-' // nothing, other content, or something that the sender may not know
	Identical Match = '=' // the same content, which is not the sender's copy; only the first is reported
	Adopted   Match = '+' // the same content, which is now its copy, and has the time and the mode of the original
	Undecided Match = '?' // the tree has not been handed over yet
)
