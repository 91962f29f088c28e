package engine

import (
	"github.com/zyremesh/go-zyre/filemq/internal/wire"
)

// Effects lists the actions that the driver must perform after a call. The caller owns and reuses
// it, and must process the fields in order before the next call. A server produces no Dials, Keeps
// or Prepares, and a client produces no Loads.
type Effects struct {
	Dials    []Dial
	Keeps    []Keep
	Sends    []Send
	Loads    []Load
	Prepares []Prepare
	Closes   []Close
	Events   []Event
	Notes    []Note
}

// Dial requests a connection to the server, as Link. Up or Lost reports the result.
type Dial struct{ Link Link }

// Send asks the driver to queue Msg on Link. The message's Chunk is the Data or Packed of a Loaded.
type Send struct {
	Link Link
	Msg  wire.Msg
}

// Load requests N bytes of a file, starting at Offset, to be sent on Link. Each link has at most
// one outstanding Load, and Loaded reports the result. If N is 0, the link no longer needs the
// file, which can be closed, and no Loaded follows.
type Load struct {
	Link   Link
	Entry  Entry // the expected file; different content is an error
	Offset int64
	N      int
	Digest bool // load the N bytes of the SHA-1 of the whole file, not its content
	Pack   bool // the client accepts the bytes compressed
}

// Prepare requests the file list of an inbox. Prepared reports it, possibly much later.
type Prepare struct {
	Sub    int
	Serial uint64
}

// KeepOp is the operation that a Keep requests.
type KeepOp uint8

// Each incoming file has a KeepBegin, any number of KeepWrite, and then KeepCommit,
// KeepStop or KeepDiscard. A KeepBegin, KeepDelete or KeepFetch ends an earlier KeepFetch
// of the same path.
const (
	KeepBegin   KeepOp = iota + 1 // create or resume Entry
	KeepWrite                     // write Data at Offset
	KeepCommit                    // commit the file as Entry; Kept reports the result
	KeepStop                      // close the file, to resume it later
	KeepDiscard                   // drop the file
	KeepDelete                    // remove Entry.Path; Kept reports the result
	KeepFetch                     // download Entry in pieces and commit it; Kept reports the result
	KeepEarly                     // start downloading Entry in pieces; a KeepFetch with its digest follows; no Kept
	KeepModes                     // apply Entry.Modes to a file that the inbox has, or create an empty directory; Kept reports the result
)

// Keep requests an operation on a file of an inbox. Kept reports any failure, which ends
// the file.
type Keep struct {
	Op     KeepOp
	Serial uint64 // serial of the incoming file
	Sub    int
	Entry  Entry
	Offset int64
	Data   []byte // shares memory with the Read that caused the Keep
	Pieces uint16 // the port on which the server serves pieces
}

// Close asks the driver to close Link. If Flush is set, the driver first sends the queued data,
// subject to a timeout.
type Close struct {
	Link   Link
	Flush  bool
	Reason string
}

// Note is a log line. Text is constant, so that the driver can use it as the key for rate limiting.
type Note struct {
	Text string
	Info string
	// IsWarning means that the user should see it.
	IsWarning bool
}

// Reset empties fx and keeps its memory.
func (fx *Effects) Reset() {
	clear(fx.Keeps)
	clear(fx.Sends)
	fx.Dials = fx.Dials[:0]
	fx.Keeps = fx.Keeps[:0]
	fx.Sends = fx.Sends[:0]
	fx.Loads = fx.Loads[:0]
	fx.Prepares = fx.Prepares[:0]
	fx.Closes = fx.Closes[:0]
	fx.Events = fx.Events[:0]
	fx.Notes = fx.Notes[:0]
}

// note adds a note unless it repeats the last one, because a batch may contain the same error a
// thousand times.
//
//go:noinline // saves space
func (fx *Effects) note(text, info string) {
	if n := len(fx.Notes); n > 0 && fx.Notes[n-1].Text == text {
		return
	}
	fx.Notes = append(fx.Notes, Note{Text: text, Info: info})
}

// warnTruncated warns that a client's list of files is incomplete.
func (fx *Effects) warnTruncated(why, info string) {
	fx.note("unchanged files may be sent again: "+why, info)
	fx.Notes[len(fx.Notes)-1].IsWarning = true
}
