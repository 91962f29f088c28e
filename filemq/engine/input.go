package engine

import (
	"net/netip"

	"github.com/zyremesh/go-zyre/filemq/wire"
)

// Input is an event from outside for Step: one of the types below. Some are only for a
// server or only for a client.
type Input interface{ input() }

// Read is a batch of messages, in the order in which they arrived on one link. The engine
// does not keep them, but Keeps may refer to their chunks.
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

// Wrote means that the network has accepted frames of a link with that number of bytes; 0
// if it has moved a part of a frame, in either direction.
type Wrote struct {
	Link  Link
	Bytes int
}

// Lost means that a link has ended, or that a dial has failed.
type Lost struct {
	Link Link
	Why  string
}

// Tick means that the time of Next has come.
type Tick struct {
	// Busy means that the client has stopped reading because its inbox is slow, or that
	// a long message is moving. The server then does not count as silent.
	Busy bool
}

// Accepted means that a client has connected to this server.
type Accepted struct {
	Link   Link
	Remote netip.AddrPort
}

// Changed has files for a server to publish, and deletions. Paths are virtual. The engine
// keeps the entries.
type Changed struct {
	Mount   int     // the mount of the files
	Entries []Entry // in the order in which they changed
	All     bool    // Entries has all files of the mount
}

// Early has a large file that is being read for its digest: a SHA256 of random bytes stands
// for it. Ended means that the file is published now, or could not be read.
type Early struct {
	Entry Entry
	Ended bool
}

// Loaded is the result of a Load: at least one byte, or an error. The engine uses Data
// until its effects have been performed.
type Loaded struct {
	Link Link
	Data []byte
	Err  string
	// Packed is all of Data, compressed with zstd. It may be set if the Load had Pack.
	Packed []byte
}

// Up means that the link to the server has finished its ZMTP handshake.
type Up struct{ Link Link }

// Prepared has the files of an inbox.
type Prepared struct {
	Sub    int
	Serial uint64  // serial of the Prepare
	Files  []Entry // complete files; deletions are ignored
	Begun  []Held  // incomplete files
	Pieces bool    // the inbox can get large files in pieces
	Early  bool    // the inbox can begin to get them before their digests are known
	Delta  bool    // the inbox takes pieces of a changed file from its old version
	Err    string  // why the inbox could not be listed
}

// Held is an incomplete file, with the number of bytes before its first gap.
type Held struct {
	Entry Entry
	Bytes int64
}

// Kept is the result of a KeepCommit, KeepDelete or KeepFetch, or of another Keep that
// failed.
type Kept struct {
	Serial uint64
	Entry  Entry  // the committed file
	From   int64  // KeepFetch: number of bytes that were there before
	Err    string // empty after success
	Never  bool   // a retry can't succeed, because the name is not possible or the file is declined
	Plain  bool   // no pieces are available: the server has to send files itself
	Ended  bool   // KeepFetch: a later Keep of the same path has ended it
}

// Stored means that the inboxes have performed all Keeps so far, except running commits
// and the last Left bytes.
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
