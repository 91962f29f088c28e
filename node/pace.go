package node

import (
	"github.com/zyremesh/go-zyre/zre"
)

// Pace lets a caller that holds replaceable messages for a peer share the window of ShoutLatest. sent
// is the size of those that it has whispered since its last call. The result is how many more bytes the
// link takes without delay. If that is zero, call Pace again after the peer has sent a message.
func (e *Engine) Pace(now Time, id zre.ID, sent int, fx *Effects) (room int) {
	p := e.peers.get(id)
	if p == nil || !p.visible() || !p.canSend() || e.stopping {
		return 0
	}
	w := p.window()
	w.inFlight += sent
	room = max(0, w.size-w.inFlight)
	w.isExhausted = w.isExhausted || room == 0
	e.probeWindow(now, p, fx)
	return room
}
