package roster

import (
	"errors"

	"github.com/zyremesh/go-zyre/roster/internal/exchange"
	"github.com/zyremesh/go-zyre/zyre"
)

// outbox holds the pending messages for one peer. Each outbox has its own goroutine, so that a peer with
// a full queue does not block the others. The exchanger's mu guards it.
type outbox struct {
	sendVersion, ask, sendRoster bool
	sending                      bool // its goroutine is running
}

// outbox returns a peer's outbox, creating it if necessary. The caller must hold mu.
func (x *exchanger) outbox(id zyre.ID) *outbox {
	if x.outboxes[id] == nil {
		x.outboxes[id] = &outbox{}
	}
	return x.outboxes[id]
}

// startSenders starts a goroutine for each outbox that has none. The caller must hold mu.
func (x *exchanger) startSenders() {
	for id, box := range x.outboxes {
		if !box.sending {
			box.sending = true
			x.senders.Go(func() { x.send(id, box) })
		}
	}
}

func (x *exchanger) send(id zyre.ID, box *outbox) {
	for {
		frames := x.takeMessage(id, box)
		if frames == nil {
			return
		}
		// Other errors do not matter: if the peer has left, versions are compared again when it
		// reconnects.
		if err := x.node.Whisper(x.ctx, id, frames...); errors.Is(err, zyre.ErrTooLarge) {
			x.warn("the roster is larger than a peer accepts: raise Limits.Message", "peer", x.memberOf(id), "error", err)
		}
	}
}

// takeMessage returns the next message of an outbox. If there is none, it removes the outbox.
func (x *exchanger) takeMessage(id zyre.ID, box *outbox) [][]byte {
	x.mu.Lock()
	defer x.mu.Unlock()
	switch {
	case box.sendVersion:
		box.sendVersion = false
		frames := [][]byte{[]byte(exchange.Have), versionOf(x.current).Frame()}
		if x.inMemory {
			frames = append(frames, []byte(exchange.Unsaved))
		}
		return frames
	case box.ask:
		box.ask = false
		return [][]byte{[]byte(exchange.Want), nil}
	case box.sendRoster:
		box.sendRoster = false
		return [][]byte{[]byte(exchange.Text), x.current.Text}
	}
	delete(x.outboxes, id)
	return nil
}
