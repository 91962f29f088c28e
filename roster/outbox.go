package roster

import (
	"errors"

	"github.com/zyremesh/go-zyre/roster/internal/exchange"
	"github.com/zyremesh/go-zyre/zyre"
)

// outbox has what waits to be sent to one peer. Each has its own goroutine, so that a peer with a
// full queue holds up no other. Guarded by exchange.mu.
type outbox struct {
	tell, ask, give bool
	sending         bool // its goroutine runs
}

// outbox needs mu.
func (x *exchanger) outbox(id zyre.ID) *outbox {
	if x.outboxes[id] == nil {
		x.outboxes[id] = &outbox{}
	}
	return x.outboxes[id]
}

// startSenders needs mu.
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
		// If the peer has left, its next entry begins with a new comparison.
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
	case box.tell:
		box.tell = false
		frames := [][]byte{[]byte(exchange.Have), versionOf(x.current).Frame()}
		if x.inMemory {
			frames = append(frames, []byte(exchange.Unsaved))
		}
		return frames
	case box.ask:
		box.ask = false
		return [][]byte{[]byte(exchange.Want), nil}
	case box.give:
		box.give = false
		return [][]byte{[]byte(exchange.Text), x.current.Text}
	}
	delete(x.outboxes, id)
	return nil
}
