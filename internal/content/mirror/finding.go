package mirror

// A Finding is what a receiver has in the place of an Original, when it is asked to look. It does not rely on
// receipts, except to tell two kinds of absence apart.
type Finding = byte

// The findings, as they appear in a response.
const (
	Same         Finding = '=' // that content, or for an Original without a digest, a directory
	Adoptable    Finding = 'a' // the same, in a tree that is waiting for this sender; only for an Original with modes
	OtherMode    Finding = 'm' // likewise, but the adoption would change its mode
	Missing      Finding = '-'
	WasRemoved   Finding = 'r' // nothing, although something was delivered
	OtherContent Finding = 'c'
	OtherType    Finding = 't'
	Unreadable   Finding = 'u'
	Undisclosed  Finding = 'x' // the sender may not publish that name, or may not know what the file contains
)

// MaxReaders is how many files each end of a check reads concurrently. More would make a hard disk seek too much.
const MaxReaders = 4
