package engine

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
	"github.com/zyremesh/go-zyre/zre"
)

// TallyConfig contains the settings of a Tally.
type TallyConfig struct {
	Wait time.Duration // how long to wait for a device that is offline
	Stay bool          // the publisher runs until it is interrupted
	// Batch, if not zero, limits the devices that are updated at a time, and excludes unexpected receivers.
	// No further device starts once more than MaxFailures have failed.
	Batch, MaxFailures int
	// Reinstall makes the expected devices run their commands again where those have succeeded.
	Reinstall bool
	// QuietTime is how long transfers must be idle, on a fast network, to count as finished.
	QuietTime time.Duration
	// MemberName returns the authenticated name of a key, or "". It must not block.
	MemberName func(curve.Key) string
	// Transfer returns what the table of results knows of a file at a peer. It must not block.
	Transfer func(Identity, File) Result
	// IsRenamed reports whether only a rename has published a name. Receivers with a command do not get such files.
	// It may be nil, and must not block.
	IsRenamed func(name string) bool
}

// Identity identifies a peer. The ID alone does not, because another key may claim it later.
type Identity = verdict.Identity

// Kind is a peer's role in roll-outs.
type Kind int

// The kinds of peers.
const (
	// Legacy peers answer no queries: chats, and programs that use package content.
	Legacy Kind = iota
	// Stores is a receiver without a command.
	Stores
	// Runs is a receiver with a command.
	Runs
	// OtherKind peers announce something else, as publishers do. Some become receivers later.
	OtherKind
)

// Peer is a snapshot of a connected peer.
type Peer struct {
	Identity
	Name         string // as claimed by the peer
	Claim        string // Name in the form that a Selector has
	Kind         Kind
	Groups       []string
	TakesOffers  bool // it provides the service that accepts offers of single files
	IsSubscribed bool // it has an open connection for files
	IsReady      bool // it is responsive
	CanReinstall bool // it understands Query.Reinstall
}

// View is the state of the mesh and of the transfers at one moment.
type View struct {
	Peers []Peer
	// ConnectTime is the allowance for network latency, which is added to the timeouts.
	ConnectTime time.Duration
	Behind      int  // number of clients that are still downloading
	Progressed  bool // the statistics of the transfers have changed since the last View
}

// TallyEffects are what the driver must do after an input, in this order.
type TallyEffects struct {
	Start   []*Poll       // begin to query these receivers
	Wake    []*Poll       // query again now, instead of after the backoff
	Stop    []*Poll       // cancel these polls
	Inspect []*Inspection // call Inspected for each
	Reports []Report      // confirmations and failed commands, to be shown as they occur
}

// Tally is the state of one publisher. It is not safe for concurrent use.
type Tally struct {
	cfg     TallyConfig
	devices deviceIndex
	selects bool // devices are expected, or have been
	effects TallyEffects

	began        time.Time
	view         View      // the latest one
	lastProgress time.Time // when any transfer last made progress

	files   []File // nil until they have been hashed
	version int    // counts the changes of files

	receivers []*receiver // in the order of their discovery
	index     receiverIndex
	clients   map[zre.ID]map[curve.Key]*client // what the file servers have seen of each peer
	connected map[Identity]*Peer               // the peers of the view
	online    map[Identity]*receiver           // the responsive peers of the view; nil for those that are not tracked
	announced map[topic]announcement           // the reports on the current files; at most maxAnnounced

	progress     Progress
	resumed      time.Time            // when progress was loaded
	isUnsaved    bool                 // progress has changed
	hasRepeats   bool                 // some device may have reached maxInstalls
	holders      map[string]*receiver // the receivers that hold the current turns, by device ID
	turns        turnIndex
	paused       time.Time   // since when too many devices count as failed, or zero
	inspectAfter time.Time   // earlier inspections are outdated
	hasLooked    bool        // since the files or devices last changed
	queue        []*expected // the devices that could take a turn at the last Look, in order
}

// NewTally returns the engine of a publisher.
func NewTally(cfg TallyConfig) *Tally {
	progress := Progress{Turns: map[string]Turn{}, Installs: map[string]Installs{}}
	return &Tally{
		cfg: cfg, index: indexReceivers(nil), clients: map[zre.ID]map[curve.Key]*client{},
		progress: progress, holders: map[string]*receiver{}, turns: newTurnIndex(), announced: map[topic]announcement{},
	}
}

// Begin starts the wait for expected devices.
func (e *Tally) Begin(now time.Time) { e.began = now }

// SetDevices replaces the expected devices. The driver calls it whenever the roster changes.
func (e *Tally) SetDevices(devices []Device) {
	old := e.devices
	e.devices = indexDevices(devices)
	e.selects = e.selects || len(devices) > 0
	e.hasLooked = false
	for _, d := range old.all {
		if e.devices.byID[d.id] == nil {
			delete(e.progress.Installs, d.id) // If it returns without the files, that is not a loop.
		}
	}
	for _, r := range e.receivers {
		if e.cfg.Stay && r.counts[Conflict] > 0 {
			e.startOver(r) // It may have lost the role for which it has kept its version.
		}
	}
}

// SetFiles replaces the published files. Receivers are asked about them after the next Look.
func (e *Tally) SetFiles(files []File) {
	if !slices.Equal(files, e.files) {
		e.files = files
		e.version++
		clear(e.announced)
		e.hasLooked = false
	}
}

// filesFor returns the files that a receiver would get if it were in all groups.
func (e *Tally) filesFor(r *receiver) []File {
	if r.peer.Kind != Runs || e.cfg.IsRenamed == nil {
		return e.files
	}
	return slices.DeleteFunc(slices.Clone(e.files), func(f File) bool { return e.cfg.IsRenamed(f.Name) })
}

// IsCurrent reports whether the files are known, and Look has applied them to all receivers.
func (e *Tally) IsCurrent() bool {
	return e.files != nil && !slices.ContainsFunc(e.receivers, func(r *receiver) bool { return r.version != e.version })
}

// TakeEffects returns the effects of the inputs since the last call.
func (e *Tally) TakeEffects() TallyEffects {
	effects := e.effects
	e.effects = TallyEffects{}
	return effects
}

// Look updates the receivers from a new view, and starts and stops their polls. Its cost is linear
// in the number of peers and devices.
func (e *Tally) Look(now time.Time, view View) {
	e.view = view
	e.hasLooked = true
	hasProgressed := view.Progressed && !e.isBatched() // any client can change the statistics
	if view.Behind > 0 || hasProgressed {
		e.lastProgress = now
	}
	e.connected = make(map[Identity]*Peer, len(view.Peers))
	for i := range view.Peers {
		e.connected[view.Peers[i].Identity] = &view.Peers[i]
	}
	for _, r := range e.receivers {
		e.update(now, r, e.connected[r.peer.Identity])
	}
	if e.index.isStale {
		e.index = indexReceivers(e.receivers)
	}
	e.online = make(map[Identity]*receiver, len(view.Peers))
	for i := range view.Peers {
		// An unresponsive peer may have been replaced and pruned already, and must not come back.
		if view.Peers[i].IsReady {
			e.online[view.Peers[i].Identity] = e.discover(now, &view.Peers[i])
		}
	}
	e.checkRepeats(now)
	if e.isBatched() && e.files != nil {
		e.followTurns(now)
		e.queueDevices(now)
		e.startTurns(now)
	}
	e.pruneReceivers()
	e.pruneClients(now)
}

// discover begins to track a peer, if it is new and has a command, may report a conflict, or is
// another kind of expected receiver. It returns the peer's receiver, or nil.
func (e *Tally) discover(now time.Time, p *Peer) *receiver {
	for _, r := range e.index.withID(p.ID) {
		if r.is(p) {
			return r
		}
	}
	receivesFiles := p.TakesOffers || p.IsSubscribed
	isExpectedReceiver := receivesFiles && e.IsExpected(p)
	if p.Kind != Runs && p.Kind != Stores && !isExpectedReceiver {
		return nil
	}
	r := &receiver{peer: *p, member: e.cfg.MemberName(p.Key), discovered: now}
	r.lasting = lastingName(r)
	e.adoptInstalls(r)
	e.receivers = append(e.receivers, r)
	e.index.add(r)
	e.update(now, r, p)
	if c := e.client(p.Identity); c != nil && c.uncounted != nil {
		e.countInstall(now, r, *c.uncounted)
		c.uncounted = nil
	}
	return r
}

// IsExpected reports whether a peer is a node of an expected device.
func (e *Tally) IsExpected(p *Peer) bool { return e.devices.of(p) != nil }

// LeavesOut reports whether a peer may have a command, although other devices are expected. It is neither sent the
// files nor queried, because a query is an offer.
func (e *Tally) LeavesOut(p *Peer) bool {
	mayInstall := p.Kind == Runs || p.Kind == OtherKind
	return mayInstall && e.selects && !e.IsExpected(p)
}

// update records whether a receiver is connected, and starts or stops its poll. p is the peer with
// the receiver's identity, or nil.
func (e *Tally) update(now time.Time, r *receiver, p *Peer) {
	isOnline := p != nil && r.is(p)
	if isBack := isOnline && p.IsReady && !r.isResponsive(); isBack {
		e.reconnected(now, r)
	}
	e.retryIfDue(now, r)
	if isOnline {
		e.setPeer(r, p)
	}
	if isOnline != r.isOnline {
		r.isOnline = isOnline
		r.lastChange = now
	}
	e.index.setCopy(r, r.hasCopy && r.isResponsive())
	isLeftOut := e.LeavesOut(&r.peer) && !r.holdsTurn
	if isBystander := isLeftOut || (r.peer.Kind == Stores && !e.IsExpected(&r.peer)); isBystander != r.isBystander {
		r.isBystander = isBystander
		e.startOver(r) // a bystander's results do not show whether it has the files
	}
	if mustReinstall := e.cfg.Reinstall && e.IsExpected(&r.peer); mustReinstall != r.mustReinstall {
		r.mustReinstall = mustReinstall
		r.results = nil // they answer another question
		r.version = 0
	}
	mayJoinGroup := isOnline && len(r.files) == 0
	if r.version != e.version || mayJoinGroup {
		e.stopPoll(r)
		r.version = e.version
		r.assign(e.filesFor(r))
	}
	awaitsTurn := e.isBatched() && !r.holdsTurn
	if !isOnline || awaitsTurn || isLeftOut {
		e.stopPoll(r)
		return
	}
	if r.poll != nil || len(r.files) == 0 || r.isSettled() {
		return
	}
	if r.peer.Kind == Legacy {
		e.updateLegacy(now, r)
	} else {
		e.startPoll(r)
	}
}

// setPeer updates the peer of a receiver. A node with a fixed ID may restart under another name.
func (e *Tally) setPeer(r *receiver, p *Peer) {
	isRenamed := p.Name != r.peer.Name
	r.peer = *p
	if isRenamed {
		r.lasting = lastingName(r)
		e.index.isStale = true
	}
}

// reconnected discards the results of a receiver if they decide whether it gets the files. A node with
// a fixed ID may have rebooted, and lost its inbox.
func (e *Tally) reconnected(now time.Time, r *receiver) {
	needsTurn := e.isBatched() && !r.holdsTurn && r.isComplete()
	mayResume := e.cfg.Stay && r.failure == goneReason
	if needsTurn || mayResume || e.mayLoop(r) {
		e.startOver(r)
	}
	r.retryNow(now)
	r.retryDelay = 0
	r.inspected = time.Time{}
}

// startOver discards the results of a receiver, so that it is asked again.
func (e *Tally) startOver(r *receiver) {
	e.index.setCopy(r, false)
	r.attempt = attempt{hadTurn: r.holdsTurn}
	r.results = nil
	r.version = 0
}

// pruneReceivers forgets the receivers that are gone and do not affect any verdict.
func (e *Tally) pruneReceivers() {
	count := len(e.receivers)
	isReplaced := e.replaceRestarted()
	e.receivers = slices.DeleteFunc(e.receivers, func(r *receiver) bool {
		// A publisher that stays would otherwise accumulate every receiver that it has ever seen.
		owesResult := r.isInvolved && !e.cfg.Stay
		matters := r.isOnline || owesResult || e.IsExpected(&r.peer)
		stillMatters := matters && !isReplaced[r]
		if r.holdsTurn || stillMatters {
			return false
		}
		e.stopPoll(r)
		return true
	})
	if len(e.receivers) < count {
		e.index = indexReceivers(e.receivers)
	}
}

// replaceRestarted returns the receivers that have restarted as another one, which then owes their results.
func (e *Tally) replaceRestarted() map[*receiver]bool {
	// The newest online receiver of each sort can replace all that an older one could.
	type sort struct {
		member, name          string
		hasCommand, isSettled bool
	}
	newest := map[sort]*receiver{}
	for _, r := range e.receivers {
		if r.isOnline {
			newest[sort{r.member, r.peer.Name, r.peer.Kind == Runs, r.isSettled()}] = r
		}
	}
	isReplaced := map[*receiver]bool{}
	for _, r := range e.receivers {
		for _, hasCommand := range []bool{true, false} {
			for _, isSettled := range []bool{true, false} {
				if next := newest[sort{r.member, r.peer.Name, hasCommand, isSettled}]; next != nil && r.isReplacedBy(next) {
					isReplaced[r] = true
					next.isInvolved = next.isInvolved || r.isInvolved
				}
			}
		}
	}
	return isReplaced
}
