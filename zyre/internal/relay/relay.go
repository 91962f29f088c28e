package relay

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/gossip"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// Relay is a running gossip engine. Its methods are safe for concurrent use.
type Relay struct {
	cfg     Config
	self    zre.ID // ID of the hub: Config.ID, or a random one
	clock   clock.Clock
	dials   context.Context
	cancel  context.CancelFunc
	inboxes []Listener

	// done is closed when the Relay has shut down. work counts goroutines, open connections and
	// pending alarms.
	done chan struct{}
	work sync.WaitGroup

	// mu guards the fields below. It is locked for a call of the engine and its effects,
	// and never while anything blocks.
	mu        sync.Mutex
	engine    *gossip.Engine
	stopped   bool
	fx        gossip.Effects // empty between calls
	alarm     *clock.Alarm
	conns     map[gossip.Link]*relayConn
	nextIn    gossip.Link
	frame     []byte // scratch
	toFlush   []*relayConn
	notices   notices
	running   bool // Run was called
	notifying bool // notify is running
}

// Open listens on the addresses of cfg.Bind. The Relay does nothing else until Run is called. ctx
// applies only to this call. If an address cannot be used, the error includes it, and nothing is
// left open.
func Open(ctx context.Context, cfg Config) (*Relay, error) {
	r := &Relay{
		cfg: cfg, self: cfg.ID, clock: clock.Start(),
		done: make(chan struct{}), nextIn: 2,
		conns: map[gossip.Link]*relayConn{},
	}
	if r.self.IsZero() {
		rand.Read(r.self[:]) // never fails
	}
	r.dials, r.cancel = context.WithCancel(context.Background())
	r.alarm = clock.NewAlarm(r.onAlarm, &r.work)
	r.engine = gossip.New(gossip.Config{
		ID: cfg.ID, Hubs: cfg.Hubs, Secure: cfg.Secure, LowPower: cfg.LowPower, Seed: cfg.Seed,
	})
	for _, addr := range cfg.Bind {
		l, err := r.cfg.Transport.Listen(ctx, addr, r.hubConfig(), r.accept)
		if err != nil {
			_ = r.Close(context.Background())
			return nil, fmt.Errorf("gossip: cannot listen at %s: %w", addr, err)
		}
		r.inboxes = append(r.inboxes, l)
	}
	return r, nil
}

// Run dials the hubs, and starts to call the Handler. Call it once.
func (r *Relay) Run() {
	r.mu.Lock()
	defer r.unlock()
	r.running = true
	if r.stopped {
		return
	}
	now := r.clock.Now()
	r.engine.Start(now, &r.fx)
	r.perform(now)
}

// Do passes a command to the engine. The error matches gossip.ErrStopped or
// gossip.ErrTuple.
func (r *Relay) Do(c gossip.Command) error {
	r.mu.Lock()
	defer r.unlock()
	if r.stopped {
		return gossip.ErrStopped
	}
	now := r.clock.Now()
	err := r.engine.Do(now, c, &r.fx)
	r.perform(now)
	return err
}

// Addrs returns the addresses of the listeners, in the order of Config.Bind.
func (r *Relay) Addrs() []netip.AddrPort {
	addrs := make([]netip.AddrPort, len(r.inboxes))
	for i, l := range r.inboxes {
		addrs[i] = l.Addr()
	}
	return addrs
}

// Tuples returns all tuples: see gossip.Engine.
func (r *Relay) Tuples() []gossip.Tuple {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.engine.Tuples()
}

// Stats returns the counters of the engine.
func (r *Relay) Stats() gossip.Stats {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.engine.Stats()
}

// Hubs returns the state of each of Config.Hubs. Ago is the time since the last dial failed or the
// last connection closed.
func (r *Relay) Hubs() []Hub {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.clock.Now()
	list := make([]Hub, len(r.cfg.Hubs))
	for i, h := range r.engine.Hubs() {
		list[i] = Hub{KnownHub: h, Endpoint: r.cfg.Hubs[i], Ago: now.Sub(h.FailedAt)}
	}
	return list
}

// Hub is the state of one of Config.Hubs.
type Hub struct {
	gossip.KnownHub
	Endpoint zre.Endpoint
	Ago      time.Duration
}

// step gives the engine an input and performs the effects. The caller must hold mu.
func (r *Relay) step(in gossip.Input) {
	if r.stopped {
		return
	}
	now := r.clock.Now()
	r.engine.Step(now, in, &r.fx)
	r.perform(now)
}

// perform performs the effects in order. It only enqueues.
func (r *Relay) perform(now mono.Time) {
	fx := &r.fx
	for i := range fx.Dials {
		r.dial(&fx.Dials[i])
	}
	for i := range fx.Sends {
		s := &fx.Sends[i]
		if w := r.conns[s.Link]; w != nil && w.conn != nil && !w.closed {
			r.frame = s.Msg.Append(r.frame[:0])
			w.conn.Queue(r.frame, nil)
			r.markForFlush(w)
		}
	}
	for i := range fx.Finds {
		r.notices.addFind(&fx.Finds[i])
	}
	for i := range fx.Closes {
		r.closeLink(&fx.Closes[i])
	}
	for i := range fx.Notes {
		r.notices.note(&fx.Notes[i])
	}
	fx.Reset()
	r.startNotifier()
	r.alarm.Set(now, r.engine.Next())
}

// onAlarm is called at the engine's deadline.
func (r *Relay) onAlarm() {
	r.mu.Lock()
	defer r.unlock()
	if r.stopped {
		return
	}
	now := r.clock.Now()
	if now >= r.engine.Next() {
		r.step(&gossip.Tick{})
	}
	r.alarm.Set(now, r.engine.Next())
}
