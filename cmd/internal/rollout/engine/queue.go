package engine

import (
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/zre"
)

// Inbox answers the engine's questions about the inbox. Its methods must not block.
type Inbox interface {
	// Path returns the path of a file in the inbox. All versions of a file have the same path.
	Path(f File) string
	// CheckLatest returns an error if another version has replaced f or is being received.
	CheckLatest(f File) error
	// Present returns the version that has a receipt for the path of f. It has no digest if there is none.
	Present(f File) Delivery
	// Now returns the Unix time, which is only displayed and may be wrong.
	Now() int64
}

// Sender is the publisher of a file.
type Sender struct {
	ID   zre.ID
	Name string
	Key  curve.Key
	// IsNumbered means that the sender numbers its publications. Chats and programs that use package content do not.
	IsNumbered bool
	Privacy    Privacy // who may learn of the files that it sends
}

// QueueEffects are what the driver must do after an input.
type QueueEffects struct {
	// Records lists the publications to store. The driver must flush them before it writes Store, so
	// that no job survives a crash without its publication.
	Records []Record
	// Store lists the entries to append to the journal, in order. The driver must flush them before it sends
	// updates, so that no publisher receives a result that a crash could lose.
	Store []JournalEntry
	// Updated lists the queries that have new updates. It may contain duplicates.
	Updated []*Query
	// Resubscribe lists the publishers that may have sent a file before, or had it rejected, and must send it again.
	Resubscribe []zre.ID
	// Queued means that Next has a job to return.
	Queued bool
	// Listed means that the result of List may have changed. So do Records and Store.
	Listed bool
}

// Queue is the state of one receiver. It is not safe for concurrent use.
type Queue struct {
	inbox       Inbox
	hasCommand  bool
	hasObserved bool // see Observe
	effects     QueueEffects

	records map[string]Record // by path; one for each file of the inbox, and each path in absent
	absent  map[string]bool   // paths with a record but no file; at most maxAbsent

	// There is one job for each file of the inbox, and the queue contains each path at most once,
	// so the limits of the inbox also apply to these four.
	jobs     map[string]*Job // by path
	queue    []string        // paths, oldest first
	isQueued map[string]bool // the paths in queue
	started  map[string]bool // the paths whose command has started, and has no result yet

	deleted map[string]JournalEntry // see keepResult; its paths are in absent

	locked *Job              // the job whose command is using its file, or nil
	writes map[string][]File // by path; the driver limits their number

	arrivals map[string]*arrival // by path; each has a record
	rejected rejections          // see Refuse
	declined rejections          // see Decline

	queries  []*Query           // the open ones; the driver limits their number
	refusals map[string]refusal // by path; at most maxRefusals
	isServed map[zre.ID]bool    // connected publishers that are not expected to query again
}

// NewQueue returns the engine of a receiver. Without a command, a file is OK as soon as it is stored.
func NewQueue(inbox Inbox, hasCommand bool) *Queue {
	return &Queue{
		inbox:      inbox,
		hasCommand: hasCommand,
		records:    map[string]Record{},
		absent:     map[string]bool{},
		jobs:       map[string]*Job{},
		isQueued:   map[string]bool{},
		started:    map[string]bool{},
		deleted:    map[string]JournalEntry{},
		writes:     map[string][]File{},
		arrivals:   map[string]*arrival{},
		rejected:   rejections{byPath: map[string]Refusal{}},
		declined:   rejections{byPath: map[string]Refusal{}},
		refusals:   map[string]refusal{},
		isServed:   map[zre.ID]bool{},
	}
}

// runsFor reports whether there is a command for a file. There is none for a symbolic link.
func (e *Queue) runsFor(f File) bool { return e.hasCommand && !treeentry.IsLinkHex(f.SHA256) }

// TakeEffects returns the effects of the inputs since the last call.
func (e *Queue) TakeEffects() QueueEffects {
	effects := e.effects
	e.effects = QueueEffects{}
	return effects
}
