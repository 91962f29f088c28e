package engine

import (
	"fmt"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/filemq/wire"
)

// Effects is what the driver has to do after a call. The caller owns and reuses it, and
// performs the fields in their order before the next call. A server has no Dials, Keeps
// and Prepares, and a client has no Loads.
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

// Send requests that Msg is queued on Link. Its Chunk is Data or Packed of a Loaded.
type Send struct {
	Link Link
	Msg  wire.Msg
}

// Load requests N bytes of a file from Offset on, to send them on Link. Each link has one
// Load at a time, and Loaded reports the result. If N is 0, the link no longer needs the
// file, which can be closed; there is no Loaded then.
type Load struct {
	Link   Link
	Entry  Entry // the expected file; another content is an error
	Offset int64
	N      int
	Digest bool // load the N bytes of the SHA-1 of the whole file, not its content
	Pack   bool // the client accepts the bytes compressed
}

// Prepare requests the files of an inbox. Prepared reports them, maybe much later.
type Prepare struct {
	Sub    int
	Serial uint64
}

// KeepOp says what a Keep does.
type KeepOp uint8

// Each incoming file has a KeepBegin, any number of KeepWrite, and then KeepCommit,
// KeepStop or KeepDiscard. A KeepBegin, KeepDelete or KeepFetch ends an earlier KeepFetch
// of the same path.
const (
	KeepBegin   KeepOp = iota + 1 // create or continue Entry
	KeepWrite                     // write Data at Offset
	KeepCommit                    // commit the file as Entry; Kept reports the result
	KeepStop                      // close the file, to continue it later
	KeepDiscard                   // drop the file
	KeepDelete                    // remove Entry.Path; Kept reports the result
	KeepFetch                     // get Entry in pieces and commit it; Kept reports the result
	KeepEarly                     // begin to get Entry in pieces: a KeepFetch with its digest will follow; there is no Kept
)

// Keep requests an operation on a file of an inbox. Kept reports any failure, which ends
// the file.
type Keep struct {
	Op     KeepOp
	Serial uint64 // serial of the incoming file
	Sub    int
	Entry  Entry
	Offset int64
	Data   []byte // memory of the Read that caused the Keep
	Pieces uint16 // the port of the server for pieces
}

// Close requests that Link is closed. If Flush is set, the driver first sends what is
// queued, for a limited time.
type Close struct {
	Link   Link
	Flush  bool
	Reason string
}

// Note is a line for the log. Text is constant, so that the driver can limit the rate of
// each text.
type Note struct {
	Text string
	Info string
}

// Reset empties fx and keeps its memory.
func (fx *Effects) Reset() {
	clear(fx.Keeps)
	clear(fx.Sends)
	fx.Dials, fx.Keeps, fx.Sends, fx.Loads = fx.Dials[:0], fx.Keeps[:0], fx.Sends[:0], fx.Loads[:0]
	fx.Prepares, fx.Closes, fx.Events, fx.Notes = fx.Prepares[:0], fx.Closes[:0], fx.Events[:0], fx.Notes[:0]
}

// String formats fx with one effect on each line, in the order in which they are
// performed.
func (fx *Effects) String() string {
	var b strings.Builder
	for i := range fx.Dials {
		fmt.Fprintln(&b, "dial", fx.Dials[i].Link)
	}
	for i := range fx.Keeps {
		fmt.Fprintln(&b, &fx.Keeps[i])
	}
	for i := range fx.Sends {
		fmt.Fprintf(&b, "send %s %s\n", fx.Sends[i].Link, &fx.Sends[i].Msg)
	}
	for i := range fx.Loads {
		fmt.Fprintln(&b, &fx.Loads[i])
	}
	for i := range fx.Prepares {
		fmt.Fprintf(&b, "prepare sub%d #%d\n", fx.Prepares[i].Sub, fx.Prepares[i].Serial)
	}
	for i := range fx.Closes {
		fmt.Fprintln(&b, &fx.Closes[i])
	}
	for i := range fx.Events {
		fmt.Fprintln(&b, "event", &fx.Events[i])
	}
	for i := range fx.Notes {
		fmt.Fprintln(&b, &fx.Notes[i])
	}
	return b.String()
}

func (l *Load) String() string {
	if l.N == 0 {
		return fmt.Sprintf("unload %s %s", l.Link, l.Entry.Path)
	}
	if l.Digest {
		return fmt.Sprintf("load %s SHA-1 of %s", l.Link, l.Entry.Path)
	}
	if l.Pack {
		return fmt.Sprintf("load %s %s at %d, %d bytes to pack", l.Link, l.Entry.Path, l.Offset, l.N)
	}
	return fmt.Sprintf("load %s %s at %d, %d bytes", l.Link, l.Entry.Path, l.Offset, l.N)
}

func (k *Keep) String() string {
	switch k.Op {
	case KeepBegin:
		return fmt.Sprintf("begin #%d sub%d %s", k.Serial, k.Sub, &k.Entry)
	case KeepWrite:
		return fmt.Sprintf("write #%d at %d, %d bytes", k.Serial, k.Offset, len(k.Data))
	case KeepCommit:
		return fmt.Sprintf("commit #%d as %d bytes, mtime %s", k.Serial, k.Entry.Size, formatTime(k.Entry.ModTime))
	case KeepStop:
		return fmt.Sprintf("stop #%d", k.Serial)
	case KeepDiscard:
		return fmt.Sprintf("discard #%d", k.Serial)
	case KeepDelete:
		return fmt.Sprintf("delete #%d sub%d %s", k.Serial, k.Sub, k.Entry.Path)
	case KeepFetch:
		return fmt.Sprintf("fetch #%d sub%d %s by port %d", k.Serial, k.Sub, &k.Entry, k.Pieces)
	case KeepEarly:
		return fmt.Sprintf("early sub%d %s by port %d", k.Sub, &k.Entry, k.Pieces)
	}
	return fmt.Sprintf("keep %d", uint8(k.Op))
}

func formatTime(t time.Time) string {
	if t.IsZero() {
		return "unknown"
	}
	return t.UTC().Format(time.RFC3339Nano)
}

func (c *Close) String() string {
	if c.Flush {
		return fmt.Sprintf("close %s after flush: %s", c.Link, c.Reason)
	}
	return fmt.Sprintf("close %s: %s", c.Link, c.Reason)
}

func (n *Note) String() string {
	if n.Info == "" {
		return "note " + n.Text
	}
	return "note " + n.Text + ": " + n.Info
}

// note adds a note unless the last one is the same: a batch may have the same mistake a
// thousand times.
func (fx *Effects) note(text, info string) {
	if n := len(fx.Notes); n > 0 && fx.Notes[n-1].Text == text {
		return
	}
	fx.Notes = append(fx.Notes, Note{Text: text, Info: info})
}
