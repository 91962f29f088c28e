package zyre

import (
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// hubDials records which gossip hubs have answered. A finished handshake does not show that, because the
// list of nodes follows a round trip later. The zero value is empty and safe for concurrent use.
type hubDials struct {
	mu         sync.Mutex
	latest     map[zre.Endpoint]*hubDial
	hasGreeted map[zre.Endpoint]bool
}

// hubDial is the result of the latest dial of a hub, or of the one that the hub has answered.
type hubDial struct {
	conn       *link.Conn // nil if the dial has failed
	handshake  int64      // the bytes that conn had received at the end of its handshake
	hasRefused bool
}

func (d *hubDial) hasAnswered() bool {
	if d == nil || d.conn == nil {
		return false
	}
	received, _ := d.conn.Moved()
	return received > d.handshake
}

// record stores the result of a dial that took the given time.
func (h *hubDials) record(hub zre.Endpoint, conn *link.Conn, err error, took time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.latest[hub].hasAnswered() {
		return
	}
	d := &hubDial{conn: conn}
	if err == nil {
		d.handshake, _ = conn.Moved()
	} else {
		d.hasRefused = isDeadEnd(err) && took < slowHangUp
	}
	if h.latest == nil {
		h.latest = map[zre.Endpoint]*hubDial{}
	}
	h.latest[hub] = d
}

// noteGreeting records that a hub has begun a handshake.
func (h *hubDials) noteGreeting(hub zre.Endpoint) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.hasGreeted == nil {
		h.hasGreeted = map[zre.Endpoint]bool{}
	}
	h.hasGreeted[hub] = true
}

// pending describes a hub, and reports whether it has never answered.
func (h *hubDials) pending(hub zre.Endpoint) (p hooks.Pending, isPending bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	d := h.latest[hub]
	p = hooks.Pending{Kind: hooks.PendingHub, Address: hub.Local(), MayBeOffline: !h.hasGreeted[hub]}
	p.HasRefused = d != nil && d.hasRefused
	return p, !d.hasAnswered()
}
