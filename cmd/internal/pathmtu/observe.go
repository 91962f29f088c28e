package pathmtu

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zyre"
)

// observe handles an event. It runs under the node's mutex.
func (w *Watch) observe(ev *zyre.Event) {
	w.mu.Lock()
	defer w.mu.Unlock()
	p := w.paths[ev.Peer]
	switch {
	case ev.Kind == zyre.Enter:
		if p == nil {
			p = new(path)
			w.paths[ev.Peer] = p
		}
		p.peer = zyre.Peer{ID: ev.Peer, Name: ev.Name, Endpoint: ev.Endpoint, RTT: p.peer.RTT, Path: p.peer.Path}
		p.isPresent = true
		p.hasStalled = false
	case p == nil:
	case ev.Kind == zyre.Silent:
		w.follow(ev.Peer, p)
	case ev.Kind == zyre.Exit:
		w.exited(p, ev)
	}
}

// stalled handles a session that keeps resuming in vain. If it is the peer's messages that do not
// arrive, that counts as silence.
func (w *Watch) stalled(s node.Stall) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch p := w.paths[s.Peer]; {
	case p == nil:
	case s.Inbound:
		p.stalledAt = time.Now()
		w.follow(s.Peer, p)
	default:
		p.suspectedAt = time.Now()
		p.hasStalled = true
		w.measure(p)
	}
}

// follow starts followSilence, unless it is running for p or for too many others. The caller must hold mu.
func (w *Watch) follow(id zyre.ID, p *path) {
	p.suspectedAt = time.Now()
	if !p.isFollowed && w.silent < maxSilent {
		p.isFollowed = true
		w.silent++
		w.work.Go(func() { w.followSilence(id, p) })
	}
}

// isStalled reports whether the peer of p has just resumed in vain.
func (w *Watch) isStalled(p *path) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return time.Since(p.stalledAt) < silentInterval
}

// exited handles the end of a session. The caller must hold mu.
func (w *Watch) exited(p *path, ev *zyre.Event) {
	p.isPresent = false
	p.suspectedAt = time.Now()
	w.forgetLater(ev.Peer)
	if slices.Contains([]string{zyre.ReasonGoodbye, zyre.ReasonRefused, zyre.ReasonRevoked, zyre.ReasonProtocol}, ev.Reason) {
		return
	}
	if time.Since(p.failedAt) > failureInterval {
		p.failures = 0
	}
	p.failures++
	p.failedAt = time.Now()
	hasLostAfterStall := p.hasStalled && ev.Lost > 0
	keepsFailing := p.failures >= maxFailures || hasLostAfterStall
	switch {
	case p.hasHole():
	case p.passes >= silentPasses-1:
		w.found(p, p.inferred(true))
	case keepsFailing && isIndirect(&p.peer) && p.verdict == Unknown && ev.Reason != zyre.ReasonSequence:
		w.found(p, p.inferred(false))
	}
	// A peer expires after a silence, in which its path was measured already. Another attempt would
	// only delay the error of a command during an outage.
	if ev.Lost > 0 && ev.Reason != zyre.ReasonExpired {
		w.measure(p)
	}
	mayHaveHole := p.hasHole() || p.measurement != nil
	if p.isCandidate && mayHaveHole {
		select {
		case w.failures <- p.peer:
		default: // no Guard is receiving, or it will handle the next failure instead
		}
	}
}

// forgetLater adds a peer to gone, and forgets the oldest there. The caller must hold mu.
func (w *Watch) forgetLater(id zyre.ID) {
	w.gone = append(w.gone, id)
	if len(w.gone) <= maxExited {
		return
	}
	oldest := w.gone[0]
	w.gone = slices.Delete(w.gone, 0, 1)
	if p := w.paths[oldest]; p != nil && !p.isPresent && !slices.Contains(w.gone, oldest) {
		delete(w.paths, oldest)
	}
}

// followSilence measures the path to a silent peer for as long as the measurements pass. A probe
// cannot make a peer send large packets, so a hole in that direction is found by exclusion.
func (w *Watch) followSilence(id zyre.ID, p *path) {
	defer func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		p.isFollowed = false
		p.passes = 0
		w.silent--
	}()
	peer, _ := w.node.Peer(id)
	isStillSilent := func() bool {
		now, ok := w.node.Peer(id)
		if !ok {
			return false
		}
		isSilent := now.State == zyre.Silent && now.LastSeen.Sub(peer.LastSeen) < time.Second
		return isSilent || w.isStalled(p)
	}
	for isStillSilent() {
		verdict, _ := w.check(w.ctx, &peer)
		if verdict != Passes || !isStillSilent() || !w.countPass(p) {
			return
		}
		if clock.Sleep(w.ctx, silentInterval) != nil {
			return
		}
	}
}

// countPass records that a silent peer has answered a probe, and reports whether to continue.
func (w *Watch) countPass(p *path) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if p.isLibzmq {
		return false
	}
	p.passes++
	if p.passes == silentPasses {
		w.found(p, p.inferred(true))
	}
	return p.passes < silentPasses
}
