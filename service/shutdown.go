package service

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/zyre"
)

// isApplication reports whether the endpoint belongs to the application rather than a layer. That includes those of Box.Receive.
func (s *Service) isApplication() bool {
	switch s.name[:strings.Index(s.name, "/")+1] {
	case naming.MapService, naming.LeaseService, naming.ChatService:
		return false
	}
	return !hooks.Of(s).IsLayer
}

// isOffered reports whether the endpoint still accepts any calls. The caller must hold the Mesh's mu.
func (s *Service) isOffered() bool { return slices.Contains(s.group.own, s) }

// shutdown is the state of the application's endpoints during Node.Shutdown. The Mesh's mu guards it.
//
// Endpoints that are adjacent in the order of Shutdown stop together, because their handlers may call each other,
// directly or through other nodes. Each is sealed when the others no longer need it, and then serves only nested
// calls and known keys. They close before the next layer does, because their handlers may use it.
type shutdown struct {
	isStopping        bool // Shutdown has begun, and the node has announced that
	stoppingAt        mono.Time
	deadline          mono.Time  // when Shutdown will abort a layer, or mono.Never
	reached           []*Service // the adjacent endpoints that it is waiting for, newest first
	awaited           []*Service // the same, and those that receive letters: their running handlers keep the reached ones open
	reachedAt         mono.Time
	runsEnd           mono.Time // when the calls that it has found running there are interrupted; mono.Never afterwards
	sealed            []*Service
	hasExplainedOrder bool // the warning about a layer that closes before its handlers was logged
}

// beginShutdown implements hooks.Layer.Stopping. Only the first call announces the shutdown.
func (m *Mesh) beginShutdown(deadline time.Time) {
	m.mu.Lock()
	isFirst := !m.isStopping && len(m.services) > 0
	if isFirst {
		m.isStopping = true
		m.stoppingAt = m.clock.Now()
		m.markRuns()
		m.engine.SetStopping(m.node.ID(), true)
	}
	if !deadline.IsZero() {
		m.deadline = m.deadline.Min(m.clock.At(deadline))
	}
	m.perform()
	m.mu.Unlock()
	if isFirst {
		_ = m.node.Join(naming.StoppingGroup) // Without it, callers move on when each endpoint closes.
		go m.sealInTime()
	}
}

// markRuns marks the application's handlers that are running now. The caller must hold mu.
func (m *Mesh) markRuns() {
	for _, s := range m.applicationEndpoints() {
		s.offer.MarkRuns()
	}
}

// shutDown is called when Node.Shutdown reaches an endpoint. It also closes the adjacent older ones.
func (s *Service) shutDown(ctx context.Context) error {
	if !s.isApplication() {
		return s.Close(ctx)
	}
	m := s.mesh
	m.beginShutdown(time.Time{}) // The first endpoint may have been opened after Shutdown began.
	m.mu.Lock()
	if err := s.shutdownErr; err != nil {
		m.mu.Unlock()
		return err
	}
	older := m.reach(s)
	m.mu.Unlock()
	isUnfinished := func(s *Service) bool { return s.isOffered() && (!s.isClosing || m.engine.HasOuterCalls(s.offer)) }
	m.waitUntil(ctx, func() bool { return !slices.ContainsFunc(m.reached, isUnfinished) })
	err := s.Close(ctx)
	for _, other := range older {
		if other.Close(ctx) != nil { // Its own layer reports that, without waiting a second time.
			m.mu.Lock()
			other.shutdownErr = context.Cause(ctx)
			m.mu.Unlock()
		}
	}
	return err
}

// reach begins to stop newest and the endpoints directly below it, and returns the latter. The caller must hold mu.
func (m *Mesh) reach(newest *Service) (older []*Service) {
	endpoints := m.applicationEndpoints()
	m.markRuns()
	for s := newest; ; {
		next := hooks.LayersOf(m.node).Below(s.layer)
		i := slices.IndexFunc(endpoints, func(other *Service) bool { return other.layer == next })
		if i < 0 {
			break
		}
		s = endpoints[i]
		older = append(older, s)
	}
	m.reached = append([]*Service{newest}, older...)
	// The calls of other endpoints do not count, because a layer that has yet to close may be what ends them.
	m.awaited = slices.DeleteFunc(endpoints, func(s *Service) bool { return !slices.Contains(m.reached, s) && !hooks.Of(s).ReceivesLetters })
	m.reachedAt = m.clock.Now()
	m.runsEnd = m.reachedAt.Add(m.engine.DrainTimeout())
	m.changed.Broadcast()
	return older
}

// sealInTime seals each endpoint of the application when that is due, until the Mesh ends.
func (m *Mesh) sealInTime() {
	for {
		m.mu.Lock()
		changed := m.changed.Next()
		now := m.clock.Now()
		next := m.sealDue(now)
		sealed := m.sealed
		m.mu.Unlock()
		for _, s := range sealed {
			_ = m.announce(s.group.name) // It fails only if the node has closed, which also ends its groups.
		}
		select {
		case <-changed:
		case <-time.After(next.Sub(now)):
		case <-m.ctx.Done():
			return
		}
	}
}

// sealDue seals the endpoints whose time has come, and returns when the next one is due. The caller must hold mu.
func (m *Mesh) sealDue(now mono.Time) mono.Time {
	next := m.interruptLateRuns(now)
	endpoints := m.applicationEndpoints()
	for _, s := range endpoints {
		mayBeNeeded := slices.ContainsFunc(endpoints, func(other *Service) bool { return other != s && other.offer.HasMarkedRuns() })
		if at := s.sealTime(now, s.lastChance(mayBeNeeded)); at > now {
			next = next.Min(at)
		} else {
			s.seal(now)
		}
	}
	return next
}

// seal makes an endpoint refuse new and queued calls, unless they are nested. The caller must hold mu.
func (s *Service) seal(now mono.Time) {
	if m := s.mesh; !s.isClosing {
		s.isClosing = true
		m.sealed = append(m.sealed, s)
		m.engine.Seal(now, s.offer)
		m.perform()
	}
}

// interruptLateRuns cancels the calls that Shutdown has found running once their time is up, even if their endpoint is
// still open. It returns when that will be. The caller must hold mu.
func (m *Mesh) interruptLateRuns(now mono.Time) mono.Time {
	if m.runsEnd > now {
		return m.runsEnd
	}
	m.runsEnd = mono.Never
	for _, s := range m.awaited {
		m.engine.InterruptMarkedRuns(s.offer)
	}
	m.perform()
	return mono.Never
}

// sealTime returns until when an endpoint accepts calls, unless the other endpoints finish theirs. The caller must hold mu.
func (s *Service) sealTime(now, lastChance mono.Time) mono.Time {
	m := s.mesh
	i := slices.Index(m.reached, s)
	if i < 0 {
		return lastChance
	}
	// It waits for the calls that Shutdown has found running, unless they hang, and for all calls of newer endpoints.
	// If it also waited for later calls of older ones, two busy endpoints would keep each other open.
	timeout := m.engine.DrainTimeout()
	until := now
	for _, other := range m.awaited {
		isNewer := slices.Contains(m.reached[:i], other)
		switch {
		case other == s:
		case other.offer.HasMarkedRuns() && (isNewer || withMargin(s.handlerStats.average()) < timeout):
			until = max(until, m.reachedAt.Add(timeout))
		case isNewer && m.engine.HasOuterCalls(other.offer):
			until = mono.Never
		}
	}
	return until.Min(lastChance)
}

// lastChance returns the time after which a new call would miss the deadline, estimated from earlier calls. The caller
// must hold mu.
func (s *Service) lastChance(mayBeNeeded bool) mono.Time {
	deadline := s.mesh.deadline
	if deadline == mono.Never {
		return deadline
	}
	// A call that Shutdown has found running may need this endpoint, and then certainly fails if it is closed.
	if mayBeNeeded {
		return deadline.Add(-withMargin(s.handlerStats.average()))
	}
	// Otherwise, closing too early costs less than interrupting a call, or leaving the older layers no time.
	longest := s.handlerStats.longest
	return deadline.Add(-max(withMargin(longest), min(2*longest, deadline.Sub(s.mesh.stoppingAt)/2)))
}

func withMargin(d time.Duration) time.Duration { return d + d/4 }

// isNested reports whether a call with ctx may be part of the work that Shutdown is waiting for: a handler, or a layer
// that is newer than all endpoints. The caller must hold mu.
func (m *Mesh) isNested(ctx context.Context) bool {
	if RequestOf(ctx) != nil {
		return true
	}
	if !m.isStopping {
		return false // Identifying the goroutine is too slow for every call.
	}
	c := m.callbacks[goroutine.Current()]
	return len(m.reached) == 0 || (c != nil && c.running != nil)
}

var errEndpointClosed = errtext.New("this node is shutting down, and has closed the endpoint", ErrNoInstance, zyre.ErrClosed)

// callsClosedEndpoint reports whether req can go only to an endpoint that Shutdown has closed. Its handler would
// otherwise wait, and hold up the shutdown. The caller must hold mu.
func (m *Mesh) callsClosedEndpoint(req *engine.Request) bool {
	isClosed := func(s *Service) bool { return s.name == req.Name && !s.isOffered() }
	return slices.ContainsFunc(m.sealed, isClosed) && req.To == m.node.ID()
}

// applicationEndpoints returns the endpoints that the application offers. The caller must hold mu.
func (m *Mesh) applicationEndpoints() (all []*Service) {
	for _, name := range slices.Sorted(maps.Keys(m.services)) {
		for _, s := range m.services[name].own {
			if s.isApplication() {
				all = append(all, s)
			}
		}
	}
	return all
}
