package mirror

// An Invitation is a receiver's reason to hear of the entries that its list of copies lacks. The zero value means
// that it has none.
type Invitation string

// The invitations.
const (
	Compares Invitation = "compares" // it may have identical files that are not the sender's
	Adopts   Invitation = "adopts"   // it makes such files the sender's copies
)

// An Original is an entry of the source. Only a receiver that Adopts gets directories, times and modes.
type Original struct {
	Name    string `json:"name"`             // as in a Copy
	SHA256  string `json:"sha256,omitempty"` // in hex; empty for a directory
	ModTime int64  `json:"time,omitempty"`   // Unix time, in nanoseconds
	Modes   string `json:"modes,omitempty"`  // as in a filemq.Entry, without those of its parents
}

// A Match is what a receiver has under the name of an Original.
type Match = byte

// The matches, as they appear in a response.
const (
	NoMatch   Match = '-' // nothing, other content, or something that the sender may not know
	Identical Match = '=' // the same content, which is not the sender's copy; only the first is reported
	Adopted   Match = '+' // the same content, which is now its copy, and has the time and the mode of the original
)
