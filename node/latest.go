package node

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

type heldKey struct{ group, key string }

// heldShouts holds the newest message of ShoutLatest for each key, until the link to one member
// has room. A nil *heldShouts is empty.
type heldShouts struct {
	order []heldKey            // the keys of byKey, longest waiting first
	byKey map[heldKey]*zre.Msg // members may share a message, so it is read-only
	bytes int                  // size of all keys and messages

	released int // how many keys have left the front of order
}

func (h *heldShouts) len() int {
	if h == nil {
		return 0
	}
	return len(h.order)
}

func (h *heldShouts) size() int {
	if h == nil {
		return 0
	}
	return h.bytes
}

func shoutSize(m *zre.Msg) int { return headerAllowance + len(m.Group) + framing.Size(m.Content) }

// put holds m. It reports false if that exceeds the limits.
func (h *heldShouts) put(k heldKey, m *zre.Msg, l *Limits) bool {
	others := len(h.order)
	size := h.bytes + len(k.key) + shoutSize(m)
	old := h.byKey[k]
	if old != nil {
		others--
		size -= len(k.key) + shoutSize(old)
	}
	isFull := others >= l.QueueMsgs || size > l.QueueBytes
	if others > 0 && isFull {
		return false
	}
	if old == nil {
		h.order = append(h.order, k)
	}
	h.byKey[k] = m
	h.bytes = size
	return true
}

// forget removes the message of a key. The caller removes the key from order.
func (h *heldShouts) forget(k heldKey) {
	h.bytes -= len(k.key) + shoutSize(h.byKey[k])
	delete(h.byKey, k)
}

// shoutLatest sends a message to the members whose links keep up, and holds it for the others.
func (e *Engine) shoutLatest(now mono.Time, c *ShoutLatest, fx *Effects) error {
	if err := checkGroup(c.Group); err != nil {
		return err
	}
	content := orEmptyFrame(c.Content)
	members := e.members.selected(c.Group, c.Only)
	size, err := e.cfg.checkContent(content)
	if err == nil {
		err = checkMembers(members, len(content), size-headerAllowance)
	}
	if err != nil {
		return err
	}
	noteExceededLimits(members, len(content), size-headerAllowance, fx)
	e.scratchMsg = zre.Msg{Kind: zre.KindShout, Group: c.Group, Content: content}
	var held *zre.Msg // one copy serves all members
	ready := e.scratchPeers[:0]
	for _, p := range members {
		if p.heldShouts == nil && e.takeWindow(p, &e.scratchMsg) {
			ready = append(ready, p)
			continue
		}
		if held == nil {
			held = cloneShout(&e.scratchMsg)
		}
		if p.heldShouts == nil {
			p.heldShouts = &heldShouts{byKey: map[heldKey]*zre.Msg{}}
			e.ticks.markActive(p, mono.Never)
		}
		if !p.heldShouts.put(heldKey{c.Group, c.Key}, held, &e.cfg.Limits) {
			err = fmt.Errorf("%w: %d keys totaling %d bytes are queued for %s", ErrSlowPeer, p.heldShouts.len(), p.heldShouts.bytes, p.profile.name)
		}
	}
	e.sendContent(now, ready, &e.scratchMsg, false, fx)
	for _, p := range ready {
		e.probeWindow(now, p, fx)
	}
	clear(ready)
	e.scratchPeers = ready
	return err
}

func cloneShout(m *zre.Msg) *zre.Msg {
	content := make([][]byte, len(m.Content))
	for i, frame := range m.Content {
		content[i] = bytes.Clone(frame)
	}
	return &zre.Msg{Kind: zre.KindShout, Group: m.Group, Content: content}
}

// releaseHeld sends as many held messages as the window of p allows.
func (e *Engine) releaseHeld(now mono.Time, p *peer, fx *Effects) {
	if !p.visible() || !p.canSend() {
		return
	}
	p.updateWindow(now, e.cfg)
	for h := p.heldShouts; h.len() > 0; {
		k := h.order[0]
		m := h.byKey[k]
		if _, member := slices.BinarySearch(p.profile.groups, k.group); member {
			if !e.takeWindow(p, m) {
				break
			}
			e.sendContent(now, []*peer{p}, m, false, fx)
		}
		h.order = h.order[1:]
		h.released++
		h.forget(k)
	}
	if p.heldShouts.len() == 0 {
		p.heldShouts = nil
	}
	e.probeWindow(now, p, fx)
}

// releaseGroup queues the held messages for a group that this node leaves, as far as the queues
// have room. Members then get them before the LEAVE.
func (e *Engine) releaseGroup(now mono.Time, group string, fx *Effects) {
	for _, p := range e.members[group] {
		h := p.heldShouts
		if h == nil || !p.canSend() {
			continue
		}
		rest := h.order[:0]
		for _, k := range h.order {
			if m := h.byKey[k]; k.group == group && p.mailbox.queue.hasRoom(shoutSize(m), &e.cfg.Limits) {
				e.sendContent(now, []*peer{p}, m, false, fx)
				h.forget(k)
			} else {
				rest = append(rest, k)
			}
		}
		h.order = rest
	}
}
