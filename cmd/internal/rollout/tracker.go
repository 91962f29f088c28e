package rollout

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// OffersGroup is the group of the nodes that accept files addressed to them alone.
const OffersGroup = naming.ServiceGroup + content.OfferService

// Plan specifies the devices that a publisher waits for.
type Plan struct {
	Expect []string      // names and roles
	Wait   time.Duration // for a device that is offline
	Stay   bool          // the publisher runs until it is interrupted
	// Role, if not empty, restricts the roll-out to the members with that role, and expects them all.
	Role   string
	Logger *slog.Logger // may be nil

	Batch, MaxFailures int  // see engine.TallyConfig
	Reinstall          bool // likewise

	IsRenamed func(name string) bool // likewise; recorders do not learn of such files either
}

// Tracker collects the results of the published files from the expected devices or, if there are none, from all
// receivers that have a command. Its methods must be called from a single goroutine.
type Tracker struct {
	client
	plan      Plan
	refreshed chan struct{} // has a signal when the published files have changed
	node      *zyre.Node
	content   *content.Content
	ctx       context.Context // canceled by Stop
	stop      context.CancelFunc
	work      sync.WaitGroup
	looked    chan struct{} // signaled when the engine may allow more transfers
	advanced  chan struct{} // likewise, but only to the released peers

	policy      *access.Policy // the one that the expected devices were resolved with
	known       resolver
	devices     []engine.Device  // the expected ones
	stats       content.Stats    // at the last Look
	connectTime time.Duration    // likewise
	publishers  map[zyre.ID]bool // likewise; the other ones

	storing sync.Mutex   // locked before mu
	stored  progressFile // guarded by storing

	mu       sync.Mutex
	engine   *engine.Tally            // guarded by mu; see apply
	pollers  map[*engine.Poll]*poller // guarded by mu
	news     []Report                 // guarded by mu; Look takes them
	released []zyre.ID                // guarded by mu; they may download now
}

// NewTracker returns a tracker, or an error if the plan names a device that cannot exist.
func NewTracker(ctx context.Context, m *service.Mesh, plan Plan) (*Tracker, error) {
	t := &Tracker{
		client: newClient(m), plan: plan, node: m.Node(), known: resolver{},
		pollers: map[*engine.Poll]*poller{}, looked: make(chan struct{}, 1), advanced: make(chan struct{}, 1),
	}
	t.engine = engine.NewTally(engine.TallyConfig{
		Wait: plan.Wait, Stay: plan.Stay, Batch: plan.Batch, MaxFailures: plan.MaxFailures,
		Reinstall: plan.Reinstall, QuietTime: waitrule.QuietTime, MemberName: t.memberName, Transfer: t.transfer,
		IsRenamed: plan.IsRenamed,
	})
	err := t.resolveDevices()
	isUnknownRole := plan.Role != "" && !t.policy.IsRole(plan.Role)
	isUnknown := err != nil || isUnknownRole
	if guard := hooks.Guard(t.node); isUnknown && guard.Policy().IsRoster() {
		lookup.AwaitRoster(ctx, guard)
		err = t.resolveDevices()
	}
	if err == nil && plan.Role != "" {
		err = checkRole(t.policy, plan)
	}
	return t, err
}

func (t *Tracker) memberName(key curve.Key) string {
	member, _ := t.policy.Member(key)
	return member.Name
}

// resolveDevices applies the current roster or keyring. After an error, the devices are unchanged.
func (t *Tracker) resolveDevices() error {
	t.policy = hooks.Guard(t.node).Policy()
	devices, err := t.known.resolve(t.policy, t.plan.Expect, t.plan.Role)
	if err == nil {
		t.devices = devices
		t.apply(func() { t.engine.SetDevices(devices) })
	}
	return err
}

// apply calls input, which may use the engine, and performs the effects.
func (t *Tracker) apply(input func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	input()
	effects := t.engine.TakeEffects()
	for _, poll := range effects.Start {
		t.pollers[poll] = t.startPoller(poll)
	}
	for _, poll := range effects.Wake {
		clock.Wake(t.pollers[poll].wake)
	}
	for _, poll := range effects.Stop {
		t.pollers[poll].cancel()
		delete(t.pollers, poll)
	}
	for _, in := range effects.Inspect {
		t.work.Go(func() { t.inspect(in) })
	}
	t.news = append(t.news, newReports(effects.Reports)...)
}

// Watch modifies opt so that the resulting Content reports its subscribers to t, and sends only what t
// allows. If the plan has a role, the Content serves only the members with that role.
func (t *Tracker) Watch(opt *content.Options) {
	if t.plan.Role != "" {
		hooks.Of(opt).ServeOnly = func(key curve.Key) bool { return hasRole(t.node, key, t.plan.Role) }
	}
	hooks.Of(opt).MaySend = func(peer zyre.ID, key curve.Key, f hooks.File) (maySend bool) {
		t.apply(func() { maySend = t.engine.MaySend(engine.Identity{ID: peer, Key: key}, f) })
		return maySend
	}
	hooks.Of(opt).OnSubscription = func(s hooks.Subscription) {
		if s.Ended {
			t.apply(func() { t.engine.Unsubscribed(s.Peer, s.Key) })
			return
		}
		var peer *engine.Peer
		if p, isConnected := t.node.Peer(s.Peer); isConnected {
			peer = new(t.describe(&p))
			peer.IsSubscribed = true
		}
		t.apply(func() { t.engine.Subscribed(time.Now(), engine.Identity{ID: s.Peer, Key: s.Key}, peer) })
	}
}

// Start begins to track the files of a publisher. The caller must call Stop.
func (t *Tracker) Start(ctx context.Context, p *Publisher) {
	t.publisher = p
	t.isSelective = t.expectsDevices()
	t.content = p.content
	t.refreshed = make(chan struct{}, 1)
	t.ctx, t.stop = context.WithCancel(ctx)
	t.apply(func() { t.engine.Begin(time.Now()) })
	t.work.Go(func() {
		for range hooks.Of(t.content).Published(t.ctx, false) {
			if t.Refresh() != nil {
				return // the publisher is shutting down
			}
			clock.Wake(t.refreshed)
		}
	})
	// A server may report events while it resumes, so the goroutine that consumes them cannot do this.
	t.work.Go(func() {
		for {
			select {
			case <-t.looked:
				hooks.Of(t.content).Resume()
			case <-t.advanced:
				var released []zyre.ID
				t.apply(func() {
					released = t.released
					t.released = nil
				})
				hooks.Of(t.content).Resume(released...)
			case <-t.ctx.Done():
				return
			}
		}
	})
}

// Refresh brings the tracker's files up to date.
func (t *Tracker) Refresh() error {
	files, err := t.publisher.refresh(t.ctx, false)
	if err == nil {
		t.setFiles(files)
		clock.Wake(t.looked)
	}
	return err
}

// Refreshed signals that the published files have changed, so that Look is due.
func (t *Tracker) Refreshed() <-chan struct{} { return t.refreshed }

// Stop cancels all queries, and waits for them to end.
func (t *Tracker) Stop() {
	t.stop()
	t.work.Wait()
	_ = t.stored.lock.Close() // it may be nil, and was not written
}

// Note records the end of a transfer: an event of the kind Sent or Failed.
func (t *Tracker) Note(ev *content.Event) {
	peer := engine.Identity{ID: ev.Peer, Key: hooks.Guard(t.node).Key(ev.Peer)}
	if !hasRole(t.node, peer.Key, t.plan.Role) {
		// It subscribed before it lost the role. A query would give it the offer, and so admit the file.
		return
	}
	t.apply(func() {
		if ev.Kind == content.Failed {
			t.engine.TransferFailed(peer, fileOf(ev))
		} else {
			t.engine.Sent(time.Now(), peer, fileOf(ev))
		}
	})
}

// Look brings the tracker up to date, and returns the reports since the last call. The caller must call it
// periodically, each time after passing all pending events to Note.
func (t *Tracker) Look(now time.Time, st *content.Stats) (news []Report) {
	if t.hasStalePolicy() {
		_ = t.resolveDevices() // it fails only for a name that was never known
	}
	peers := t.node.Peers()
	t.connectTime = lookup.ConnectTimeOf(peers)
	t.stats.Clients = st.Clients // Unrelated nodes connect too, so that is not progress.
	view := engine.View{
		Peers:       t.describeAll(peers),
		ConnectTime: t.connectTime,
		Behind:      st.Behind,
		Progressed:  *st != t.stats,
	}
	t.stats = *st
	t.notePublishers(now, peers)
	t.storing.Lock()
	defer t.storing.Unlock()
	t.apply(func() { t.engine.Look(now, view) })
	t.saveProgress(false)
	t.describeOffer()
	t.acceptResume()
	if isUpdating, _ := t.Batch(); isUpdating {
		t.publisher.prolong() // the next batch has not seen the offer yet
	}
	clock.Wake(t.looked)
	return t.TakeNews()
}

// Advance lets the next devices take their turns, and returns the reports since the last call. It is
// cheap even in a large mesh, so the caller may call it more often than Look.
func (t *Tracker) Advance(now time.Time) (news []Report) {
	t.storing.Lock()
	defer t.storing.Unlock()
	t.apply(func() { t.engine.Advance(now) })
	t.saveTurns()
	t.acceptResume()
	return t.TakeNews()
}

// Devices returns the number of expected devices.
func (t *Tracker) Devices() int { return len(t.devices) }

// DevicesWithout returns the names of the expected devices that have no node among peers. It does not need Start.
func (t *Tracker) DevicesWithout(peers []zyre.Peer) []string {
	if t.hasStalePolicy() {
		_ = t.resolveDevices() // it fails only for a name that was never known
	}
	var described []engine.Peer
	for i := range peers {
		described = append(described, t.describe(&peers[i]))
	}
	return engine.DevicesWithout(t.devices, described)
}

// Selects reports whether a peer is one of the expected devices. It does not need Start.
func (t *Tracker) Selects(p *zyre.Peer) (isSelected bool) {
	peer := t.describe(p)
	t.apply(func() { isSelected = t.engine.IsExpected(&peer) })
	return isSelected
}

// LeavesOut reports whether a peer would install the files, but is not selected. Any goroutine may call it.
func (t *Tracker) LeavesOut(p *zyre.Peer) (isLeftOut bool) {
	peer := t.describe(p)
	t.apply(func() { isLeftOut = t.engine.LeavesOut(&peer) })
	return isLeftOut
}

// HasSettled reports whether the members of the expected roles are known.
func (t *Tracker) HasSettled() bool {
	guard := hooks.Guard(t.node)
	return guard == nil || !t.expectsDevices() || clock.IsClosed(guard.Settled())
}

// TakeNews returns the reports since the last call, or since Look.
func (t *Tracker) TakeNews() (news []Report) {
	t.mu.Lock()
	defer t.mu.Unlock()
	news = t.news
	t.news = nil
	return news
}

func (t *Tracker) expectsDevices() bool { return len(t.plan.Expect) > 0 || t.plan.Role != "" }

func (t *Tracker) hasStalePolicy() bool {
	return t.expectsDevices() && hooks.Guard(t.node).Policy() != t.policy
}

// IsReady reports whether the tracker knows the files, and the members of the expected roles.
func (t *Tracker) IsReady() (isReady bool) {
	t.apply(func() { isReady = t.engine.IsCurrent() })
	return isReady && t.HasSettled() && !t.hasStalePolicy()
}

// Waiting returns the names of the devices that have no final result, or nil once all of them have
// timed out.
func (t *Tracker) Waiting(now time.Time) (names []string) {
	t.apply(func() { names = t.engine.Waiting(now, t.connectTime) })
	return names
}

// Batch reports whether some device is taking its turn, and whether no further one will.
func (t *Tracker) Batch() (isUpdating, isStopped bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.engine.IsUpdating(), t.engine.IsStopped()
}

// IsAbsent reports whether a peer has neither subscribed to files at any time, nor declined them.
func (t *Tracker) IsAbsent(p *zyre.Peer) bool {
	peer := Identify(t.node, p)
	var hasDeclined bool
	t.apply(func() { hasDeclined = t.engine.HasDeclined(peer) })
	return !hasDeclined && !t.statusOf(peer).HasSubscribed
}

// LacksDevice reports whether the roll-out still needs an expected device that has never connected.
func (t *Tracker) LacksDevice() (lacksDevice bool) {
	t.apply(func() { lacksDevice = t.engine.LacksDevice() })
	return lacksDevice
}

// Verdicts returns a report for each expected device, and for each other receiver with a command.
func (t *Tracker) Verdicts() (all []Report) {
	peers := t.describeAll(t.node.Peers())
	t.apply(func() { all = newReports(t.engine.Verdicts(peers)) })
	return all
}

// IsFor reports whether the files are meant for a peer.
func (t *Tracker) IsFor(p *zyre.Peer) bool {
	return t.plan.Role == "" || hasRole(t.node, Identify(t.node, p).Key, t.plan.Role)
}

// describeAll describes the peers that the files are meant for.
func (t *Tracker) describeAll(peers []zyre.Peer) []engine.Peer {
	all := make([]engine.Peer, 0, len(peers))
	for i := range peers {
		if p := t.describe(&peers[i]); hasRole(t.node, p.Key, t.plan.Role) {
			p.IsSubscribed = t.statusOf(p.Identity).IsSubscribed
			all = append(all, p)
		}
	}
	return all
}

// describe returns what the engine needs to know about a peer.
func (t *Tracker) describe(p *zyre.Peer) engine.Peer {
	kind := engine.OtherKind
	switch PartOf(p) {
	case "":
		kind = engine.Legacy
	case Stores:
		kind = engine.Stores
	case Runs:
		kind = engine.Runs
	}
	return engine.Peer{
		Identity:     Identify(t.node, p),
		Name:         p.Name,
		Claim:        lookup.NormalName(p.Name),
		Kind:         kind,
		Groups:       p.Groups,
		TakesOffers:  slices.Contains(p.Groups, OffersGroup),
		IsReady:      p.State == zyre.Ready,
		CanReinstall: slices.Contains(p.Groups, ReinstallGroup),
	}
}
