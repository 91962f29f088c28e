package service

import (
	"context"
	"errors"
	"time"

	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/zyre"
)

// silentPoll is how often the state of a silent peer is checked. No event reports its recovery.
const silentPoll = time.Second

// avoidSilent makes calls prefer other instances while a peer is silent, and hedges the idempotent
// calls that it has. It does not call the node.
func (m *Mesh) avoidSilent(id zyre.ID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.ctx.Err() != nil {
		return
	}
	m.engine.SetSilent(id, true)
	m.perform()
	if m.silent[id] == nil {
		m.silent[id] = time.AfterFunc(silentPoll, func() { m.checkSilent(id) })
	}
}

// checkSilent stops avoiding a peer that has recovered or exited. Otherwise, it hedges the calls that have
// had no other instance so far.
func (m *Mesh) checkSilent(id zyre.ID) {
	peer, connected := m.node.Peer(id)
	m.mu.Lock()
	defer m.mu.Unlock()
	if connected && peer.State == zyre.Silent && m.ctx.Err() == nil {
		m.engine.SetSilent(id, true)
		m.perform()
		m.silent[id].Reset(silentPoll)
		return
	}
	delete(m.silent, id)
	m.engine.SetSilent(id, false)
}

// errInterrupted means that a request was not sent in full, because the call no longer waits for its instance.
var errInterrupted = errors.New("the call has moved to another instance")

// sendInterruptibly sends the CALL of an idempotent call. That can block for as long as a silent instance
// stays connected, so engine.Effects.Interrupt ends it. The caller must hold mu, which sendInterruptibly
// releases temporarily.
func (m *Mesh) sendInterruptibly(c *call, msg engine.Message, isLarge bool) (unsent error) {
	ctx, interrupt := context.WithCancel(c.ctx)
	defer interrupt()
	m.requests[c.Call] = interrupt
	defer delete(m.requests, c.Call)
	if isLarge {
		unsent = m.transferRequest(ctx, c, msg)
	} else {
		unsent = m.send(ctx, msg)
	}
	if errors.Is(unsent, context.Canceled) && c.ctx.Err() == nil {
		return errInterrupted
	}
	return unsent
}
