package bridge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"

	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/bridge/internal/calls"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/base/loglimit"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	maxPending = 65_536 // maximum number of queued shouts from the server
	maxBehind  = 1024   // queued shouts above which the bridge counts as lagging
	logBurst   = 10     // similar log lines allowed before rate limiting starts

	// peerCredit limits the response bytes in flight from one instance. The bridge makes calls on behalf
	// of all other sites, so it must be large enough that callers that stop reading cannot exhaust it.
	peerCredit = calls.MaxCalls / 4 * calls.Credit
)

// bridged contains each *zyre.Node that has an open bridge.
var bridged sync.Map

var errSecondBridge = errors.New("bridge: the node already has a bridge, which reads its events: start another node for this one")

var errLeaf = errors.New("bridge: a leaf cannot be a bridge, because it misses the shouts and bridges of other leaves: use a node that is not a leaf")

// Bridge forwards shouts and calls between a mesh and a NATS server. It is safe for concurrent use.
type Bridge struct {
	cfg   Config
	node  *zyre.Node
	mesh  *service.Mesh // nil if no service is exported or imported
	log   *slog.Logger
	ctx   context.Context // ends when the bridge is closed
	end   context.CancelFunc
	tasks sync.WaitGroup

	open     context.Context // ends when Close has received the last shouts
	endOpen  context.CancelFunc
	caughtUp chan struct{} // closed once the events that were queued at that time are read; nil if start failed

	uplink     *uplink
	changed    chan struct{} // signaled when the state of the NATS client may have changed
	fromServer chan *nats.Msg

	// Each queue runs its jobs in order on its own goroutine, so that none runs under mu.
	toServer *queue
	toMesh   *queue
	toOffers *queue
	toLog    *queue

	subscriptions subscriptions                          // belongs to the goroutine of toServer
	served        map[string]map[string]*service.Service // by service and full name, or nil once closed; belongs to the goroutine of toOffers
	denied        map[string]bool                        // full names whose denial was logged; belongs to the goroutine of toOffers

	layer     *hooks.Layer
	joined    []string // the groups that the node has joined for the bridge
	unobserve func()
	closeOnce sync.Once
	closed    chan struct{} // closed when all resources are released

	mu        sync.Mutex // lock order: the node's lock, then mu
	stepped   sync.Cond  // signaled after each call of the engine
	engine    *calls.Engine
	alarm     *clock.Alarm
	limiter   loglimit.Limiter[string]
	retries   loglimit.Limiter[string] // limits the warnings of this outage
	client    *nats.Conn               // the latest client
	session   *session                 // nil without a link
	pings     uint64                   // number of PINGs sent
	confirmed uint64                   // number of the last PING whose reply the engine has seen
	stopped   bool                     // The engine gets no more inputs.
}

// Connect connects to the NATS server and starts a bridge, which takes about 4 seconds to become
// active. The node joins the configured groups. The bridge reads the node's events, so the node must
// not set zyre.Config.Discard, and can have only one bridge. It must not be a leaf. All other layers can
// share the node, and may start before or after the bridge. It also exports the services that its own
// node offers.
//
// ctx limits only the startup. If the connection is lost later, the bridge reconnects automatically. If
// the node has a zyre.Config.Network, the bridge dials the server through it, unless cfg.Options
// includes nats.SetCustomDialer.
func Connect(ctx context.Context, node *zyre.Node, cfg Config) (*Bridge, error) {
	if err := goroutine.CheckReentry(node); err != nil {
		return nil, err
	}
	if err := cfg.Check(); err != nil {
		return nil, fmt.Errorf("bridge: %w", err)
	}
	if hooks.Of(node).IsLeaf {
		return nil, errLeaf
	}
	if _, taken := bridged.LoadOrStore(node, true); taken {
		return nil, errSecondBridge
	}
	b := &Bridge{
		cfg:        cfg,
		node:       node,
		log:        cmp.Or(cfg.Logger, node.Logger()),
		uplink:     newUplink(),
		changed:    make(chan struct{}, 1),
		fromServer: make(chan *nats.Msg, maxPending),
		toServer:   newQueue(),
		toMesh:     newQueue(),
		toOffers:   newQueue(),
		toLog:      newQueue(),
		served:     map[string]map[string]*service.Service{},
		denied:     map[string]bool{},
		closed:     make(chan struct{}),
		limiter:    loglimit.Limiter[string]{Burst: logBurst},
	}
	b.layer = &hooks.Layer{Name: fmt.Sprintf("bridge of site %q", cfg.Site), Close: b.closeWithNode}
	b.stepped.L = &b.mu
	b.ctx, b.end = context.WithCancel(context.Background())
	b.open, b.endOpen = context.WithCancel(b.ctx)
	nc, err := b.firstClient(ctx)
	if err != nil {
		b.end()
		bridged.Delete(node)
		return nil, fmt.Errorf("bridge: %w", err)
	}
	if err := b.start(nc); err != nil {
		ended, end := context.WithCancel(ctx)
		end()
		_ = b.Close(ended) // Nothing is in flight, and err is more informative.
		return nil, fmt.Errorf("bridge: %w", err)
	}
	hooks.LayersOf(node).Add(b.layer)
	return b, nil
}

// start starts the engine and all goroutines. After an error, the bridge has to be closed.
func (b *Bridge) start(nc *nats.Conn) error {
	meshErr := b.borrowMesh() // Close needs the engine and the queues even after an error.
	b.mu.Lock()
	b.client = nc
	b.alarm = clock.NewAlarm(b.tick, &b.tasks)
	b.engine = calls.New(clock.MonoSinceBoot(), calls.Config{
		ID:       b.node.ID(),
		Site:     b.cfg.Site,
		Cluster:  b.cfg.Cluster,
		Groups:   b.cfg.Groups,
		Export:   b.cfg.Export,
		Import:   b.cfg.Import,
		Inbox:    nc.NewInbox(),
		Seed:     virtual.Seed(b.node.Network(), "bridge"),
		Codec:    microCodec{started: virtual.Now(b.node.Network()).UTC()},
		Key:      rosterKey(b.node),
		MayServe: mayServe(hooks.Guard(b.node)),
	})
	b.mu.Unlock()
	go b.toLog.run() // Close waits for it only briefly, because a log handler may call Close.
	for _, q := range []*queue{b.toServer, b.toMesh, b.toOffers} {
		b.tasks.Go(q.run)
	}
	if meshErr != nil {
		return meshErr
	}
	if err := b.enterMesh(); err != nil {
		return err
	}
	b.beginSession(nc)
	b.caughtUp = make(chan struct{})
	for _, task := range []func(){b.readMesh, b.readServer, b.watchClient, b.pingLoop} {
		b.tasks.Go(task)
	}
	return nil
}

// do calls the engine, and performs its effects.
func (b *Bridge) do(f func(now mono.Time)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.stopped || b.engine == nil {
		return
	}
	now := clock.MonoSinceBoot()
	b.engine.Behind(now, len(b.fromServer) > maxBehind)
	f(now)
	b.perform(b.engine.Effects())
	b.alarm.Set(now, b.engine.Next())
	b.stepped.Broadcast()
}

// await blocks until reached returns true. It calls reached with mu held.
func (b *Bridge) await(ctx context.Context, reached func() bool) error {
	defer context.AfterFunc(ctx, func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.stepped.Broadcast()
	})()
	b.mu.Lock()
	defer b.mu.Unlock()
	for !reached() {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		b.stepped.Wait()
	}
	return nil
}

func (b *Bridge) tick() {
	b.do(func(now mono.Time) {
		b.followMesh()
		b.engine.Tick(now)
		if carrying, loaded := b.uplink.check(now); carrying {
			b.engine.Carrying(now, loaded)
		}
		if b.session != nil && b.session.failed() != nil {
			clock.Wake(b.changed)
		}
	})
}

// Acting reports whether this is the active bridge of its site, which currently forwards the shouts. The
// site's other bridges are on standby.
func (b *Bridge) Acting() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.ctx.Err() == nil && b.engine.Acting()
}
