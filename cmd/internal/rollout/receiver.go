package rollout

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// maxQueries is the number of queries that may be open. A publisher has one at a time.
	maxQueries = 256
	// lingerTime is how long Close waits for publishers, in addition to a few round trips.
	lingerTime = time.Second
	// lingerPoll is the interval at which Close checks on those publishers.
	lingerPoll = 20 * time.Millisecond
)

// Receiver answers the queries of publishers about one inbox, and runs its command.
type Receiver struct {
	node       *zyre.Node
	mesh       *service.Mesh
	content    *content.Content
	inbox      hooks.Inbox
	log        *slog.Logger
	service    *service.Service
	closing    context.Context // canceled when open queries must end
	endQueries context.CancelFunc
	records    *appendfile.Log[engine.Record]
	writing    sync.Mutex // held by persist while it writes; locked before mu

	recorders   RecorderRule
	listings    callSlots // inventories that are being sent
	from        []string  // content.Options.From
	versionFile versionFile
	reports     reports
	claims      sync.Map // the engine.Claim of each connected publisher that has made one, by zyre.ID
	stopClaims  func()   // ends the calls of forgetClaim

	// These are nil without a command.
	command *Command
	execute func(context.Context, *execute.Command) error // command.Supervisor.Run, except in tests
	journal *appendfile.Log[engine.JournalEntry]
	finder  *fileguard.Finder // looks up files in the inbox without following links
	flush   func() error      // journal.Sync, except in tests
	queued  chan struct{}     // signaled when the engine has a job for Run
	runDone chan struct{}     // closed when Run has returned
	resumed time.Time         // when unfinished commands were found in the journal; zero if there were none

	mu      sync.Mutex
	engine  *engine.Queue                   // guarded by mu; see apply
	updated map[*engine.Query]chan struct{} // guarded by mu; signaled when an open query has updates

	standing map[string]engine.File // guarded by mu; by path, the version that a standing offer has last asked about

	changed clock.Signal // guarded by mu; signals that the inventory may have changed

	unsavedRecords unsaved[engine.Record]       // guarded by mu
	unsavedEntries unsaved[engine.JournalEntry] // guarded by mu
}

// Receiving contains the optional settings of a Receiver.
type Receiving struct {
	From        []string // content.Options.From
	VersionFile string   // its first line is the version that the device is running
}

// NewReceiver serves the results of the inbox of c. command may be nil. The caller must call
// Prepare on the options of c, pass all events of c to Note,
// start Run, and call Close before it closes c.
func NewReceiver(m *service.Mesh, c *content.Content, command *Command, log *slog.Logger, how Receiving) (*Receiver, error) {
	inbox := hooks.Of(c).Inbox
	r := &Receiver{
		node:     m.Node(),
		mesh:     m,
		content:  c,
		inbox:    inbox,
		log:      log,
		engine:   engine.NewQueue(engineInbox{inbox}, command != nil),
		updated:  map[*engine.Query]chan struct{}{},
		standing: map[string]engine.File{},

		recorders:   RecorderRule{Guard: hooks.Guard(m.Node())},
		from:        how.From,
		versionFile: versionFile{path: how.VersionFile},
	}
	r.closing, r.endQueries = context.WithCancel(context.Background())
	gate := hooks.Gate{Admit: r.admit, Outcome: r.outcome, Claim: r.claimOf}
	if command != nil {
		r.command = command
		r.execute = command.Supervisor.Run
		if command.Execute != nil {
			r.execute = command.Execute
		}
		if disk.IsInMemory(command.Inbox) {
			log.Warn("the inbox is in RAM (tmpfs), so the command runs again for the same files after a reboot, and "+
				"a publisher can stop that loop only if this node has a fixed name (--name or a roster); "+
				"use a directory that survives reboots and updates", "inbox", command.Inbox)
		}
		r.queued = make(chan struct{}, 1)
		r.runDone = make(chan struct{})
		gate.Lock = r.lockForWrite
	}
	err := r.restore()
	if err == nil {
		r.service, err = m.Serve(access.ResultsService, r.serveQuery, hooks.LayerEndpoint, service.Parallel(maxQueries), service.Waiting(0))
	}
	if err != nil {
		return nil, errors.Join(err, r.closeFiles())
	}
	r.stopClaims = r.node.Observe(zyre.Observer{Event: r.forgetClaim})
	inbox.SetGate(gate)
	return r, nil
}

// engineInbox adapts an inbox to engine.Inbox.
type engineInbox struct{ hooks.Inbox }

func (engineInbox) Now() int64 { return time.Now().Unix() }

func (in engineInbox) Present(f engine.File) engine.Delivery {
	return deliveryOf(in.Receipt(f))
}

func deliveryOf(r hooks.Receipt) engine.Delivery {
	return engine.Delivery{File: r.File, Sender: engine.Sender{Name: r.Peer, Key: r.Key}}
}

// apply calls input, which may use the engine, and performs the effects. It does not touch the
// disk: whoever acts on a decision calls persist first.
func (r *Receiver) apply(input func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	input()
	effects := r.engine.TakeEffects()
	r.unsavedRecords.add(effects.Records)
	r.unsavedEntries.add(effects.Store)
	for _, q := range effects.Updated {
		clock.Wake(r.updated[q])
	}
	if len(effects.Records) > 0 || len(effects.Store) > 0 || effects.Listed {
		r.changed.Broadcast()
	}
	for _, publisher := range effects.Resubscribe {
		r.inbox.Resubscribe(publisher)
	}
	if effects.Queued {
		clock.Wake(r.queued)
	}
}

// Note records an event of the inbox.
func (r *Receiver) Note(ev *content.Event) {
	file := fileOf(ev)
	switch ev.Kind {
	case content.Delivered:
		sender := r.senderOf(ev)
		if r.command == nil {
			r.observe([]engine.File{file}, func() {})
		}
		r.apply(func() {
			r.engine.Delivered(file, sender)
			r.changed.Broadcast()
		})
	case content.Retracted:
		r.apply(func() {
			r.engine.Retracted(file)
			r.changed.Broadcast()
		})
		r.persistOrWarn() // otherwise, the old result could be taken for that of a new delivery
	case content.Failed:
		r.noteTakenName(ev)
		if ev.File.Deleted {
			r.apply(func() { r.engine.Progressed(file) })
		} else {
			r.apply(func() { r.engine.TransferFailed(file, ev.Peer, console.WithoutPackages(ev.Reason)) })
		}
		r.persistOrWarn() // so that the failure is still listed after a power cut
	default:
		r.apply(func() { r.engine.Progressed(file) })
	}
}

// senderOf returns the publisher of a delivered file. Its receipt has the key even if it has left.
func (r *Receiver) senderOf(ev *content.Event) engine.Sender {
	p, isConnected := r.node.Peer(ev.Peer)
	return engine.Sender{
		ID: ev.Peer, Name: ev.Name, Key: r.inbox.Receipt(fileOf(ev)).Key,
		IsNumbered: !isConnected || slices.Contains(p.Groups, NumbersGroup), // assumed if the peer has left, so that a failed command is not retried
	}
}

// Queued returns the number of files for which the command has not started yet.
func (r *Receiver) Queued() (n int) {
	r.apply(func() { n = r.engine.Queued() })
	return n
}

// Advice returns a hint about --overwrite to append to the text of err, or "" unless a file was modified locally.
func Advice(err error) string {
	if !errors.Is(err, fileguard.ErrChanged) {
		return ""
	}
	return ", or use zyre receive --overwrite"
}

// Close waits for the running command, gives publishers time to fetch their results, and stops the
// service. Run must have been started, and its context must be done.
func (r *Receiver) Close(ctx context.Context) error {
	if r.command != nil {
		<-r.runDone
	}
	lingerCtx, cancel := context.WithTimeout(ctx, lingerTime+lookup.ConnectTime(r.node))
	defer cancel()
	for r.expectsQuery() && clock.Sleep(lingerCtx, lingerPoll) == nil {
		continue
	}
	r.endQueries()
	closeCtx, cancel := context.WithTimeout(ctx, lingerTime+lookup.ConnectTime(r.node))
	defer cancel()
	_ = r.service.Close(closeCtx) // a publisher that misses its answer reports that itself
	r.stopClaims()
	r.persistOrWarn()
	return r.closeFiles()
}

// expectsQuery reports whether a publisher has not fetched its results yet. That of a resumed command may
// still be connecting.
func (r *Receiver) expectsQuery() bool {
	publishers := slices.DeleteFunc(r.node.Peers(), func(p zyre.Peer) bool {
		role := p.Headers[Header]
		mayQuery := role == AsksAll || role == AsksCommands && r.command != nil
		return !mayQuery
	})
	if len(publishers) == 0 {
		return time.Since(r.resumed) < lingerTime
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.ContainsFunc(publishers, func(p zyre.Peer) bool { return !r.engine.IsServed(p.ID) })
}
