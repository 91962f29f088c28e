package console

import (
	"context"
	"errors"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// ErrStop is returned by a Follow callback to stop without an error.
var ErrStop = errors.New("enough")

// Follow calls see for every event until ctx is done, the node closes or see returns an error. It
// returns nil for ErrStop and for cancellation.
func Follow(ctx context.Context, node *zyre.Node, out *Printer, see func(*zyre.Event) error) error {
	buf := make([]zyre.Event, 64)
	for {
		if more, err := FollowBatch(ctx, node, out, buf, see); !more || err != nil {
			return err
		}
	}
}

// FollowBatch is Follow for one batch of events, after which it flushes out. It reports whether more
// events may follow.
func FollowBatch(ctx context.Context, node *zyre.Node, out *Printer, buf []zyre.Event, see func(*zyre.Event) error) (more bool, err error) {
	n, err := node.RecvBatch(ctx, buf)
	if err != nil {
		if ctx.Err() != nil || errors.Is(err, zyre.ErrClosed) {
			return false, nil
		}
		return false, err
	}
	defer clear(buf[:n]) // frees the frames
	for i := range buf[:n] {
		out.Track(&buf[i])
		if err = see(&buf[i]); err != nil {
			break
		}
		hooks.Of(node).NoteProgress()
	}
	if flushed := out.Flush(); flushed != nil {
		return false, flushed
	}
	if errors.Is(err, ErrStop) {
		return false, nil
	}
	return err == nil, err
}
