package engine

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/zre"
)

// Intervals and timeouts of the protocol.
const (
	TickTime     = 50 * time.Millisecond // maximum interval between calls of Tick
	listenTime   = 2 * time.Second       // a new bridge listens in the mesh before it subscribes
	ignoreTime   = 250 * time.Millisecond
	joinTime     = 500 * time.Millisecond // between subscribing and joining the bridges
	probation    = time.Second            // minimum time before a new member becomes active
	takeoverTime = 250 * time.Millisecond // wait for the last shouts of the previously active bridge
	stuckTimeout = 2 * time.Second        // time without progress after which the active bridge is bypassed
	stallTime    = time.Second            // a longer gap between inputs means that the process was suspended

	maxInFlight = 256 << 10 // bytes of shouts that the server has not echoed yet
)

// Config holds the settings that the driver passes to an engine.
type Config struct {
	ID     zre.ID // this node
	Site   string
	Groups []string
	Seed   uint64 // random for each run

	// Key is this node's public key, as one word. It is set in a roster mesh, where the engine ignores
	// the groups, marks, handovers and BUSY messages of a peer until it has a Report with that peer's key.
	Key string
}

// Effects lists the actions that the driver must perform, in this order.
type Effects struct {
	Subscribe bool    // subscribe to the subjects of the groups, for the first time
	Leave     bool    // leave the site's bridge group
	Ask       *Ask    // publish this request
	Join      bool    // join the site's bridge group
	Publish   []Shout // publish these to the server
	Again     []Again // publish these to one site
	Deliver   []Shout // shout these in the mesh, with their marks
	Busy      bool    // tell the other bridges of the site that shouts are in progress
	Ping      bool    // send a PING to the server, and call Confirmed with its answer

	Report    *Report    // publish this report, after Again
	Handovers []Handover // whisper these, after Deliver
	Losses    []Loss     // to report to the user
	Unmet     []zre.ID   // report that this bridge is waiting for these bridges of its site

	OtherSites []Rival  // report that these bridges of other sites are in this mesh
	Unverified []zre.ID // report that these peers have joined a group of bridges, but have sent no Report with their key
}

// Rival is a bridge in this mesh that has another site name.
type Rival struct {
	Peer zre.ID
	Site string
}

// Loss counts shouts that could not be forwarded.
type Loss struct {
	Site   string // the site where they originated
	Count  uint64
	Reason string // human-readable
}

// Again is a retransmission of a shout, for a site that has missed it.
type Again struct {
	To string
	Shout
}

// Engine is one bridge. It is not safe for concurrent use.
type Engine struct {
	cfg            Config
	rng            *rand.Rand
	fx             Effects
	link           bool
	last           mono.Time // time of the last input
	listenStart    mono.Time // when the bridge began to listen
	acceptFrom     mono.Time // mesh shouts are accepted from this time on; Never until subscribed
	joinAt         mono.Time // when to join the bridges; Never if not planned
	disconnectedAt mono.Time // when the link was lost
	behind         bool      // the driver has a backlog of messages
	outageStart    mono.Time // start of an outage whose shouts have not been requested yet, or Never
	gapSeenAt      mono.Time // when it noticed a missing shout, and has not asked yet; or Never

	firstMiss mono.Time // no shout was missed between the subscription and this time
	reported  mono.Time // when this bridge last sent a report
	reportDue bool

	confirmed mono.Time // when the last answered PING was sent; Never if the driver sends none
	published mono.Time // when this bridge last sent a shout to the server
	sentBusy  mono.Time

	meshRTT  time.Duration // the longest round trip to another bridge of this site
	siblings map[zre.ID]*sibling
	verifier verifier
	yielded  bool // this bridge has told the new active bridge that it may take over

	members     []member // sorted by ID
	otherSite   map[zre.ID]bool
	acting      bool
	activeSince mono.Time // when the active bridge changed
	activeID    zre.ID
	handleFrom  mono.Time // this bridge handles shouts from then on

	out, in held
	unheard held               // echoes whose shouts have not arrived through the mesh in time, by digest
	own     map[string]*ownRun // by group
	runs    runs
	kept    kept
}

// ownRun numbers the shouts of one group that this bridge sends.
type ownRun struct {
	id   string
	last uint64
}

// New returns an engine that begins to listen now.
func New(now mono.Time, cfg Config) *Engine {
	e := &Engine{
		cfg: cfg, rng: rand.New(rand.NewPCG(cfg.Seed, 0)), last: now, listenStart: now,
		acceptFrom: mono.Never, joinAt: mono.Never, outageStart: mono.Never, gapSeenAt: mono.Never, firstMiss: mono.Never, confirmed: mono.Never,
		otherSite: map[zre.ID]bool{}, siblings: map[zre.ID]*sibling{}, own: map[string]*ownRun{},
		out: newHeld(stuckTimeout), in: newHeld(keepTime + holdTime), unheard: newHeld(keepTime),
		runs: newRuns(cfg.Site), verifier: newVerifier(),
	}
	e.renumber(now)
	return e
}

// renumber begins new runs. Otherwise, the sequence numbers of shouts lost on a broken link would
// remain as gaps if another bridge resends those shouts.
func (e *Engine) renumber(now mono.Time) {
	for _, g := range e.cfg.Groups {
		e.own[g] = &ownRun{id: fmt.Sprintf("%016x", e.rng.Uint64())}
		e.runs.add(now, e.cfg.Site, g, e.own[g].id).start(1)
	}
}

// Effects returns the actions accumulated since its last call.
func (e *Engine) Effects() Effects {
	fx := e.fx
	e.fx = Effects{}
	return fx
}

// Acting reports whether this bridge handles the shouts of its site.
func (e *Engine) Acting() bool { return e.acting }

// Congested reports whether more than 256 KiB of shouts are waiting to be echoed by the server.
// The driver should then stop reading from the mesh.
func (e *Engine) Congested(now mono.Time) bool {
	inFlight := e.published > e.confirmed || now.Sub(e.out.last) < stuckTimeout
	return e.acting && e.out.bytes > maxInFlight && inFlight
}

// Link records whether the server is reachable.
func (e *Engine) Link(now mono.Time, up bool) {
	if up == e.link {
		return
	}
	e.link = up
	switch {
	case !up:
		e.disconnectedAt = now.Min(e.confirmed)
		for i := range e.members {
			e.members[i].bypassed = false // this bridge may have been the one that was disconnected
		}
		e.renumber(now)
		e.stepDown(now)
		e.joinAt = mono.Never
	case e.acceptFrom != mono.Never:
		e.outageStart = e.outageStart.Min(e.disconnectedAt)
		e.runs.restartGapTimers(now)
		e.ask(now)
		e.joinAt = now.Add(joinTime)
	}
	e.advance(now)
}

// Missed records that the driver lost messages of the server.
func (e *Engine) Missed(now mono.Time) {
	e.gapSeenAt = e.gapSeenAt.Min(now)
	e.ask(now)
}

// Behind records whether the driver has a backlog of messages. Shouts that seem to be missing may
// be in it, so this bridge requests nothing and bypasses no bridge until it has caught up.
func (e *Engine) Behind(now mono.Time, behind bool) {
	e.behind = behind
	if behind {
		e.activeSince = now
	}
}

// Tick is called every TickTime.
func (e *Engine) Tick(now mono.Time) {
	e.detectSuspend(now)
	if e.link && e.acceptFrom == mono.Never && now.Sub(e.listenStart) >= listenTime {
		e.fx.Subscribe = true
		e.fx.Ask = &Ask{} // This ask requests no shouts, but makes all bridges send their reports.
		e.acceptFrom = now.Add(ignoreTime)
		e.joinAt = now.Add(joinTime)
	}
	if e.reached(now, e.acceptFrom) && now >= e.joinAt {
		e.joinAt = mono.Never
		e.fx.Join = true
		e.Member(now, e.cfg.ID, e.cfg.Site, true)
	}
	e.ask(now)
	e.checkDoubted(now)
	e.skipOverdueGaps(now)
	e.advance(now)
	e.checkProgress(now)
	if e.activeID == e.cfg.ID && !e.acting && e.awaitsOthers(now) {
		e.sendBusy(now) // Otherwise, they would bypass this bridge.
	}
	e.expireLocal(now)
	undelivered, _ := e.in.expire(e.serverTime(now), e.serverTime(now))
	e.dropped(undelivered, "no bridge at this site became active in time")
	e.kept.expire(now)
	e.report(now)
}

// expireLocal drops the shouts of this site that have been held for too long.
//
// Packet loss in the mesh can delay a shout until long after its echo. It then looks like a new shout with
// the same content, so it is held, and forwarded after a failover. But it must not be reported as lost.
func (e *Engine) expireLocal(now mono.Time) {
	expired, echoes := e.out.expire(now, e.serverTime(now))
	for _, it := range echoes {
		e.unheard.handle(now, digest(it.key))
	}
	e.unheard.expire(now, now)
	var lost, unknown []*item
	for _, it := range expired {
		wasLeftToAnother := e.link && it.shout.Run == ""
		switch {
		case !e.unheard.match(now, digest(it.key), handledFirst):
			lost = append(lost, it)
		case !wasLeftToAnother:
			unknown = append(unknown, it)
		}
	}
	e.dropped(lost, "they could not be forwarded from this site in time, or the queue was full")
	e.dropped(unknown, "they could not be forwarded in time, but may have arrived, because identical shouts were forwarded earlier")
}

// Drop discards this site's shouts for which unfit returns true. Those that were not yet forwarded
// are reported as lost with the given reason, and Drop returns their number.
func (e *Engine) Drop(reason string, unfit func(*Shout) bool) int {
	e.kept.drop(unfit)
	return e.dropped(e.out.drop(unfit), reason)
}

// dropped reports held shouts as lost, unless another bridge is active and has handled them.
func (e *Engine) dropped(items []*item, reason string) (lost int) {
	anotherActs := !e.activeID.IsZero() && e.activeID != e.cfg.ID && len(e.otherSite) == 0
	if anotherActs {
		return 0
	}
	for _, it := range items {
		e.lose(it.shout.Site, 1, reason)
	}
	return len(items)
}

func (e *Engine) lose(site string, count uint64, reason string) {
	for i := range e.fx.Losses {
		if l := &e.fx.Losses[i]; l.Site == site && l.Reason == reason {
			l.Count += count
			return
		}
	}
	e.fx.Losses = append(e.fx.Losses, Loss{site, count, reason})
}

// detectSuspend detects that the process was suspended, in which case other bridges have taken over.
func (e *Engine) detectSuspend(now mono.Time) {
	if still := now.Sub(e.last); still > stallTime && e.link && e.acceptFrom != mono.Never {
		e.stepDown(now)
		e.outageStart = e.outageStart.Min(e.last)
		e.ask(now)
	}
	e.last = now
}

// Heard handles a shout from the local mesh.
func (e *Engine) Heard(now mono.Time, s Shout) {
	e.detectSuspend(now)
	e.advance(now)
	if marked, ok := ParseMark(s.Group, s.Frames); ok {
		if e.Believes(s.Peer) {
			e.noteMark(now, marked)
		} else {
			e.verifier.deferMark(s.Peer, &marked)
		}
		return
	}
	if e.own[s.Group] == nil || len(s.Frames) == 0 || naming.IsMeshMessage(s.Frames[0]) {
		return
	}
	// This bridge does not see the echo of a shout that another one forwards before it has subscribed.
	isDoubtful := e.serverTime(now) < e.acceptFrom
	if isDoubtful && e.hasSibling() {
		return
	}
	s.Site = e.cfg.Site
	s.Frames = cloneFrames(s.Frames)
	it := e.out.hold(now, contentKey(&s), s)
	if it == nil {
		return
	}
	it.isDoubtful = isDoubtful
	if e.acting {
		e.publish(now, it)
	}
}

// Holds reports whether a shout in either direction has yet to be forwarded, or confirmed by the server.
func (e *Engine) Holds() bool { return e.out.oldest() != nil || e.in.oldest() != nil }

// noteMark records that another bridge has delivered a shout.
func (e *Engine) noteMark(now mono.Time, s Shout) {
	if s.Run == "" || s.Site == e.cfg.Site {
		return
	}
	if e.acting {
		e.resolveDualActive(now)
	}
	r := e.runs.find(s.Site, s.Run)
	mayStartRun := s.Number == 1 || e.acceptFrom == mono.Never
	if r == nil && mayStartRun {
		r = e.runs.add(now, s.Site, s.Group, s.Run)
		r.start(s.Number)
	}
	if r != nil && r.next == s.Number {
		e.in.last = now
		e.skip(now, r, s.Number+1)
		return
	}
	e.in.handle(now, numberKey(&s))
}

// resolveDualActive ends a period in which two bridges are active, because the other one has taken
// over.
func (e *Engine) resolveDualActive(now mono.Time) {
	if now.Sub(e.handleFrom) > probation+e.meshRTT && !slices.ContainsFunc(e.members, func(m member) bool { return m.bypassed }) {
		e.stepDown(now)
	}
}

// publish sends a shout to the server. A retransmission keeps its sequence number.
func (e *Engine) publish(now mono.Time, it *item) {
	e.published = now
	it.isDoubtful = false
	if it.shout.Run == "" {
		run := e.own[it.shout.Group]
		run.last++
		it.shout.Run = run.id
		it.shout.Number = run.last
	}
	e.fx.Publish = append(e.fx.Publish, it.shout)
}

func (e *Engine) deliver(now mono.Time, it *item) {
	e.fx.Deliver = append(e.fx.Deliver, it.shout)
	e.in.handle(now, it.key)
}

// Received handles a shout from the server. again is set if it answers an Ask.
func (e *Engine) Received(now mono.Time, s Shout, again bool) {
	e.detectSuspend(now)
	e.advance(now)
	s.retransmitted = again
	switch {
	case e.own[s.Group] == nil:
	case s.Run == "":
		if e.acting && s.Site != e.cfg.Site {
			e.fx.Deliver = append(e.fx.Deliver, s)
		}
	default:
		ready, gap := e.runs.receive(now, e.serverTime(now), s)
		for _, s := range ready {
			e.arrive(now, s)
		}
		if gap {
			e.Missed(now)
		}
	}
}

// arrive handles a shout after all earlier ones have arrived.
func (e *Engine) arrive(now mono.Time, s Shout) {
	if s.Site == e.cfg.Site {
		key := contentKey(&s)
		if !e.out.handle(now, key) && e.acting && e.kept.sent(now, e.own[s.Group].id, key) {
			e.resolveDualActive(now)
		}
		e.kept.add(now, &s)
		return
	}
	if it := e.in.hold(now, numberKey(&s), s); it != nil && e.acting {
		e.deliver(now, it)
	}
}

func numberKey(s *Shout) string { return s.ID() + " " + s.Site }

// digest shortens a content key.
func digest(key string) string {
	sum := sha256.Sum256([]byte(key))
	return string(sum[:])
}

// contentKey is equal for a shout and its copy from the server.
func contentKey(s *Shout) string {
	b := append(make([]byte, 0, 256), s.Peer[:]...)
	b = append(binary.AppendUvarint(b, uint64(len(s.Group))), s.Group...)
	for _, f := range s.Frames {
		b = append(binary.AppendUvarint(b, uint64(len(f))), f...)
	}
	return string(b)
}
