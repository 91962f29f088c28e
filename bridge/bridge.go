package bridge

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/bridge/engine"
	"github.com/zyremesh/go-zyre/internal/bootclock"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/internal/virtual"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// Config is the configuration of a bridge. All bridges of a site need the same Site,
// Groups, Export and Import.
type Config struct {
	URL     string        // URL of the NATS server: nats://host:4222, or tls://user:password@host:4222
	Site    string        // unique name of this site, 1 to 64 bytes
	Groups  []string      // groups whose shouts cross; their names must not begin with "@"
	Export  []string      // services of this mesh that other sites may call
	Import  []string      // services of other sites that this mesh may call
	Cluster string        // separates groups of sites that share a server
	Options []nats.Option // for the connection, such as nats.UserCredentials and nats.RootCAs
	Logger  *slog.Logger  // if nil, nothing is logged
}

// Bridge is a running bridge.
type Bridge struct {
	cfg   Config
	node  *zyre.Node
	mesh  *service.Mesh // nil if no service crosses
	nc    *nats.Conn
	log   *slog.Logger
	ctx   context.Context // ends when the bridge is closed
	end   context.CancelFunc
	tasks sync.WaitGroup

	uplink     *uplink
	unpinged   atomic.Int64 // bytes that send has published since its last PING
	maxPayload atomic.Int64 // of the server; asking the client could wait for a write

	fromServer chan *nats.Msg
	toServer   *queue
	toMesh     *queue

	mu      sync.Mutex
	moved   sync.Cond // signaled after each call of the engine
	engine  *engine.Engine
	closing bool // new shouts of the mesh are left to the other bridges

	calls *calls
}

const (
	maxPending  = 65_536                 // messages from the server that wait
	maxBehind   = 1024                   // of these, before the bridge counts as behind
	aliveTime   = 10 * time.Second       // between PINGs that show the server our life during a long download
	redialTime  = 500 * time.Millisecond // between attempts to reach the server
	connectTime = 5 * time.Second
	maxSite     = 64
	headerSpace = 2048 // bytes of a message that are left for its headers
)

// Check returns an error if the configuration is invalid.
func (c *Config) Check() error {
	if c.Site == "" || len(c.Site) > maxSite {
		return fmt.Errorf("site %q: want a name of 1 to %d bytes", c.Site, maxSite)
	}
	if len(c.Groups)+len(c.Export)+len(c.Import) == 0 {
		return errors.New("nothing to bridge: name a group, or a service to export or import")
	}
	for _, g := range c.Groups {
		if g == "" || len(g) > 255 || strings.HasPrefix(g, "@") {
			return fmt.Errorf("group %q: want 1 to 255 bytes that do not begin with @", g)
		}
	}
	for _, name := range append(append([]string{}, c.Export...), c.Import...) {
		if err := service.CheckName(name); err != nil || strings.ContainsAny(name, "./") {
			return fmt.Errorf("service %q: want 1 to 64 letters, digits, - and _; shared maps and leases stay in their mesh", name)
		}
	}
	return nil
}

// Connect connects to the server and starts the bridge, which takes about 4 seconds. The
// node joins the groups. ctx bounds the start only; when the server is lost later, the
// bridge reconnects by itself. If the node has a zyre.Config.Network, the bridge reaches the
// server through it, unless Options has nats.SetCustomDialer.
func Connect(ctx context.Context, node *zyre.Node, cfg Config) (*Bridge, error) {
	if err := cfg.Check(); err != nil {
		return nil, fmt.Errorf("bridge: %w", err)
	}
	seed := virtual.Seed(node.Network(), "bridge")
	b := &Bridge{
		cfg: cfg, node: node, log: cfg.Logger, fromServer: make(chan *nats.Msg, maxPending), toServer: newQueue(), toMesh: newQueue(),
		calls: newCalls(), uplink: newUplink(),
	}
	if b.log == nil {
		b.log = slog.New(slog.DiscardHandler)
	}
	b.moved.L = &b.mu
	b.ctx, b.end = context.WithCancel(context.Background())
	b.engine = engine.New(now(), engine.Config{ID: node.ID(), Site: cfg.Site, Groups: cfg.Groups, Seed: seed})
	if err := b.open(ctx); err != nil {
		b.end()
		if b.nc != nil {
			b.nc.Close()
		}
		return nil, fmt.Errorf("bridge: %w", err)
	}
	b.do(func(now mono.Time) {
		for _, p := range node.Peers() {
			for _, g := range p.Groups {
				b.member(now, p.ID, g, true)
			}
		}
		b.engine.Confirmed(now, now)
		b.engine.Link(now, b.nc.IsConnected())
	})
	for _, task := range []func(){b.readMesh, b.readServer, b.toMesh.run, b.toServer.run, b.tick, b.pingLoop} {
		b.tasks.Go(task)
	}
	if b.mesh != nil {
		b.tasks.Go(b.watchServices)
	}
	return b, nil
}

func (b *Bridge) open(ctx context.Context) (err error) {
	wait := connectTime
	if at, ok := ctx.Deadline(); ok {
		wait = min(wait, time.Until(at))
	}
	options := append([]nats.Option{
		nats.Name("zyre bridge " + b.cfg.Site), nats.Timeout(wait), nats.MaxReconnects(-1), nats.ReconnectWait(redialTime),
		nats.ReconnectBufSize(-1), nats.PingInterval(aliveTime), nats.MaxPingsOutstanding(math.MaxInt), nats.IgnoreAuthErrorAbort(),
		dialer{b.node.Network(), wait}.install, nats.CustomInboxPrefix("_INBOX." + engine.Encode(b.cfg.Site)),
		nats.DisconnectErrHandler(func(_ *nats.Conn, err error) { b.linked(false, err) }),
		nats.ReconnectHandler(func(*nats.Conn) { b.linked(true, nil) }),
		nats.ErrorHandler(b.natsError),
	}, b.cfg.Options...)
	options = append(options, b.uplink.install)
	host := strings.TrimPrefix(b.cfg.URL[strings.LastIndexByte(b.cfg.URL, '@')+1:], "nats://") // without the password
	switch b.nc, err = nats.Connect(b.cfg.URL, options...); {
	case errors.Is(err, nats.ErrNoServers):
		return fmt.Errorf("no NATS server answers at %s: start it, or correct the URL: %w", host, err)
	case errors.Is(err, nats.ErrAuthorization):
		return fmt.Errorf("the NATS server at %s refuses this user or password: %w", host, err)
	case err != nil:
		return fmt.Errorf("connect to the NATS server at %s: %w", host, err)
	}
	b.maxPayload.Store(b.nc.MaxPayload())
	for _, g := range append([]string{busyGroup}, b.cfg.Groups...) {
		if err := b.node.Join(g); err != nil {
			return fmt.Errorf("join group %q: %w", g, err)
		}
	}
	if len(b.cfg.Export)+len(b.cfg.Import) == 0 {
		return nil
	}
	if b.mesh, err = service.Attach(b.node, service.Options{Logger: b.cfg.Logger}); err != nil {
		return err
	}
	return b.control()
}

func (b *Bridge) linked(up bool, err error) {
	if b.ctx.Err() != nil {
		return
	}
	if up {
		b.log.Info("the NATS server is back", "site", b.cfg.Site)
	} else {
		b.log.Warn("the NATS server is lost: reconnecting", "site", b.cfg.Site, "err", err)
	}
	b.calls.linked(b, up)
	b.do(func(now mono.Time) { b.engine.Link(now, up) })
}

func (b *Bridge) natsError(_ *nats.Conn, _ *nats.Subscription, err error) {
	b.log.Warn("NATS reports an error", "site", b.cfg.Site, "err", err)
	if errors.Is(err, nats.ErrSlowConsumer) {
		b.do(b.engine.Missed)
	}
}

// now returns the time of a clock that also runs while the computer sleeps.
func now() mono.Time { return mono.Time(bootclock.Now()) }

// do calls the engine, and queues its effects.
func (b *Bridge) do(f func(now mono.Time)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	at := now()
	b.engine.Behind(at, len(b.fromServer) > maxBehind)
	f(at)
	b.queueEffects(b.engine.Effects())
	b.moved.Broadcast()
}

// Acting reports whether this bridge passes the shouts of its site now. The other bridges
// of the site stand by.
func (b *Bridge) Acting() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.ctx.Err() == nil && b.engine.Acting()
}

// Close leaves the other bridges, which take over, and disconnects from the server. Shouts
// and calls under way are finished until ctx ends. The node stays open.
func (b *Bridge) Close(ctx context.Context) error {
	if b.ctx.Err() != nil {
		return nil
	}
	// The next bridge would repeat the shouts that are still on their way to the server.
	b.do(func(mono.Time) { b.closing = true })
	err := b.flush(ctx)
	b.do(func(now mono.Time) { b.engine.Link(now, false) }) // leaves the other bridges
	b.toMesh.put(0, func() { _ = b.node.Leave(busyGroup) }) // fails only if the node is closed
	if b.mesh != nil {
		err = errors.Join(err, b.mesh.Close(ctx))
	}
	if err == nil {
		err = b.flush(ctx)
	}
	for _, q := range []*queue{b.toMesh, b.toServer} {
		q.close()
		select {
		case <-q.done:
		case <-ctx.Done():
			err = errors.Join(err, ctx.Err())
		}
	}
	b.end()
	if ctx.Err() != nil {
		b.uplink.abort()
	}
	b.tasks.Wait()
	if b.nc.IsConnected() {
		last, cancel := context.WithTimeout(ctx, connectTime)
		defer cancel()
		err = errors.Join(err, b.nc.FlushWithContext(last))
	}
	b.nc.Close()
	return err
}
