// Package box has the rules of a box of letters as a state machine. It has no clock, file,
// goroutine or lock. Package letters drives it, and performs its effects after every input.
//
// The letters are in the box's file. Letters that must arrive in order are a chain, and the
// engine knows only the first letter of each chain that is not settled: its head.
package box

import (
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// Millis is a reading of the wall clock in milliseconds since 1970, as the file has it.
type Millis = int64

// Config is what an engine needs from its driver.
type Config struct {
	Seed  uint64        // seeds the choice among the instances of a service
	Grace time.Duration // see NewOutbox
	Lanes int           // number of senders' lanes to remember

	Members Members // nil in an open mesh

	// The other fields describe the moment at which the box was opened, which is time zero.
	View      View
	KeptLanes int
	LastUsed  Millis            // the latest time of a receipt
	Names     []Name            // the oldest first
	Owners    map[zre.ID]string // the members that IDs belong to; the engine adds to it
}

// Effects is what the driver has to do. The comments name the input that reports the result.
type Effects struct {
	Read    []string // read the head of each chain: Head or Unread
	Send    []Send   // Answered, Gone or Unsent
	Stop    []int64  // cancel the Send of these letters, which still reports its result
	Save    []Result // Saved
	Crowded []int64  // record that these letters wait for other large ones
	Look    bool     // read a View: Looked or LookFailed
	Chore   *Chore   // Did
	Reports []Report // for the log
}

// A Report is something that the owner of the box should learn.
type Report struct {
	Kind    ReportKind
	Key     string // key of the letter
	Service string
	Peer    zre.ID
	Former  zre.ID
	Text    string // an error, or the name of Peer
}

// ReportKind says what a Report is about.
type ReportKind uint8

// Kinds of reports.
const (
	NoReceiver ReportKind = iota // the receiver of a letter is not connected
	Held                         // Peer may have handled a letter, and has stopped taking letters
	TryFailed                    // a letter will be sent again
	Refused                      // Peer has refused a letter
	NewID                        // a name has passed from Former to Peer
	Namesake                     // Peer takes letters under the name of Former, which is here too
	AnswerLost                   // Peer has handled a letter, and the answer was too long
	Barred                       // Peer offers the service of a letter, and may not get it
)

// Engine is the state of one opening of a box. Its methods must not be called at the same time.
type Engine struct {
	fx     Effects
	closed bool

	outbox  *Outbox
	reading map[string]news   // chains whose head is being read
	flights map[int64]*flight // by the number of the letter
	marked  map[string]int64  // by chain: a head that the file calls sent before it has left

	upkeep   upkeep
	receipts receipts
	names    names

	identities identities
}

// New returns an engine. Its first deadline is at once.
func New(cfg Config) *Engine {
	e := &Engine{
		outbox:   NewOutbox(cfg.Seed, cfg.Grace),
		reading:  map[string]news{},
		flights:  map[int64]*flight{},
		marked:   map[string]int64{},
		upkeep:   upkeep{seen: cfg.View, known: cfg.View.Newest, offset: cfg.View.Wall, scanAll: true},
		receipts: receipts{limit: cfg.Lanes, kept: cfg.KeptLanes, used: cfg.LastUsed, unsaved: map[string]Receipt{}},
		names:    newNames(cfg.Names),
	}
	e.identities = identities{members: cfg.Members, keys: map[zre.ID]curve.Key{}, owners: cfg.Owners}
	e.outbox.admits = e.identities.admits
	e.outbox.nameOf = e.names.of
	e.outbox.idle = e.reportIdle
	e.outbox.crowded = e.noteCrowded
	e.outbox.largeBytes = largeBytes
	return e
}

// Effects returns what is to be done since the last call, with all that is due at now.
func (e *Engine) Effects(now mono.Time) Effects {
	if !e.closed {
		e.startLook(now)
		e.startSends(now)
	}
	fx := e.fx
	e.fx = Effects{}
	return fx
}

// Next returns when Effects has to be called without an input.
func (e *Engine) Next() mono.Time {
	if e.closed {
		return mono.Never
	}
	if e.upkeep.busy {
		return e.outbox.Next()
	}
	return e.outbox.Next().Min(e.upkeep.nextLook)
}

// Close stops all letters that are under way, and starts nothing more. Answers that still
// arrive are saved.
func (e *Engine) Close() {
	e.closed = true
	for _, f := range e.sortedFlights() {
		e.stop(f)
	}
	e.saveAgain()
}

// LastChore returns what is still to be written when the box closes.
func (e *Engine) LastChore(now mono.Time, wall Millis) *Chore {
	c := &Chore{Wall: wall, Receipts: e.receipts.pending(), Names: e.pendingNames(mono.Never)}
	e.upkeep.checkClock(now, c)
	return c
}

// Entered reports that a peer is connected.
func (e *Engine) Entered(id zre.ID, name string) {
	e.outbox.Entered(id)
	e.names.entered(id, name, e.identities.keys[id])
}

// Joined reports that a peer, or this node, offers a service.
func (e *Engine) Joined(now mono.Time, id zre.ID, service string) {
	e.outbox.Joined(now, id, service)
	if service != Inbox {
		e.names.shows(id, Serves)
		return
	}
	e.names.shows(id, TakesLetters)
	e.upkeep.nextLook = now // Another program may wait for this name.
}

// Left reports that a peer has stopped offering a service.
func (e *Engine) Left(id zre.ID, service string) { e.outbox.Left(id, service) }

// Exited reports that a peer is gone.
func (e *Engine) Exited(now mono.Time, id zre.ID) {
	e.outbox.Exited(now, id)
	e.names.exited(id)
	delete(e.identities.keys, id)
}

func (e *Engine) report(r Report) { e.fx.Reports = append(e.fx.Reports, r) }
