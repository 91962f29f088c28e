package member

import (
	"time"

	"github.com/zyremesh/go-zyre/shared/engine"
	"github.com/zyremesh/go-zyre/zre"
)

// Effects is what a Machine wants done.
type Effects struct {
	Changes []engine.Change // for watchers
	Shouts  []*engine.Entry // for the group, in this order
	Measure bool            // the next write waits for Pace

	Calls    []*Call     // calls to begin; Ended follows for each
	Cancels  []*Call     // calls to end early
	Released []*Question // held questions that continue
	Look     *Look       // Looked follows

	Write *Write  // Written follows
	Flush bool    // Flushed follows
	Saved []*Wait // waits for the file that are over

	Refusals []Refusal // for the log of the node

	Phase Phase // the phase that has begun; zero if there is no change
	Notes []Note
}

// Phase is a part of the life of a map. A map that ends early skips Open.
type Phase int

// The phases, in their order.
const (
	Opening Phase = iota // the map gets what the members have
	Failed               // the map cannot become complete; Err says why
	Open                 // the map is complete
	Closing              // writes are refused, and large values are still under way
	Sent                 // nothing waits for a member
	Stopped              // the map has left its group, and completes its file
	Closed               // Err says whether the file lacks something
)

// Verb says what a Call is for.
type Verb int

// The verbs of calls.
const (
	Sync  Verb = iota // get entries; each piece of the answer goes to Piece
	Probe             // find out whether the peer answers calls at all
	Put               // send large entries
)

// A Call is a call to another member.
type Call struct {
	Verb    Verb
	To      zre.ID
	Digests []byte          // for Sync: the request
	Clock   int64           // for Sync: the wall clock in milliseconds since 1970
	Entries []*engine.Entry // for Put: the request

	member *member
	progress
}

// Result says how a Call has ended.
type Result int

// The results of calls.
const (
	Done    Result = iota // the answer is complete
	Refused               // the peer is busy, or has no such endpoint
	Stalled               // nothing has moved for too long
	Broken                // any other failure
)

// A Look asks for facts about the node that cause no events.
type Look struct {
	Peers     []zre.ID
	Discovery bool // Meeting and DialsHub are wanted
}

// A View answers a Look.
type View struct {
	Peers    []Peer
	Meeting  bool // the node is connecting with a peer that has not entered yet
	DialsHub bool // the first dial of a gossip hub is under way
}

// Peer is what the node knows about the link to a member.
type Peer struct {
	ID      zre.ID
	RTT     time.Duration
	Silence time.Duration // time since its last message
	Queued  int           // messages that wait for it
}

// Level says how serious a Note is.
type Level int

// The levels have the values of log/slog.
const (
	Info    Level = 0
	Warning Level = 4
	Error   Level = 8
)

// A Note is a line for the log.
type Note struct {
	Level Level
	Text  string
	Peer  zre.ID // zero if the note is about no peer
	Err   error
}
