// Package queue makes the decisions of a receiver in a roll-out: when the command runs for a file,
// what the journal records, and what each publisher is told.
//
// The package is pure. Its driver, rollout.Receiver, passes in the events of the inbox, the
// queries of publishers and the outcomes of commands, and performs the [Effects] after each input.
// The scripts in testdata show every rule.
//
// Each path in the inbox has an order.Record, which decides the version that may be received, and
// at most one [Job], for the version that arrived last:
//
//	               delivered, or published again
//	   ┌──────────────────────────────────────────────────┐
//	   ▼                                                  │
//	waiting (Due) ──┬── the command fails ─────────► failed (Held)
//	                ├── the file is unusable ──────► refused (Held)
//	                └── the command succeeds ──────► ok (Succeeded)
//
// The lower-case word is the state that publishers see, and the other is the [Stage] in the
// journal. Every state survives a restart. Only a new publication retries a failed job, whereas any
// offer retries a refused one, whose command has not run. A new version replaces the job in any
// state, but a running command is never stopped: its outcome is discarded.
package queue

import (
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/order"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/status"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zre"
)

// Inbox answers the engine's questions about the inbox. Its methods must not block.
type Inbox interface {
	// Path returns the path of a file in the inbox. All versions of a file have the same path.
	Path(f status.File) string
	// CheckLatest returns an error if another version has replaced f or is being received.
	CheckLatest(f status.File) error
	// Now returns the Unix time, which is only displayed and may be wrong.
	Now() int64
}

// Sender is the publisher of a file.
type Sender struct {
	ID   zre.ID
	Name string
	Key  curve.Key
	// IsNumbered means that the sender numbers its publications. Older releases do not.
	IsNumbered bool
}

// Effects are what the driver must do after an input.
type Effects struct {
	// Records lists the publications to store. The driver must flush them before it writes Store, so
	// that no job survives a crash without its publication.
	Records []order.Record
	// Store lists the entries to append to the journal, in order. The driver must flush them before it sends
	// updates, so that no publisher receives a result that a crash could lose.
	Store []Entry
	// Updated lists the queries that have new updates. It may contain duplicates.
	Updated []*Query
	// Queued means that Next has a job to return.
	Queued bool
}

// Engine is the state of one receiver. It is not safe for concurrent use.
type Engine struct {
	inbox      Inbox
	hasCommand bool
	effects    Effects

	records map[string]order.Record // by path; one for each file of the inbox, and each path in absent
	absent  map[string]bool         // paths with a record but no file; at most maxAbsent

	// There is one job for each file of the inbox, and the queue contains each path at most once,
	// so the limits of the inbox also apply to these three.
	jobs     map[string]*Job // by path
	queue    []string        // paths, oldest first
	isQueued map[string]bool // the paths in queue

	queries  []*Query           // the open ones; the driver limits their number
	refusals map[string]refusal // by path; at most maxRefusals
	isServed map[zre.ID]bool    // connected publishers that are not expected to query again
}

// New returns the engine of a receiver. Without a command, a file is OK as soon as it is stored.
func New(inbox Inbox, hasCommand bool) *Engine {
	return &Engine{
		inbox:      inbox,
		hasCommand: hasCommand,
		records:    map[string]order.Record{},
		absent:     map[string]bool{},
		jobs:       map[string]*Job{},
		isQueued:   map[string]bool{},
		refusals:   map[string]refusal{},
		isServed:   map[zre.ID]bool{},
	}
}

// TakeEffects returns the effects of the inputs since the last call.
func (e *Engine) TakeEffects() Effects {
	effects := e.effects
	e.effects = Effects{}
	return effects
}
