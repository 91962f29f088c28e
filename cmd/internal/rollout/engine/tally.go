package engine

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zre"
)

// TallyConfig contains the settings of a Tally.
type TallyConfig struct {
	Wait time.Duration // how long to wait for a device that is offline
	Stay bool          // the publisher runs until it is interrupted
	// Batch, if not zero, limits the devices that are updated at a time, and excludes unexpected receivers.
	// No further device starts once more than MaxFailures have failed.
	Batch, MaxFailures int
	// QuietTime is how long transfers must be idle, on a fast network, to count as finished.
	QuietTime time.Duration
	// MemberName returns the authenticated name of a key, or "". It must not block.
	MemberName func(curve.Key) string
}

// Identity identifies a peer. The ID alone does not, because another key may claim it later.
type Identity struct {
	ID  zre.ID
	Key curve.Key // zero without security
}

// Kind is a peer's role in roll-outs.
type Kind int

// The kinds of peers.
const (
	// Legacy peers answer no queries: early releases, chats, and programs that use package content.
	Legacy Kind = iota
	// Stores is a receiver without a command.
	Stores
	// Runs is a receiver with a command.
	Runs
	// OtherKind peers announce something else, as publishers do. They are polled like Stores.
	OtherKind
)

// Peer is a snapshot of a connected peer.
type Peer struct {
	Identity
	Name        string // as claimed by the peer
	Kind        Kind
	Groups      []string
	TakesOffers bool // it provides the service that accepts offers of single files
	IsReady     bool // it is responsive
	KeepsOrder  bool // it compares publication numbers, and reports conflicts
}

// Device is a receiver that the user expects.
type Device struct {
	Name string
	// Matches reports whether a peer is a node of the device. It must be a pure function.
	Matches func(*Peer) bool
}

// View is the state of the mesh and of the transfers at one moment.
type View struct {
	Peers []Peer
	// ConnectTime is the allowance for network latency, which is added to the timeouts.
	ConnectTime time.Duration
	Served      int  // number of files that the servers offer
	Behind      int  // number of clients that are still downloading
	Progressed  bool // the statistics of the transfers have changed since the last View
}

// TallyEffects are what the driver must do after an input, in this order.
type TallyEffects struct {
	Start   []*Poll  // begin to query these receivers
	Wake    []*Poll  // query again now, instead of after the backoff
	Stop    []*Poll  // cancel these polls
	Reports []Report // confirmations and failed commands, to be shown as they occur
}

// Tally is the state of one publisher. It is not safe for concurrent use.
type Tally struct {
	cfg     TallyConfig
	devices []Device
	effects TallyEffects

	began        time.Time
	view         View      // the latest one
	lastProgress time.Time // of any transfer

	files   []File // nil until they have been hashed
	version int    // counts the changes of files

	receivers []*receiver            // in the order of their discovery
	clients   map[Identity]*client   // what the file servers have seen of each peer
	online    map[Identity]*receiver // the responsive peers of the view; nil for those that are not tracked

	progress   Progress
	resumed    time.Time            // when progress was loaded
	isUnsaved  bool                 // progress has changed
	hasRepeats bool                 // some device may have reached maxInstalls
	holders    map[string]*receiver // of the current turns, by Device.Name
}

// NewTally returns the engine of a publisher.
func NewTally(cfg TallyConfig) *Tally {
	progress := Progress{Turns: map[string]Turn{}, Installs: map[string]Installs{}}
	return &Tally{cfg: cfg, clients: map[Identity]*client{}, progress: progress, holders: map[string]*receiver{}}
}

// Begin starts the wait for expected devices.
func (e *Tally) Begin(now time.Time) { e.began = now }

// SetDevices replaces the expected devices.
func (e *Tally) SetDevices(devices []Device) { e.devices = devices }

// SetFiles replaces the published files. Receivers are asked about them after the next Look.
func (e *Tally) SetFiles(files []File) {
	if !slices.Equal(files, e.files) {
		e.files = files
		e.version++
	}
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

// Look updates the receivers from a new view, and starts and stops their polls.
func (e *Tally) Look(now time.Time, view View) {
	e.view = view
	if view.Behind > 0 || view.Progressed && !e.isBatched() { // any client can change the statistics
		e.lastProgress = now
	}
	connected := map[Identity]*Peer{}
	for i := range view.Peers {
		connected[view.Peers[i].Identity] = &view.Peers[i]
	}
	for _, r := range e.receivers {
		e.update(now, r, connected[r.peer.Identity])
	}
	e.online = map[Identity]*receiver{}
	for i := range view.Peers {
		// An unresponsive peer may have been replaced and pruned already, and must not come back.
		if view.Peers[i].IsReady {
			e.online[view.Peers[i].Identity] = e.discover(now, &view.Peers[i])
		}
	}
	e.checkRepeats(now)
	if e.isBatched() && e.files != nil {
		e.takeTurns(now)
	}
	e.pruneReceivers()
	e.pruneClients(now, connected)
}

// discover begins to track a peer, if it is new and has a command, is an expected receiver, or
// may report a conflict. It returns the peer's receiver, or nil.
func (e *Tally) discover(now time.Time, p *Peer) *receiver {
	if i := slices.IndexFunc(e.receivers, func(r *receiver) bool { return r.is(p) }); i >= 0 {
		return e.receivers[i]
	}
	receivesFiles := p.Kind == Stores || p.TakesOffers || e.clients[p.Identity].isSubscribed()
	isExpectedReceiver := receivesFiles && e.isExpected(p)
	mayConflict := p.Kind == Stores && p.KeepsOrder
	if p.Kind != Runs && !isExpectedReceiver && !mayConflict {
		return nil
	}
	r := &receiver{peer: *p, member: e.cfg.MemberName(p.Key), discovered: now}
	e.receivers = append(e.receivers, r)
	e.update(now, r, p)
	if c := e.clients[p.Identity]; c != nil && c.uncounted != nil {
		e.countInstall(now, r, *c.uncounted)
		c.uncounted = nil
	}
	return r
}

func (e *Tally) isExpected(p *Peer) bool {
	return slices.ContainsFunc(e.devices, func(d Device) bool { return d.Matches(p) })
}

// update records whether a receiver is connected, and starts or stops its poll. p is the peer with
// the receiver's identity, or nil.
func (e *Tally) update(now time.Time, r *receiver, p *Peer) {
	isOnline := p != nil && r.is(p)
	if isBack := isOnline && p.IsReady && !r.isResponsive(); isBack {
		e.reconnected(r)
	}
	if isOnline {
		r.peer = *p
	}
	if isOnline != r.isOnline {
		r.isOnline = isOnline
		r.lastChange = now
	}
	r.hasCopy = r.hasCopy && r.isResponsive()
	if isBystander := r.peer.Kind == Stores && r.peer.KeepsOrder && !e.isExpected(&r.peer); isBystander != r.isBystander {
		r.isBystander = isBystander
		r.results = nil // a bystander's results do not show whether it has the files
		r.version = 0
	}
	mayJoinGroup := isOnline && len(r.files) == 0
	if r.version != e.version || mayJoinGroup {
		e.stopPoll(r)
		r.version = e.version
		r.assign(e.files)
	}
	if !isOnline || e.isBatched() && !r.holdsTurn {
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

// reconnected discards the results of a receiver if they decide whether it gets the files. A node with
// a fixed ID may have rebooted, and lost its inbox.
func (e *Tally) reconnected(r *receiver) {
	needsTurn := e.isBatched() && !r.holdsTurn && r.isComplete()
	if needsTurn || e.mayLoop(r) {
		r.attempt = attempt{hadTurn: r.holdsTurn}
		r.results = nil
		r.version = 0
	}
}

// pruneReceivers forgets the receivers that are gone and do not affect any verdict.
func (e *Tally) pruneReceivers() {
	all := slices.Clone(e.receivers)
	e.receivers = slices.DeleteFunc(e.receivers, func(r *receiver) bool {
		// A publisher that stays would otherwise accumulate every receiver that it has ever seen.
		owesResult := r.isInvolved && !e.cfg.Stay
		matters := r.isOnline || owesResult || e.isExpected(&r.peer)
		if r.holdsTurn || matters && !slices.ContainsFunc(all, r.isReplacedBy) {
			return false
		}
		e.stopPoll(r)
		return true
	})
}
