package node

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strconv"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// Engine is the protocol state of one node. See the package comment.
type Engine struct {
	cfg      Config
	saves    powerSavings
	rng      *rand.Rand
	tokens   *rand.ChaCha8 // source of session tokens, see sessionInfo
	flush    flushState
	stopping bool // the node says goodbye
	stopped  bool // the node has left

	announcesLimits bool // HELLO has room for limitsHeader

	peers         table
	ports         portIndex
	ownerBytes    map[owner]int // see charge
	pendingBytes  int           // of all peers: see keepPending
	outs          map[Link]*outbound
	ins           map[Link]*inbound
	awaitingHello []awaitedHello // accepted connections without HELLO, oldest first
	nextLink      Link

	ownGroups []string // sorted
	status    byte
	groups    groups
	elections elections

	addrs   []netip.Prefix // addresses of this host
	statics []*staticEndpoint

	listeners     []uint16  // see Listening
	preambles     uint64    // counter of the last preamble that was signed
	toIntroduce   []*peer   // see queueIntroduction
	relays        []*peer   // peers that have introduced others, sorted by ID
	intros        int       // the number of their introductions
	reintroduceAt mono.Time // see tickIntroductions

	otherClusters uint64 // number of HELLOs from other clusters

	runs        []idRun // runs of nodes that keep their ID, latest HELLO last
	ownIDHeard  ownIDHeard
	ownIDDialAt mono.Time // when a hint for this node's own ID may lead to a dial again

	resendBuffer resendBuffer
	slow         slowPeers

	beacons  beaconClock
	next     mono.Time // when the next tick is due
	tickedAt mono.Time // when the last tick ran
	toCheck  []*peer   // the peers of the current tick

	// The pending dials to peers that are known only by hints.
	noHintRoomUntil mono.Time // until then there is no room for another such peer
	hintDials       int       // dials in progress at hintsCountedAt
	hintOnlyPeers   int       // such peers at hintsCountedAt
	hintsCountedAt  mono.Time

	// scratch is reused by every call, so the data that Effects point to is valid only until the next one.
	scratch zre.Msg
	ready   []*peer // the receivers of the current ShoutLatest
}

// New validates cfg and returns an engine that has not started. Its errors match ErrInvalidGroup,
// ErrTooLarge or ErrKey, or identify the invalid field.
func New(cfg Config) (*Engine, error) {
	saves := powerSavingsOf(&cfg)
	cfg = cfg.withDefaults()
	given := len(cfg.Headers)
	if cfg.ID.IsZero() {
		return nil, fmt.Errorf("zyre: the node's ID is zero")
	}
	if cfg.Cluster != "" {
		cfg.Headers = append(slices.Clone(cfg.Headers), zre.Header{Name: clusterHeader, Value: cfg.Cluster})
	}
	if cfg.Incarnation != 0 {
		cfg.Headers = append(slices.Clone(cfg.Headers),
			zre.Header{Name: incarnationHeader, Value: strconv.FormatUint(cfg.Incarnation, 10)})
	}
	if len(cfg.Advertise) > 1 {
		cfg.Headers = append(slices.Clone(cfg.Headers), advertised(cfg.Advertise[1:]))
	}
	if !cfg.Key.IsZero() {
		cfg.Headers = append(slices.Clone(cfg.Headers), zre.Header{Name: zre.KeyHeader, Value: cfg.Key.String()})
	}
	e := &Engine{
		cfg:            cfg,
		saves:          saves,
		rng:            rand.New(rand.NewPCG(cfg.Seed, uint64(cfg.ID[0])<<56|uint64(cfg.ID[15]))),
		tokens:         newTokenSource(&cfg),
		peers:          table{byID: map[zre.ID]*peer{}},
		ports:          portIndex{},
		ownerBytes:     map[owner]int{},
		outs:           map[Link]*outbound{},
		ins:            map[Link]*inbound{},
		nextLink:       1,
		hintsCountedAt: longAgo,
		reintroduceAt:  mono.Never,
		ownIDHeard:     ownIDHeard{since: longAgo, last: longAgo},
		groups:         groups{}, slow: slowPeers{},
		elections: elections{byGroup: map[string]*election{}},
		next:      mono.Never,
	}
	for _, g := range cfg.Groups {
		if err := checkGroup(g); err != nil {
			return nil, err
		}
		e.joinOwn(g)
	}
	for _, g := range cfg.Contest {
		if err := checkGroup(g); err != nil {
			return nil, err
		}
		e.joinOwn(g)
		e.elections.getOrCreate(g).contests = true
	}
	// Leave the limits out rather than refuse a HELLO that is full.
	e.announcesLimits = e.checkHelloWith(longestSessionInfo.header(), e.messageLimits().header()) == nil
	if err := e.checkHello(); err != nil {
		own := len(e.cfg.Headers) - given + 1 // and sessionHeader
		return nil, fmt.Errorf("%w: the node's name, groups or headers are too large (this library adds %d headers of its own): %w", ErrTooLarge, own, err)
	}
	if err := checkPeriods(&cfg); err != nil {
		return nil, err
	}
	for _, to := range cfg.Static {
		if err := cfg.checkTarget(to); err != nil {
			return nil, err
		}
		e.statics = append(e.statics, newStaticEndpoint(to))
	}
	return e, nil
}

func checkPeriods(cfg *Config) error {
	if cfg.Expired <= cfg.Evasive {
		return fmt.Errorf("zyre: Expired (%s) must be longer than Evasive (%s)", cfg.Expired, cfg.Evasive)
	}
	return nil
}

// Start sends the first beacon and dials the static endpoints.
func (e *Engine) Start(now mono.Time, fx *Effects) {
	e.tickedAt = now
	e.beacons.start(now)
	for _, s := range e.statics {
		s.dialAt = now
	}
	for _, g := range e.ownGroups {
		e.joinedOwn(now, g)
	}
	e.next = now
	e.tick(now, fx)
	e.reviewElections(now, fx)
}

// Stopped reports whether the node has left after StopNode. The driver must not call the engine after that.
func (e *Engine) Stopped() bool { return e.stopped }

// Next returns the time at which the engine needs its next Tick. Any other call may change it.
func (e *Engine) Next() mono.Time { return e.next }

// Step handles an input. It cannot fail: a peer's protocol error causes a Close.
func (e *Engine) Step(now mono.Time, in Input, fx *Effects) {
	switch {
	case e.stopped:
		return
	case e.stopping:
		e.stepStopping(now, in, fx)
		return
	}
	if late := now.Sub(e.next); late > stallSlack {
		e.shiftDeadlines(late)
	}
	switch in := in.(type) {
	case *Read:
		e.read(now, in, fx)
	case *Receiving:
		e.receiving(now, in, fx)
	case *Wrote:
		e.wrote(now, in, fx)
	case *Drained:
		e.drained(in)
	case *Heard:
		e.heard(now, in, fx)
	case *Up:
		e.up(now, in, fx)
	case *Accepted:
		e.accepted(now, in)
	case *Lost:
		e.lost(now, in, fx)
	case *Malformed:
		e.malformed(now, in, fx)
	case *Paused:
		e.paused(now, in, fx)
	case *Consumed:
		e.consumed(now, in, fx)
	case *Credit:
		e.sendCredit(in, fx)
	case *Addrs:
		e.addrsChanged(now, in, fx)
	case *Found:
		e.found(now, in, fx)
	case *Woke:
		e.resumeFromSuspend(now, fx)
	case *Revoked:
		e.revoked(now, in, fx)
	case *Reversed:
		e.reversed(now, in, fx)
	case *CallbackWanted:
		e.callbackWanted(now, in, fx)
	case *Listening:
		e.listening(now, in, fx)
	case *Tick:
	}
	if now >= e.next {
		e.tick(now, fx)
	}
	if len(e.toIntroduce) > 0 {
		e.reviewIntroductions(now, fx)
	}
	if len(e.elections.dirty) > 0 {
		e.reviewElections(now, fx)
	}
	if e.flush.on {
		e.tickFlush(now, fx)
	}
}

// Do executes a command. If it returns an error, the command had no effect, except as documented
// for ShoutLatest.
func (e *Engine) Do(now mono.Time, c Command, fx *Effects) error {
	if stop, ok := c.(*StopNode); ok && !e.stopped && (stop.Now || !e.closing()) {
		if stop.Flush && !stop.Now {
			e.startFlush(now, fx)
		} else {
			e.stop(now, stop.Now, fx)
		}
		return nil
	}
	if e.closing() {
		return ErrClosed
	}
	err := e.do(now, c, fx)
	if err == nil {
		e.reviewIntroductions(now, fx)
	}
	e.reviewElections(now, fx)
	return err
}

func (e *Engine) do(now mono.Time, c Command, fx *Effects) error {
	switch c := c.(type) {
	case *WhisperTo:
		return e.whisper(now, c, fx)
	case *ShoutTo:
		return e.shout(now, c, fx)
	case *ShoutLatest:
		return e.shoutLatest(now, c, fx)
	case *JoinGroup:
		return e.join(now, c.Group, fx)
	case *LeaveGroup:
		return e.leave(now, c.Group, fx)
	case *ConnectTo:
		return e.connect(now, Target{Endpoint: c.Endpoint, Key: c.Key})
	}
	return fmt.Errorf("zyre: unknown command %T", c)
}

// tick handles expired timers and schedules the next tick. Every Step runs it if it is due, so
// traffic cannot delay it.
func (e *Engine) tick(now mono.Time, fx *Effects) {
	e.tickIntroductions(now, fx) // first, because it may schedule work that the rest of this tick performs
	e.tickedAt = now
	e.next = now.Add(e.tickInterval())
	e.tickBeacons(now, fx)
	e.tickAwaitingHello(now, fx)
	for _, s := range e.statics {
		e.tickStatic(now, s, fx)
	}
	e.wake(e.reintroduceAt)
	e.tickPeers(now, fx)
	e.tickElections(now, fx)
}

// resumeFromSuspend handles the host resuming from suspend. Peers may have expired this node, so it
// immediately sends beacons, and a PING to each peer.
func (e *Engine) resumeFromSuspend(now mono.Time, fx *Effects) {
	e.advertiseSoon(now)
	e.wake(now)
	for _, p := range slices.Clone(e.peers.sorted) {
		p.live.lastHeard = now
		if p.visible() && p.canSend() {
			e.ping(now, p, fx)
		}
	}
}

func (e *Engine) note(id zre.ID, text, info string, fx *Effects) {
	fx.Notes = append(fx.Notes, Note{Peer: id, Text: text, Info: info})
}
