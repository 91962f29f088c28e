package member

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/peerwait"
	"github.com/zyremesh/go-zyre/zre"
)

// Effects lists what the driver must do.
type Effects struct {
	Changes []engine.Change // for watchers
	Shouts  []*engine.Entry // for the group, in this order
	Measure bool            // the next write waits for Pace

	Calls    []*Call     // calls to start; Ended follows for each
	Cancels  []*Call     // calls to cancel
	Released []*Question // delayed sync requests that may now continue
	Look     *Look       // Looked follows

	Write *Write  // Written follows
	Flush bool    // Flushed follows
	Saved []*Wait // completed waits for the file

	Refusals []Refusal // for the node's log

	Phase Phase // the phase that has begun; zero if there is no change
	Notes []Note
}

// Phase is a stage in the lifecycle of a map. A map that ends early skips Open.
type Phase int

// The phases, in order.
const (
	Opening Phase = iota // the map is synchronizing with the members
	Failed               // the map cannot become complete; Err says why
	Open                 // the map is complete
	Closing              // writes are rejected, and large values are still being sent
	Sent                 // nothing remains to be sent
	Stopped              // the map has left its group, and is finishing its file
	Closed               // Err reports whether the file is missing entries
)

// Verb is the type of a Call.
type Verb int

// The verbs of calls.
const (
	Sync   Verb = iota // fetch entries; each piece of the response is passed to Piece
	Probe              // check whether the peer responds to calls at all
	Put                // send large entries
	Invite             // ask a leaf to call sync
)

// A Call is a call to another member.
type Call struct {
	Verb    Verb
	To      zre.ID
	Digests []byte          // for Sync: the request
	Bound   string          // for Sync: see Question.Bound
	Clock   int64           // for Sync: the wall clock in Unix milliseconds
	Entries []*engine.Entry // for Put: the request

	member *member
	progress
}

// Result is the outcome of a Call.
type Result int

// The results of calls.
const (
	Done    Result = iota // the response is complete
	Refused               // the peer is busy, or has no such endpoint
	Stalled               // the idle timeout expired
	Broken                // any other failure
)

// A Look requests node state for which there are no events.
type Look struct {
	Peers     []zre.ID
	Discovery bool // also fill in the fields about discovery
}

// A View is the result of a Look.
type View struct {
	Peers    []Peer
	Evidence peerwait.Evidence
	DialsHub bool // the first dial of a gossip hub is in progress

	AwaitsBeacons bool // the node is a leaf, and has not listened for beacons for long enough
}

// Peer is what the node knows about the link to a member.
type Peer struct {
	ID      zre.ID
	RTT     time.Duration
	Silence time.Duration // time since its last message
	Queued  int           // messages queued for it
}

// Level is the severity of a Note.
type Level int

// The levels have the values of log/slog.
const (
	Info    Level = 0
	Warning Level = 4
	Error   Level = 8
)

// A Note is a log line.
type Note struct {
	Level Level
	Text  string
	Peer  zre.ID // zero if the note is not about a peer
	Err   error
}
