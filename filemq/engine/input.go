package engine

import (
	"net/netip"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/filemq/internal/wire"
)

// Input is an external event for Step, and is one of the types below. Some apply only to a server,
// and some only to a client.
type Input interface{ input() }

// Read is a batch of messages, in the order in which they arrived on one link. The engine does not
// retain them, but Keeps may refer to their chunks.
type Read struct {
	Link Link
	Msgs []wire.Msg
}

// Malformed means that malformed frames have arrived on a link.
type Malformed struct {
	Link   Link
	Frames int
	What   string // what is wrong with the first frame
}

// Wrote reports the number of bytes in the frames that the network has accepted on a link. The
// number is 0 if only part of a frame was transferred, in either direction.
type Wrote struct {
	Link  Link
	Bytes int
}

// Lost means that a link has closed, or that a dial has failed.
type Lost struct {
	Link Link
	Why  string
}

// Tick means that the deadline returned by Next has passed.
type Tick struct {
	// Busy means that the client has stopped reading because its inbox is slow, or that a long
	// message is in transit. The server is then not considered silent.
	Busy bool
}

// Accepted means that a client has connected to this server.
type Accepted struct {
	Link   Link
	Remote netip.AddrPort
	Key    curve.Key // zero without CURVE
}

// Changed contains files and deletions for a server to publish. Paths are virtual. The engine
// retains the entries.
type Changed struct {
	Mount   int     // the mount of the files
	Entries []Entry // in the order in which they changed
	All     bool    // Entries contains all files of the mount
}

// Early announces a large file that is still being hashed, with a random id in place of its SHA256.
// Ended means that the file has now been published, or could not be read.
type Early struct {
	Entry Entry
	Ended bool
}

// Loaded is the result of a Load: at least one byte, or an error. The engine uses Data
// until its effects have been performed.
type Loaded struct {
	Link Link
	Data []byte
	Err  error
	// Packed is all of Data, compressed with zstd. It may be set if the Load had Pack.
	Packed []byte
}

// Up means that the link to the server has finished its ZMTP handshake.
type Up struct{ Link Link }

// Prepared contains the file list of an inbox.
type Prepared struct {
	Sub    int
	Serial uint64  // serial of the Prepare
	Files  []Entry // complete files; deletions are ignored
	Begun  []Held  // incomplete files
	Pieces bool    // the inbox can download large files in pieces
	Early  bool    // the inbox can start such downloads before the digest is known
	Delta  bool    // the inbox supports delta updates
	Modes  bool    // the inbox preserves modes
	Err    error   // why the inbox could not be listed
}

// Held is a partial file, with the number of bytes before its first gap.
type Held struct {
	Entry Entry
	Bytes int64
}

// Kept is the result of a KeepCommit, KeepDelete or KeepFetch, or of another Keep that
// failed.
type Kept struct {
	Serial uint64
	Entry  Entry // the committed file
	From   int64 // KeepFetch: number of bytes that were already present
	Err    error // nil after success
	Never  bool  // the failure is permanent: the name is invalid, or the file was declined
	// IsFailure makes the server learn Err even with Never, instead of taking the file for declined.
	IsFailure bool
	Plain     bool // no pieces are available: the server has to send files itself
	Ended     bool // KeepFetch: a later Keep for the same path canceled it
}

// Stored means that the inboxes have performed all Keeps so far, except for commits in progress and
// the last Left bytes.
type Stored struct{ Left int64 }

// Fetching reports the progress of a KeepFetch.
type Fetching struct {
	Serial uint64
	Bytes  int64
}

func (*Read) input()      {}
func (*Malformed) input() {}
func (*Wrote) input()     {}
func (*Lost) input()      {}
func (*Tick) input()      {}
func (*Accepted) input()  {}
func (*Changed) input()   {}
func (*Early) input()     {}
func (*Loaded) input()    {}
func (*Up) input()        {}
func (*Prepared) input()  {}
func (*Kept) input()      {}
func (*Stored) input()    {}
func (*Fetching) input()  {}
