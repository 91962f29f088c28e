package fleet

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// sampleInterval is how often a recorder notes when it last heard from its peers. An Exit event does
	// not say that, and may come a minute later.
	sampleInterval = 5 * time.Second
	// saveDelay collects the changes of a fleet that connects all at once.
	saveDelay = 50 * time.Millisecond
	// maxTables is the number of callers that are answered concurrently, because each has a copy of the table.
	maxTables = 16
	// tableInterval is the pace at which one member may ask for the table.
	tableInterval = time.Second
	// tableDrain is how long those calls may continue when the recorder stops.
	tableDrain = time.Second
)

// Recorder implements "zyre inventory --keep". It records when each member of the roster was last
// seen, the Snapshot of its receivers and its standing offers, and answers Fetch.
type Recorder struct {
	mesh  *service.Mesh
	node  *zyre.Node
	guard *access.Guard
	rule  rollout.RecorderRule
	log   *slog.Logger
	file  *recorderFile  // used only by Run and IsUnsaved
	dirty chan struct{}  // signaled when a member is added to unsaved
	work  sync.WaitGroup // the goroutines of Run
	// joined maps the ID of each session to a channel that is signaled when it starts to answer queries.
	// The node uses it while it holds its lock.
	joined sync.Map

	hasHitFileLimit bool // used only by Run

	mu       sync.Mutex
	members  map[curve.Key]*member // guarded by mu
	sessions map[zyre.ID]*session  // guarded by mu
	unsaved  map[curve.Key]bool    // guarded by mu; members that have changed or been removed
	tables   fairshare.Ledger      // guarded by mu; the calls that are being answered
}

// member is what a recorder knows about one key. Its fields are guarded by Recorder.mu.
type member struct {
	seen    Moment             // its last message
	listed  Moment             // when inboxes arrived
	inboxes []rollout.Snapshot // replaced, and never modified
	trails  []engine.Trail     // at most maxInboxes, least recent first
	offers  []*recordedOffer   // at most maxOffers, oldest first
	nodes   int                // its sessions
	behind  int                // how many of them have isBehind
	// hasMissed means that a receiver has left before it had reported its state, and none has reported since.
	hasMissed bool
	answered  time.Time // when the newest session that has answered began
	// sampled is the Unknown of the last sample, and warned the last one that was logged.
	sampled, warned Unknown

	watched map[*session]string // the Snapshot.Inbox of each session that reports its changes
	slots   chan struct{}       // holds a value for each session that is being asked
	asks    pace
	writes  pace
	tables  pace
}

// session is a connected node.
type session struct {
	id      zyre.ID
	key     curve.Key
	member  *member
	end     context.CancelFunc
	entered time.Time
	// isBehind means that it has a receiver whose state may differ from the record. It is guarded by Recorder.mu.
	isBehind bool
	// isUnrecorded means that it publishes files without describing an offer, as publish does without --stay.
	isUnrecorded bool
}

// NewRecorder opens the record at path, or creates it. The node must have a roster. The caller must
// call Run, which closes the file.
func NewRecorder(ctx context.Context, m *service.Mesh, path string) (r *Recorder, err error) {
	guard := hooks.Guard(m.Node())
	r = &Recorder{
		mesh: m, node: m.Node(), guard: guard, rule: rollout.RecorderRule{Guard: guard}, log: m.Node().Logger(), dirty: make(chan struct{}, 1),
		members: map[curve.Key]*member{}, sessions: map[zyre.ID]*session{}, unsaved: map[curve.Key]bool{},
	}
	if r.rule.Check(guard.Self().Key) != nil {
		lookup.AwaitRoster(ctx, guard)
	}
	if err := r.rule.Check(guard.Self().Key); err != nil {
		return nil, err
	}
	r.file, err = openRecorderFile(path, r.log)
	if err != nil {
		return nil, err
	}
	r.load()
	return r, nil
}

// Run records until ctx is done, or the roster's rules no longer allow it. It calls ready once it
// answers callers.
func (r *Recorder) Run(ctx context.Context, ready func() error) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer func() {
		cancel()
		r.work.Wait()
		err = errors.Join(err, r.saveLast())
	}()
	defer r.node.Observe(zyre.Observer{Event: r.noteJoin})()
	r.work.Go(func() { r.followPeers(ctx) })
	// The first service announces the recorder. The second lets members ask without a rule for calling it.
	for _, name := range []string{rollout.RecorderService, access.ResultsService} {
		svc, err := r.mesh.Serve(name, r.serveTable, hooks.LayerEndpoint)
		if err != nil {
			return err
		}
		defer func() {
			drain, cancel := context.WithTimeout(context.WithoutCancel(ctx), tableDrain)
			defer cancel()
			_ = svc.Close(drain) // a caller that misses its answer reports that itself
		}()
	}
	if err := ready(); err != nil {
		return err
	}
	return r.maintain(ctx)
}

// maintain does the periodic work, none of which causes traffic.
func (r *Recorder) maintain(ctx context.Context) error {
	pulse := hooks.Of(r.node).NewPulse()
	var policy *access.Policy
	var sampled time.Time
	for {
		if next := r.guard.Policy(); next != policy {
			policy = next
			if err := r.rule.Check(r.guard.Self().Key); err != nil {
				return err
			}
			r.dropFormerMembers(policy)
		}
		if time.Since(sampled) >= sampleInterval {
			sampled = time.Now()
			r.sample()
			r.checkFileLimit()
		}
		r.save()
		select {
		case <-pulse:
		case <-r.dirty:
			_ = clock.Sleep(ctx, saveDelay) // the next select notices the error
		case <-ctx.Done():
			return nil
		case <-hooks.Of(r.node).Ended.Done():
			return zyre.ErrClosed
		}
	}
}

// markUnsaved notes that a member has changed. The caller must hold r.mu.
func (r *Recorder) markUnsaved(key curve.Key) {
	if !r.unsaved[key] {
		r.unsaved[key] = true
		clock.Wake(r.dirty)
	}
}

// memberOf returns the member with that key, and adds it if necessary. The caller must hold r.mu.
func (r *Recorder) memberOf(key curve.Key) *member {
	if r.members[key] == nil {
		r.members[key] = &member{watched: map[*session]string{}, slots: make(chan struct{}, maxInboxes)}
	}
	return r.members[key]
}

func (r *Recorder) dropFormerMembers(policy *access.Policy) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for key := range r.members {
		if _, isListed := policy.Member(key); !isListed {
			delete(r.members, key)
			r.markUnsaved(key)
		}
	}
}

// followPeers tracks the sessions until ctx is done.
func (r *Recorder) followPeers(ctx context.Context) {
	for ev, err := range r.node.WatchPeers(ctx) {
		switch {
		case err != nil:
		case ev.Kind == zyre.Enter:
			r.entered(ctx, ev.Peer, console.KeyOf(r.node, ev.Headers))
		default:
			r.exited(ev.Peer, ev.Reason)
		}
	}
}

func (r *Recorder) entered(ctx context.Context, id zyre.ID, key curve.Key) {
	peer, _ := r.node.Peer(id) // It may have left already.
	now := wallClock(r.node)
	alive, end := context.WithCancel(ctx)
	r.mu.Lock()
	defer r.mu.Unlock()
	if _, isListed := r.guard.Policy().Member(key); !isListed {
		end() // It has just been removed.
		return
	}
	s := &session{id: id, key: key, member: r.memberOf(key), end: end, entered: time.Now()}
	s.isUnrecorded = slices.Contains(peer.Groups, rollout.NumbersGroup) && !slices.Contains(peer.Groups, rollout.StandingGroup)
	r.sessions[id] = s
	s.member.nodes++
	s.member.seen.set(time.Now(), now)
	r.markUnsaved(key)
	r.setBehind(s, rollout.HasInbox(&peer))
	switch {
	case rollout.ReportsChanges(&peer):
		r.work.Go(func() { r.watch(ctx, alive, s, r.follow) })
	case slices.Contains(peer.Groups, rollout.StandingGroup):
		r.work.Go(func() { r.watch(ctx, alive, s, r.followOffer) })
	}
}

// setBehind sets isBehind, unless the session has ended. The caller must hold r.mu.
func (r *Recorder) setBehind(s *session, isBehind bool) {
	if s.isBehind == isBehind || r.sessions[s.id] != s {
		return
	}
	s.isBehind = isBehind
	if isBehind {
		s.member.behind++
	} else {
		s.member.behind--
	}
	r.markUnsaved(s.key)
}

// isOutdated reports whether a receiver of the member was seen, but its latest state was not.
func (m *member) isOutdated() bool { return m.hasMissed || m.behind > 0 }

func (r *Recorder) exited(id zyre.ID, reason string) {
	now := wallClock(r.node)
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.sessions[id]
	if s == nil {
		return
	}
	s.end()
	delete(r.sessions, id)
	s.member.nodes--
	if s.isBehind {
		s.member.behind--
		// After a power cut, the old session may outlast the first answer of the new one.
		s.member.hasMissed = s.member.hasMissed || !s.member.answered.After(s.entered)
	}
	if reason == zyre.ReasonGoodbye {
		s.member.seen.set(time.Now(), now)
	}
	r.markUnsaved(s.key)
}

// sample updates when the connected members were last seen, and computes the times that were unknown
// until the clock was set.
func (r *Recorder) sample() {
	peers := r.node.Peers()
	hostTime := virtual.Now(r.node.Network())
	now := plausible(hostTime)
	began := time.Now()
	defer r.warnOfUnknown()
	r.mu.Lock()
	defer r.mu.Unlock()
	for i := range peers {
		at := began.Add(min(peers[i].LastSeen.Sub(hostTime), 0))
		if s := r.sessions[peers[i].ID]; s != nil && at.After(s.member.seen.at) {
			if s.member.seen.OrLater != now.IsZero() { // the clock has been set, or lost
				r.markUnsaved(s.key)
			}
			s.member.seen.set(at, now)
		}
	}
	r.dropOffers(func(o *recordedOffer) bool { return time.Since(o.lost) >= goneLifetime })
	for key, m := range r.members {
		hasSeen := m.seen.resolve(now)
		if hasListed := m.listed.resolve(now); hasSeen || hasListed {
			r.markUnsaved(key)
		}
	}
}
