package service

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/service/internal/pacer"
	"github.com/zyremesh/go-zyre/zyre"
)

// errExited means that the peer has exited during a transfer.
var errExited = fmt.Errorf("%w: the peer has exited", zyre.ErrUnknownPeer)

// transfer sends messages of one call in order, within their peer's flow control window. It returns
// when the last one has been passed to the node, or the peer has refused the call. After an error,
// the last message does not arrive. The caller must hold mu, which transfer unlocks while it sends or
// waits.
func (m *Mesh) transfer(ctx context.Context, to zyre.ID, messages ...[]byte) error {
	size := 0
	for _, data := range messages {
		size += len(data)
	}
	if m.pacer.Admit(m.clock.Now(), to, size) {
		sent, err := m.whisper(ctx, to, messages)
		m.unsent(to, messages[sent:])
		return err
	}
	t := m.pacer.Send(to, messages)
	for t.State() == pacer.Sending {
		now := m.clock.Now()
		unsent := t.Unsent()
		whispers, again := m.pacer.Next(now, t)
		m.performPacer()
		var err error
		if len(whispers) > 0 {
			var sent int
			sent, err = m.whisper(ctx, to, whispers)
			if err != nil {
				unsent = unsent[pacer.CountWhole(whispers[:sent]):]
			}
		} else {
			err = m.awaitTurn(ctx, t, again.Sub(now))
		}
		if errors.Is(err, zyre.ErrUnknownPeer) && t.State() == pacer.Gone {
			break
		}
		if err != nil && len(unsent) > 0 {
			m.pacer.Cancel(m.clock.Now(), t)
			m.performPacer()
			m.unsent(to, unsent)
			return err
		}
	}
	if t.State() == pacer.Gone {
		return errExited
	}
	return nil
}

// unsent reports unsent messages to the engine. The caller must hold mu.
func (m *Mesh) unsent(to zyre.ID, messages [][]byte) {
	for _, data := range messages {
		m.engine.Unsent(engine.Message{Peer: to, Data: data})
	}
}

// whisper is like zyre.Node.WhisperBatch. The caller must hold mu, which whisper releases
// temporarily.
func (m *Mesh) whisper(ctx context.Context, to zyre.ID, whispers [][]byte) (int, error) {
	m.mu.Unlock()
	defer m.mu.Lock()
	batch := make([][][]byte, len(whispers))
	for i := range whispers {
		batch[i] = whispers[i : i+1]
	}
	return m.node.WhisperBatch(ctx, to, batch...)
}

// awaitTurn waits until the pacer wakes a transfer, for at most limit. The caller must hold mu, which
// awaitTurn releases while it waits.
func (m *Mesh) awaitTurn(ctx context.Context, t *pacer.Transfer, limit time.Duration) error {
	wake := make(chan struct{}, 1)
	t.Ref = wake
	m.mu.Unlock()
	defer m.mu.Lock()
	select {
	case <-wake:
	case <-time.After(limit):
	case <-ctx.Done():
		return ctx.Err()
	case <-m.sending.Done():
		return zyre.ErrClosed
	}
	return nil
}

// performPacer performs the effects of the pacer. The caller must hold mu.
func (m *Mesh) performPacer() {
	fx := m.pacer.Effects()
	for _, msg := range fx.Replies {
		m.reply(msg)
	}
	for _, t := range fx.Wake {
		signal(t.Ref)
	}
	if fx.Synced {
		m.changed.Broadcast()
	}
	for _, msg := range fx.Failures {
		m.engine.Receive(m.clock.Now(), msg.Peer, msg.Data)
	}
}

// signal wakes the goroutine that waits on ref, if ref is a channel.
func signal(ref any) {
	wake, _ := ref.(chan struct{})
	clock.Wake(wake)
}
