package calls

import (
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/bridge/internal/engine"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/bridge/mark"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	pollInterval    = 2 * time.Second  // interval between polls for services and calls
	maxSilentRounds = 3                // rounds after which a silent site is dropped, or a missing service is logged
	maxChecks       = 16               // calls of each direction that one round asks about
	drainTimeout    = 30 * time.Second // idle timeout for calls while the bridge is closing

	// MaxCalls limits the calls of other sites that run here. One site, and one service, may
	// have half of them.
	MaxCalls = 4096
	// Credit is the number of bytes of an answer that may be in flight.
	Credit = 256 << 10

	maxEndpoints = 256 // endpoints of one service
)

// Config holds the settings that the driver passes to an engine.
type Config struct {
	ID                     zre.ID // this node
	Site, Cluster          string
	Groups, Export, Import []string
	Inbox                  string // a subject that no other client ever has
	Seed                   uint64 // random for each run
	Codec                  Codec

	// Key is this node's public key in a roster mesh, and otherwise empty: see engine.Config.
	Key string

	// MayServe reports whether the rules of the mesh let a peer offer a service. If it is nil, all may.
	MayServe func(peer zre.ID, service string) bool
}

// Effects lists the actions that the driver must perform. The effects on each side must keep this order.
type Effects struct {
	// At the server. Subscriptions outlast the link, and messages are dropped with it.
	Subscribe   []Subscription
	Unsubscribe []string // The messages that are in progress are still passed to Receive.
	Publish     []Message
	Ping        bool // send a PING, and call Confirmed with its answer

	// In the mesh.
	Leave, Join bool // the group that BridgeGroup names
	Deliver     []engine.Shout
	Whisper     []Whisper
	Busy        bool // shout BusyMessage to BusyGroup

	// With the services of the mesh.
	Serve   []Served
	Inspect []Inspection
	Begin   []*Run
	Cancel  []*Run
	Wake    []any // the Ref of each Run and Call that has changed

	Notices []Notice
}

// Whisper is a message for another bridge of this site.
type Whisper struct {
	To   zre.ID
	Data []byte
}

// Engine is one bridge. It is not safe for concurrent use.
type Engine struct {
	cfg    Config
	prefix string // begins the subjects of the cluster
	site   string // encoded
	rng    *rand.Rand
	fx     Effects

	link       bool
	maxPayload int
	nextTick   mono.Time
	lastRound  mono.Time // when the requests of the last round were sent
	answered   mono.Time // when the last answered PING was sent
	closing    mono.Time // when closing began; Never while the bridge is open
	left       bool      // The bridge has left the others, and ignores shouts.

	shouts *engine.Engine
	losses losses

	mesh    mesh
	exports []*export
	imports []*imported
	count   uint64 // number of calls in both directions
	runs    runs
	calls   map[uint64]*Call
	stops   []Message // STOPs to send for calls that failed here because the link broke

	keySites     keys[string] // where the keys of imported services went
	keyInstances keys[zre.ID] // where the keys of exported services went
}

// New returns an engine without a link, which begins to listen now.
func New(now mono.Time, cfg Config) *Engine {
	e := &Engine{
		cfg:      cfg,
		prefix:   "zyre." + mark.Encode(cfg.Cluster) + ".",
		site:     mark.Encode(cfg.Site),
		rng:      rand.New(rand.NewPCG(cfg.Seed, 1)),
		nextTick: now,
		closing:  mono.Never,
		shouts:   engine.New(now, engine.Config{ID: cfg.ID, Site: cfg.Site, Groups: cfg.Groups, Seed: cfg.Seed, Key: cfg.Key}),
		mesh:     newMesh(slices.Concat(cfg.Export, cfg.Import), cfg.MayServe),
		runs:     newRuns(),
		calls:    map[uint64]*Call{},
	}
	e.shouts.Confirmed(now, now)
	for _, name := range unique(cfg.Export) {
		e.addExport(name)
	}
	for _, name := range unique(cfg.Import) {
		e.imports = append(e.imports, &imported{name: name})
	}
	if len(e.exports)+len(e.imports) > 0 {
		e.fx.Subscribe = append(e.fx.Subscribe, Subscription{Subject: cfg.Inbox + ".>"})
	}
	return e
}

func unique(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }

// Effects returns the actions accumulated since its last call.
func (e *Engine) Effects() Effects {
	e.takeShoutEffects()
	fx := e.fx
	e.fx = Effects{}
	return fx
}

// Next returns when Tick is due.
func (e *Engine) Next() mono.Time {
	if len(e.runs.lingering) > 0 {
		return e.nextTick.Min(e.runs.lingering[0].linger)
	}
	return e.nextTick
}

// Tick handles expired timers.
func (e *Engine) Tick(now mono.Time) {
	e.endLingering(now)
	if now < e.nextTick {
		return
	}
	e.nextTick = now.Add(engine.TickTime)
	if !e.left {
		e.shouts.Tick(now)
	}
	e.takeShoutEffects()
	e.logLosses(now)
	// A request that is still queued on a busy link is not repeated.
	mayRepeat := e.answered >= e.lastRound || !e.link
	if now.Sub(e.lastRound) >= pollInterval && mayRepeat {
		e.round(now)
	}
	for _, x := range e.exports {
		e.updateExport(x)
	}
	for _, in := range e.imports {
		e.updateImport(in)
	}
	if now >= e.closing.Add(drainTimeout) {
		e.cancelStalled(now, now.Add(-drainTimeout))
	}
}

// round queries the available services, and checks whether the other ends of silent calls still exist.
func (e *Engine) round(now mono.Time) {
	e.lastRound = now
	e.keySites.expire(now)
	e.keyInstances.expire(now)
	for _, x := range e.exports {
		e.exportRound(x)
	}
	for _, in := range e.imports {
		e.importRound(in)
	}
	e.checkRuns(now)
	e.checkCalls(now)
}

// LinkUp records a new connection to a server that accepts messages of maxPayload bytes.
func (e *Engine) LinkUp(now mono.Time, maxPayload int) {
	e.link = true
	e.Limit(maxPayload)
	if !e.left {
		e.shouts.Link(now, true)
	}
	e.fx.Publish = append(e.fx.Publish, e.stops...)
	e.stops = nil
	for _, r := range inOrder(e.runs.all) {
		e.pump(now, r)
	}
	for _, in := range e.imports {
		in.indirect = false
	}
	e.round(now)
}

// LinkDown records that the connection has ended. Any of the latest messages may be lost.
func (e *Engine) LinkDown(now mono.Time) {
	e.link = false
	e.shouts.Link(now, false)
	for _, r := range inOrder(e.runs.all) {
		if r.sent > 0 {
			e.abort(now, r, inDoubt("the other site lost its connection while sending the answer"))
		}
	}
	for _, c := range inOrder(e.calls) {
		e.failInDoubt(now, c, inDoubt("the connection to the other site was lost"))
	}
	for _, in := range e.imports {
		in.forget()
	}
}

// Limit records how many bytes the server accepts in one message.
func (e *Engine) Limit(maxPayload int) {
	lowered := maxPayload < e.maxPayload
	e.maxPayload = maxPayload
	if lowered {
		e.shouts.Drop("they are too large for the lowered max_payload of the NATS server", e.tooLarge)
	}
}

// Answered records that the server has answered a PING of the time sent. Unlike Confirmed, it need
// not wait for the shouts before the answer.
func (e *Engine) Answered(sent mono.Time) { e.answered = sent }

// Receive handles a message of the server.
func (e *Engine) Receive(now mono.Time, m *Message) {
	var err error
	if rest, ok := strings.CutPrefix(m.Subject, e.prefix); ok {
		kind, rest, _ := strings.Cut(rest, ".")
		switch kind {
		case "call":
			err = e.request(now, rest, m)
		case "ctl":
			err = e.control(now, m)
		default:
			err = e.receiveShouts(now, kind, rest, m)
		}
	} else if rest, ok := strings.CutPrefix(m.Subject, e.cfg.Inbox+"."); ok {
		err = e.receiveReply(now, rest, m)
	} else if rest, ok := strings.CutPrefix(m.Subject, microPrefix); ok {
		e.describe(rest, m.Reply)
	}
	if err != nil {
		e.notice(Warn, "dropped a message from the NATS server", "subject", m.Subject, "err", err)
	}
}

// Close starts the shutdown of the bridge: new calls are refused, and new local shouts are left to
// the other bridges. Running calls continue as long as they make progress.
func (e *Engine) Close(now mono.Time) {
	e.closing = e.closing.Min(now)
	for _, x := range e.exports {
		e.updateExport(x)
	}
	for _, in := range e.imports {
		e.updateImport(in)
	}
}

func (e *Engine) isClosing() bool { return e.closing != mono.Never }

// Leave leaves the site's bridge group, so that another bridge takes over. The driver calls it after
// Close, once the server has confirmed the shouts. It returns how many shouts are lost because no
// other bridge has them.
func (e *Engine) Leave(now mono.Time) (lost int) {
	e.left = true
	e.shouts.Link(now, false)
	if !e.HasOtherBridge() {
		lost = e.shouts.Drop("the only bridge was closed before it could forward them", func(*engine.Shout) bool { return true })
	}
	e.takeShoutEffects()
	e.losses.due = now
	e.logLosses(now)
	return lost
}

// Idle reports whether no call is in progress.
func (e *Engine) Idle() bool { return len(e.runs.all)+len(e.calls) == 0 }

// Unanswered returns how many finished answers a closing bridge has abandoned.
func (e *Engine) Unanswered() int { return e.runs.unanswered }

// GiveUp cancels all calls of a closing bridge, which cannot wait any longer.
func (e *Engine) GiveUp(now mono.Time) { e.cancelStalled(now, now) }

// cancelStalled cancels the calls that have made no progress since the given time.
func (e *Engine) cancelStalled(now, since mono.Time) {
	for _, r := range inOrder(e.runs.all) {
		if r.progressAt > since {
			continue
		}
		if r.finished && r.err == nil {
			e.runs.unanswered++
		}
		e.abort(now, r, inDoubt("the bridge of the other site was closed"))
		e.removeRun(r)
	}
	for _, c := range inOrder(e.calls) {
		if c.progressAt <= since {
			e.failInDoubt(now, c, ErrBridgeClosed)
		}
	}
}
