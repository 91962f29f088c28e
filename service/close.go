package service

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// closeGrace is the grace period for sending finished responses after the context of Close has
	// ended.
	closeGrace = 500 * time.Millisecond
	// Calls that were in flight when a service closed are rejected for lingerRoundTrips round trips
	// plus minLinger, up to maxLinger.
	lingerRoundTrips = 2
	minLinger        = 10 * time.Millisecond
	maxLinger        = 4 * time.Second
	// memberLinger limits the wait for a peer that is unlikely to have a call in flight: it has only synchronized maps, or is still connecting.
	memberLinger = time.Second
	// exitReserve is the time before the deadline of Node.Shutdown that the wait leaves to the older layers and the node.
	exitReserve = 1500 * time.Millisecond
	// lateLinger limits the part of the wait that Node.Shutdown keeps after its context has ended.
	lateLinger = 200 * time.Millisecond
)

// phase is a stage in the lifecycle of a Mesh. It only moves forward.
type phase uint8

const (
	phaseOpen     phase = iota
	phaseDraining       // no new services; the running handlers may still call other nodes
	phaseClosing        // no new calls
)

// lifecycle holds the shutdown state of a Mesh. The Mesh's mu guards the fields after the contexts.
type lifecycle struct {
	ctx        context.Context // context of handlers and calls
	cancel     context.CancelFunc
	sending    context.Context // context of answers and replies; it outlasts ctx
	endSending context.CancelFunc
	done       chan struct{} // closed when the Mesh is detached

	phase     phase
	ownership ownership
	draining  []*Service // closed services that still have calls
	leftAt    time.Time  // when this node last left a group that callers use
	// hasServedApplication makes linger wait for nodes that are still connecting. Layers do not need that, because they retry their calls.
	hasServedApplication bool
	aborted              bool         // a call was aborted because the context of Close ended
	changed              clock.Signal // broadcast when a condition of waitUntil may have changed

	shutdown
}

// Close stops offering the service. Queued and new calls go to other instances, except for retries
// whose [Key] this node knows. Close returns when the running calls have finished and their responses have been passed to the node, or
// when ctx is done. Handlers are canceled after 30 s, unless Options.Patient is set. That timeout
// does not apply to a finished response, which continues to be sent as long as the caller keeps
// reading.
//
// Close may be called more than once. When called from a handler of the service, it returns
// immediately, and the calls finish in the background.
func (s *Service) Close(ctx context.Context) error {
	if err := goroutine.CheckReentry(s.mesh.node); err != nil {
		return err
	}
	m := s.mesh
	caller := goroutine.Current()
	m.mu.Lock()
	s.drain()
	c := m.callbacks[caller]
	inHandler := c != nil && c.running != nil && c.running.service == s
	m.mu.Unlock()
	err := m.announce(s.group.name)
	if errors.Is(err, zyre.ErrClosed) {
		return nil
	}
	if err != nil || inHandler {
		return err
	}
	drained := func() bool { return !slices.Contains(m.draining, s) }
	if m.waitUntil(ctx, drained) && m.flushed(ctx, s.mayHaveAnswersIn) {
		return nil
	}
	return ctx.Err()
}

// mayHaveAnswersIn reports whether o may contain a response of s. The caller must hold the Mesh's mu.
func (s *Service) mayHaveAnswersIn(o *outbox) bool { return o.hasAnswer && s.callers[o.peer] }

// forgetCaller removes a peer that has exited from the callers of all services. The caller must hold mu.
func (m *Mesh) forgetCaller(id zyre.ID) {
	for _, g := range m.services {
		for _, s := range slices.Concat(g.own, g.system) {
			delete(s.callers, id)
		}
	}
}

// drain stops offering a service. The caller must hold mu.
func (s *Service) drain() {
	m := s.mesh
	g := s.group
	i := slices.Index(g.own, s)
	if i < 0 {
		return
	}
	g.own = slices.Delete(g.own, i, i+1)
	ending := []*Service{s}
	if len(g.own) == 0 {
		delete(m.services, g.name)
		delete(m.details, detailKey{m.node.ID(), g.name})
		m.engine.Left(m.node.ID(), g.name)
		ending = append(ending, g.system...)
	}
	m.draining = append(m.draining, ending...)
	for _, ends := range ending {
		ends.isClosing = true
		m.engine.Drain(m.clock.Now(), ends.offer)
	}
	m.perform()
}

// announce joins the group of a service if this node offers it, and otherwise leaves it.
func (m *Mesh) announce(service string) error {
	m.announcing.Lock()
	defer m.announcing.Unlock()
	group := engine.Group(service)
	m.mu.Lock()
	g := m.services[service]
	offered := g != nil && slices.ContainsFunc(g.own, func(s *Service) bool { return !s.isClosing })
	keepsKeys := !offered && m.joined[group] && m.engine.HasKeys(service)
	m.mu.Unlock()
	if keepsKeys {
		_ = m.setJoined(naming.KeysGroup, true) // Without it, retries go to other instances.
	}
	return m.setJoined(group, offered)
}

// setJoined joins or leaves a group, if necessary. The caller must hold announcing.
func (m *Mesh) setJoined(group string, isJoined bool) error {
	switch {
	case isJoined == m.joined[group]:
		return nil
	case isJoined:
		m.joined[group] = true
		return m.node.Join(group)
	}
	delete(m.joined, group)
	m.mu.Lock()
	m.leftAt = time.Now()
	m.mu.Unlock()
	return m.node.Leave(group)
}

// Close closes all services as Service.Close does, waits for this node's outgoing calls, and detaches
// the Mesh from its node. Calls that are waiting for an instance fail with zyre.ErrClosed. So do
// later operations on the maps, letter boxes and leases that use the Mesh. [zyre.Node.Shutdown] calls
// Close.
//
// If ctx is done first, running handlers and calls are canceled, and their peers are notified.
// Responses that are already complete get another half second to be sent. Close returns ctx.Err() if
// a call was aborted, or its response could not be sent.
//
// Close may be called more than once. When called from a handler, or from the body of a loop over
// [Mesh.Stream], it returns immediately, and the Mesh closes in the background.
func (m *Mesh) Close(ctx context.Context) error {
	if err := goroutine.CheckReentry(m.node); err != nil {
		return err
	}
	caller := goroutine.Current()
	m.mu.Lock()
	first := m.phase == phaseOpen
	m.phase = max(m.phase, phaseDraining)
	names := slices.Sorted(maps.Keys(m.services))
	for _, g := range m.services {
		for _, s := range slices.Clone(g.own) {
			s.drain()
		}
	}
	inCallback := m.callbacks[caller] != nil
	m.mu.Unlock()
	for _, name := range names {
		_ = m.announce(name) // It fails only if the node has closed, which also ends its groups.
	}
	if first {
		deadline, _ := ctx.Deadline()
		go m.shutDown(deadline)
	}
	if inCallback {
		return nil
	}
	select {
	case <-m.done:
		return nil
	case <-ctx.Done():
	}
	if m.forceClose() {
		return ctx.Err()
	}
	return nil
}

// shutDown waits for the remaining work of a closed Mesh, and detaches it. deadline is that of Close, or zero.
func (m *Mesh) shutDown(deadline time.Time) {
	m.do(func(e *engine.Engine, _ mono.Time) { e.Stop() })
	m.waitUntil(m.sending, func() bool { return len(m.draining) == 0 })
	m.mu.Lock()
	m.phase = phaseClosing
	m.mu.Unlock()
	m.waitUntil(m.sending, func() bool { return m.wakers.active == 0 })
	m.announcing.Lock()
	_ = m.setJoined(naming.KeysGroup, false) // It fails only if the node has closed, which also ends its groups.
	m.announcing.Unlock()
	m.linger(deadline)
	if !m.flushed(m.sending, func(o *outbox) bool { return o.hasAnswer }) {
		m.mu.Lock()
		m.aborted = true
		m.mu.Unlock()
	}
	m.leaveStandIn()
	m.flushed(m.sending, func(*outbox) bool { return true })
	m.detach()
	close(m.done)
}

// leaveStandIn stops receiving, and starts a stand-in if a peer may still probe this node.
func (m *Mesh) leaveStandIn() {
	m.mu.Lock()
	mayBeProbed := m.pacer.MayBeProbed()
	m.mu.Unlock()
	m.stopReceiving()
	if mayBeProbed {
		startStandIn(m.node)
	}
}

// linger waits for calls that were sent before their callers learned that the service had closed.
// They get BUSY, and go to other instances. Without an answer, they would be in doubt.
//
// go-zyre callers acknowledge the change. Third-party callers are given a few round trips.
func (m *Mesh) linger(deadline time.Time) {
	m.mu.Lock()
	left := m.leftAt
	isStopping := m.isStopping
	awaitsNewcomers := m.hasServedApplication
	m.mu.Unlock()
	limit := time.Until(left.Add(maxLinger))
	if rest := time.Until(deadline); isStopping && !deadline.IsZero() {
		limit = min(limit, max(rest-exitReserve, rest/2))
	}
	ctx, cancel := context.WithTimeout(m.ctx, limit)
	defer cancel()
	for awaitsNewcomers && ctx.Err() == nil && slices.ContainsFunc(hooks.Of(m.node).Discovery(false).Pending, isConnecting) {
		_ = clock.Sleep(ctx, minLinger)
	}
	trips := minLinger + lingerRoundTrips*hooks.Of(m.node).LongestRTT()
	if isStopping { // Endpoints may stay in their groups until the time for Shutdown is up.
		defer func() { _ = clock.Sleep(m.sending, time.Until(left.Add(min(trips, lateLinger)))) }()
	}
	if ctx.Err() != nil {
		return
	}
	m.do(func(_ *engine.Engine, now mono.Time) {
		m.pacer.Sync(now)
		m.performPacer()
	})
	probedAt := time.Now()
	brief, cancelBrief := context.WithTimeout(ctx, memberLinger+trips)
	defer cancelBrief()
	m.waitUntil(brief, func() bool { return len(m.pacer.Unsynced(true)) == 0 })
	var awaited []zyre.ID
	m.waitUntil(ctx, func() bool {
		awaited = m.pacer.Unsynced(false)
		return !slices.ContainsFunc(awaited, func(id zyre.ID) bool { return m.silent[id] == nil }) // A silent one has already failed a PING.
	})
	hadTime := time.Since(probedAt) > trips+lateLinger // Otherwise, even a healthy caller may not have answered yet.
	for _, id := range awaited {
		if p, ok := m.node.Peer(id); ok && hadTime {
			m.layer.Delay = fmt.Sprintf("the unresponsive caller %q", p.Name)
			m.log.Load().Warn("closing was delayed by a recent caller that does not answer", "peer", p.Name)
		}
	}
	_ = clock.Sleep(ctx, time.Until(left.Add(trips)))
}

// isConnecting reports whether a node is about to enter. It can call as soon as it has this node's HELLO.
func isConnecting(p hooks.Pending) bool {
	return !p.HasRefused && p.Silence < memberLinger
}

// forceClose cancels running calls, and waits until the Mesh is detached. It reports whether a call was aborted.
func (m *Mesh) forceClose() (cut bool) {
	m.abort(false)
	m.end()
	// Responses that could not be sent in time are replaced by a FAIL, which also takes time to send.
	giveUp := time.AfterFunc(closeGrace*4/5, func() { m.abort(true) })
	defer giveUp.Stop()
	stop := time.AfterFunc(closeGrace, m.endSending)
	defer stop.Stop()
	<-m.done
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.aborted
}

// abort fails the running calls of the services that are closed. If withAnswers is true, it also fails those whose
// responses are being sent.
func (m *Mesh) abort(withAnswers bool) {
	m.do(func(e *engine.Engine, _ mono.Time) {
		failed := m.wakers.active
		for _, s := range m.draining {
			failed += e.Abort(s.offer, withAnswers)
		}
		m.aborted = m.aborted || failed > 0
	})
}

// waitUntil waits until a condition about calls and services holds, and reports false if ctx is done
// first. It does not wait once nothing can be sent anymore. ready is called with mu held.
func (m *Mesh) waitUntil(ctx context.Context, ready func() bool) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	for !ready() && m.sending.Err() == nil {
		if ctx.Err() != nil {
			return false
		}
		changed := m.changed.Next()
		m.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
		case <-m.sending.Done():
		}
		m.mu.Lock()
	}
	return true
}

// end cancels all handlers and calls.
func (m *Mesh) end() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.cancel()
	m.wakers.wakeAll()
	now := m.clock.Now()
	for _, x := range m.begun {
		x.end(now)
	}
	for _, c := range m.callbacks {
		if c.running != nil {
			c.running.end(now)
		}
	}
}

// halt stops all goroutines and the alarm. It does not call the node.
func (m *Mesh) halt() {
	attached.CompareAndDelete(m.node, m)
	m.end()
	m.endSending()
	m.mu.Lock()
	defer m.mu.Unlock()
	m.alarm.Stop()
	for _, timer := range m.silent {
		timer.Stop()
	}
	m.stopWorkers()
}
