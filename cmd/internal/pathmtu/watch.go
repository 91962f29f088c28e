package pathmtu

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// maxMeasurements limits concurrent measurements, and maxSilent the silent peers that are
	// followed. When more peers fail together, the cause is usually an outage.
	maxMeasurements = 16
	maxSilent       = 4
	// maxExited is how many peers are remembered after their exit. A session that a hole has ended
	// is replaced within seconds.
	maxExited = 64
	// reenterTimeout is how long a measurement waits for a new session, if it needs one.
	reenterTimeout = 3 * time.Second
	// holeLifetime is how long a hole is assumed to exist without a new measurement.
	holeLifetime = 2 * time.Minute
	// silentInterval is the time between measurements of a silent peer. A peer that passes
	// silentPasses of them is alive and reachable, so its own packets must be stuck. One fewer is
	// enough if the session then ends.
	silentInterval = 5 * time.Second
	silentPasses   = 3
	// A peer that cannot be probed is assumed to be behind a hole when maxFailures sessions have
	// failed, each within failureInterval of the last. Small packets have passed to start them.
	// One session is enough if it has stalled, because small packets have passed to resume it.
	maxFailures     = 2
	failureInterval = 40 * time.Second
)

// A Watch looks for a hole when a peer falls silent, or a session stalls or ends with unconfirmed messages.
// Its methods are safe for concurrent use.
type Watch struct {
	node      *zyre.Node
	warn      func(*Hole)
	sockets   func() (list []socket, ok bool)
	ctx       context.Context
	cancel    context.CancelFunc
	unobserve func()
	work      sync.WaitGroup
	warning   sync.Mutex // serializes warn

	mu        sync.Mutex
	paths     map[zyre.ID]*path
	gone      []zyre.ID // peers that have exited, oldest first
	measuring int
	silent    int
	failures  chan zyre.Peer // receives the candidates whose sessions fail; nil without Guard
}

// path is a Watch's state for the path to one peer. Watch.mu guards it.
type path struct {
	peer        zyre.Peer // the latest known; its ID, name and endpoint are set
	isPresent   bool
	isCandidate bool // the work of Guard may use it
	isLibzmq    bool // see Result
	// interfaceName is the local interface toward the peer; empty until a connection has shown it.
	interfaceName string

	measurement *measurement // nil unless one is running
	verdict     Verdict      // the result of the last measurement
	hole        *Hole
	foundAt     time.Time
	hasWarned   bool

	isFollowed  bool // followSilence is running
	hasStalled  bool // our messages have stalled in the current session
	passes      int  // measurements that have passed during the current silence
	failures    int  // sessions that have failed in quick succession
	failedAt    time.Time
	suspectedAt time.Time // when the peer last fell silent, stalled or exited
	stalledAt   time.Time // when the peer last resumed its session although its messages do not arrive
}

type measurement struct {
	done    chan struct{}
	verdict Verdict // set before done is closed
}

// Start watches the peers of node until Stop. It calls warn at most once for each peer, from any
// goroutine, but one call at a time.
func Start(node *zyre.Node, warn func(*Hole)) *Watch {
	w := &Watch{node: node, warn: warn, sockets: backloggedSockets, paths: map[zyre.ID]*path{}}
	w.ctx, w.cancel = context.WithCancel(context.Background())
	w.unobserve = node.Observe(zyre.Observer{Event: w.observe, Present: true})
	hooks.Of(node).OnStall(w.stalled)
	return w
}

// Stop cancels the measurements. After it has returned, warn is not called.
func (w *Watch) Stop() {
	w.unobserve()
	hooks.Of(w.node).OnStall(nil)
	w.mu.Lock()
	w.cancel()
	w.mu.Unlock()
	w.work.Wait()
}

// Finish waits for the running measurements, or until ctx ends, so that a command that has failed
// reports the cause before it exits.
func (w *Watch) Finish(ctx context.Context) {
	w.mu.Lock()
	var running []*measurement
	for _, p := range w.paths {
		if p.measurement != nil {
			running = append(running, p.measurement)
		}
	}
	w.mu.Unlock()
	for _, m := range running {
		m.wait(ctx)
	}
}

// Suspect starts measuring the paths to the given slow peers in the background. If the kernel
// reports retransmissions, Suspect skips hosts that have none, to avoid loading a slow link. It
// never skips relayed peers, because a relay's retransmissions are not visible here.
func (w *Watch) Suspect(peers ...zyre.Peer) {
	if sockets, ok := w.sockets(); ok {
		peers = slices.DeleteFunc(slices.Clone(peers), func(peer zyre.Peer) bool {
			host := HostOf(&peer)
			return peer.Path != "relay" && !slices.ContainsFunc(sockets, func(c socket) bool { return c.isRetransmitting && c.host() == host })
		})
	}
	w.measureAll(peers)
}

// measureAll starts to measure the paths to peers.
func (w *Watch) measureAll(peers []zyre.Peer) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for i := range peers {
		if p := w.paths[peers[i].ID]; p != nil {
			p.peer = peers[i]
			w.measure(p)
		}
	}
}

// check measures the path to a peer, unless a hole is known.
func (w *Watch) check(ctx context.Context, peer *zyre.Peer) (Verdict, *Hole) {
	w.mu.Lock()
	p := w.paths[peer.ID]
	if p == nil {
		w.mu.Unlock()
		return Unknown, nil
	}
	p.peer = *peer
	m := w.measure(p)
	w.mu.Unlock()
	verdict := m.wait(ctx)
	w.mu.Lock()
	defer w.mu.Unlock()
	if p.hasHole() {
		return Drops, p.hole
	}
	return verdict, nil
}

func (p *path) hasHole() bool { return p.hole != nil && time.Since(p.foundAt) < holeLifetime }

// wait returns the verdict. It is Unknown if m is nil or ctx ends first.
func (m *measurement) wait(ctx context.Context) Verdict {
	if m == nil {
		return Unknown
	}
	select {
	case <-m.done:
		return m.verdict
	case <-ctx.Done():
		return Unknown
	}
}

// measure returns the running measurement of p, and starts one if necessary. It returns nil if a
// hole is known or too many are running. The caller must hold mu.
func (w *Watch) measure(p *path) *measurement {
	if p.measurement != nil || p.hasHole() || w.measuring >= maxMeasurements || w.ctx.Err() != nil {
		return p.measurement
	}
	m := &measurement{done: make(chan struct{})}
	p.measurement = m
	w.measuring++
	peer := p.peer
	w.work.Go(func() {
		defer close(m.done)
		if needsSession(&peer) {
			w.awaitSession(peer.ID)
		}
		result := Measure(w.ctx, w.node, &peer)
		m.verdict = result.Verdict
		w.mu.Lock()
		defer w.mu.Unlock()
		p.measurement = nil
		w.measuring--
		p.verdict = result.Verdict
		p.interfaceName = result.Interface
		p.isLibzmq = result.isLibzmq
		if result.Hole != nil {
			w.found(p, result.Hole)
		}
	})
	return m
}

// awaitSession waits for a peer to enter again, because only then is there a route to it.
func (w *Watch) awaitSession(id zyre.ID) {
	ctx, cancel := context.WithTimeout(w.ctx, reenterTimeout)
	defer cancel()
	_ = w.node.WaitFor(ctx, func() bool { // without the peer, the verdict is Unknown
		_, ok := w.node.Peer(id)
		return ok
	})
}

// found records a hole and reports it. The caller must hold mu, and possibly the node's mutex, so
// warn runs on another goroutine.
func (w *Watch) found(p *path, hole *Hole) {
	p.hole = hole
	p.foundAt = time.Now()
	if p.hasWarned {
		return
	}
	p.hasWarned = true
	w.work.Go(func() {
		w.warning.Lock()
		defer w.warning.Unlock()
		w.warn(hole)
	})
}

// inferred returns a hole for which there is no measurement.
func (p *path) inferred(inbound bool) *Hole {
	return &Hole{
		Peer: p.peer.ID, Name: p.peer.Name, Host: HostOf(&p.peer), Interface: p.interfaceName,
		Inbound: inbound, Relayed: p.peer.Path == "relay",
	}
}
