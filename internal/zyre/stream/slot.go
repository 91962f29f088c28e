package stream

import (
	"context"
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/link/budget"
)

const (
	// maxInbound is the upper limit of Config.Inbound. It guarantees a free source port.
	maxInbound = 16384
	// maxDialing limits the concurrent handshakes to one peer. Further dials wait for their turn.
	maxDialing = 32
	// maxHalfOpen limits the concurrent handshakes from one peer. It exceeds maxDialing, because a
	// handshake that the peer has canceled counts until this node notices.
	maxHalfOpen = 2 * maxDialing
)

// stage is the progress of a slot. It only moves forward.
type stage uint8

const (
	stageReserved  stage = iota
	stageHandshake       // it has a socket
	stageOpen
	stageClosed    // closed by the application; written data may still be in flight
	stageDelivered // it only waits for the peer to close too
	stageFreed
)

// slot counts a stream against the limits, from the start of its handshake until its socket is
// closed. Its fields are written under Host.mu.
type slot struct {
	inbound bool
	ctx     context.Context // canceling it aborts the handshake
	cancel  context.CancelCauseFunc

	stage      stage
	peer       Peer // an inbound slot has only the ID until the request is authenticated
	owner      fairshare.Owner
	port       uint16 // the listener's port; 0 until the request is authenticated
	sourcePort uint16 // the client's port; 0 until the server has assigned it
	exit       error  // set if the peer exits during the handshake
	conn       *Conn  // nil before stageOpen

	knownStream, knownNode *bookEntry // nil until the server has accepted the stream
}

// usage counts the slots that compete with a new one.
type usage struct {
	total      int // in the same direction
	ofOwner    int // the part of total with the same owner
	ofPeer     int // the part of total with the same peer
	handshakes int // the part of ofPeer that is still handshaking
	closed     int // the part of ofPeer that the application has closed
}

// hasSamePeer compares the owners too, because an ID can pass to another key.
func (s *slot) hasSamePeer(other *slot) bool {
	return s.owner == other.owner && s.peer.ID == other.peer.ID
}

// usageFor counts the slots other than s. It requires h.mu.
func (h *Host) usageFor(s *slot) (u usage) {
	for _, other := range h.slots {
		if other == s || other.inbound != s.inbound {
			continue
		}
		u.total++
		if other.owner == s.owner {
			u.ofOwner++
		}
		if !other.hasSamePeer(s) {
			continue
		}
		u.ofPeer++
		if other.conn == nil {
			u.handshakes++
		}
		if other.stage == stageClosed {
			u.closed++
		}
	}
	return u
}

// reserve adds s to the host, or returns the limit that prevents it. After success, the caller
// must call either establish or free.
func (h *Host) reserve(ctx context.Context, s *slot) error {
	roomCtx, cancel := context.WithTimeout(ctx, h.cfg.Timeout)
	defer cancel()
	h.mu.Lock()
	defer h.mu.Unlock()
	for {
		if h.isStopped() {
			return errNodeClosed
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		u := h.usageFor(s)
		switch {
		case u.ofPeer >= h.cfg.PerPeer:
			if h.evict(func(old *slot) bool { return old.inbound == s.inbound && old.hasSamePeer(s) }) {
				continue
			}
			// A caller that has just closed a stream expects room for the next.
			if s.inbound || u.closed == 0 || roomCtx.Err() != nil {
				return fmt.Errorf("%w: %d are open with this peer, which is the limit set by Limits.StreamsPerPeer", errTooMany, u.ofPeer)
			}
			h.slotChanged.waitContext(roomCtx, &h.mu)
		case s.inbound && !h.hasInboundRoom(u):
			isFull := u.total >= h.cfg.Inbound
			if !h.evict(func(old *slot) bool { return old.inbound && (isFull || old.owner == s.owner) }) {
				return errTooMany
			}
		case s.inbound && u.handshakes >= maxHalfOpen:
			return errTooMany
		case !s.inbound && u.handshakes >= maxDialing:
			h.slotChanged.waitContext(ctx, &h.mu)
		default:
			s.ctx, s.cancel = context.WithCancelCause(ctx)
			h.slots = append(h.slots, s)
			h.work.Add(1)
			return nil
		}
	}
}

// hasInboundRoom reports whether the owner whose usage is u may open another stream.
func (h *Host) hasInboundRoom(u usage) bool {
	return budget.MayTake(u.ofOwner, h.cfg.PerPeer, h.cfg.Inbound-u.total)
}

// evict closes the socket of the oldest selected stream that only waits for its peer to close too.
// It reports whether there was one. The caller must hold h.mu, which evict releases meanwhile.
func (h *Host) evict(selects func(*slot) bool) bool {
	i := slices.IndexFunc(h.slots, func(s *slot) bool { return s.stage == stageDelivered && selects(s) })
	if i < 0 {
		return false
	}
	c := h.slots[i].conn
	h.mu.Unlock()
	defer h.mu.Lock()
	c.waiveIfIdle()
	c.release()
	return true
}

// advance moves s to a stage, unless it is further already.
func (h *Host) advance(s *slot, to stage) {
	h.mu.Lock()
	defer h.mu.Unlock()
	s.stage = max(s.stage, to)
	h.slotChanged.Broadcast()
}

// establish completes the handshake of c, unless that was interrupted. From then on, c frees its slot.
func (h *Host) establish(c *Conn) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	s := c.slot
	if h.isStopped() {
		return errNodeClosed
	}
	if s.ctx.Err() != nil {
		return context.Cause(s.ctx)
	}
	s.conn = c
	s.stage = stageOpen
	s.cancel(nil)
	h.slotChanged.Broadcast()
	return nil
}

// free removes s from the host.
func (h *Host) free(s *slot) {
	s.cancel(nil)
	h.mu.Lock()
	defer h.mu.Unlock()
	if s.stage == stageFreed {
		return
	}
	s.stage = stageFreed
	h.slots = slices.DeleteFunc(h.slots, func(other *slot) bool { return other == s })
	h.retire(s)
	h.slotChanged.Broadcast()
	h.work.Done()
}
