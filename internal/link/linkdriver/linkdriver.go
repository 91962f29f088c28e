// Package linkdriver contains the connection handling that the gossip and FILEMQ drivers share.
// Each driver keeps its own lock, and its own order of deferred work.
package linkdriver

import (
	"context"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/link"
)

// keepMsgs is the number of messages whose memory a connection keeps.
const keepMsgs = 64

// Parse appends the messages of a batch to msgs. Each must have one frame, or its error is
// errFrames. Parse skips malformed messages, and returns an error for each.
func Parse[M any](msgs []M, b *link.Batch, parse func([]byte) (M, error), errFrames error) (_ []M, bad []error) {
	for i := range b.Len() {
		frames := b.Message(i)
		switch m, err := parse(frames[0]); {
		case err != nil:
			bad = append(bad, err)
		case len(frames) > 1:
			bad = append(bad, errFrames)
		default:
			msgs = append(msgs, m)
		}
	}
	return msgs, bad
}

// Reuse returns an empty list with the memory of msgs, unless that is too large.
func Reuse[M any](msgs []M) []M {
	if cap(msgs) > keepMsgs {
		return nil
	}
	clear(msgs)
	return msgs[:0]
}

// Await waits until done is closed. If ctx is done first, it calls hurry, and eventually returns ctx's error.
func Await(ctx context.Context, done <-chan struct{}, hurry func()) error {
	select {
	case <-done:
		return nil
	case <-ctx.Done():
	}
	if clock.IsClosed(done) {
		return nil
	}
	hurry()
	<-done
	return ctx.Err()
}
