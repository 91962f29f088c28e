package zyre

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// sendScratch is memory that calls reuse, to avoid allocations. Guarded by Node.mu.
type sendScratch struct {
	head         []byte // an encoded header frame
	frames       [][]byte
	whisper      node.WhisperTo
	shout        node.ShoutTo
	latest       node.ShoutLatest
	missed       []ID // the members that the last TryShout skipped
	read         node.Read
	wrote        node.Wrote
	heard        node.Heard
	largeWhisper bool // the current message is a large whisper, which its caller writes
}

// Whisper sends one message to one peer. The caller may reuse the frames after
// the call. Without frames, Whisper sends one empty frame.
//
// If Whisper returns nil, the message is queued behind earlier ones. It arrives
// unless the peer exits first: Event.Lost of the Exit counts the messages that
// may be lost.
//
// While the queue of the peer is full (Limits.QueueMsgs, Limits.QueueBytes),
// Whisper waits until there is room, ctx ends, or the peer exits.
//
// The error matches ErrUnknownPeer, ErrTooLarge, ErrClosed, or ctx.Err(). It
// also matches ErrSlowPeer if ctx ended while the queue was full. After an
// error the message is not sent, and later messages are not affected.
func (n *Node) Whisper(ctx context.Context, peer ID, frames ...[]byte) error {
	if n.mu.Reentered() {
		return ErrInCallback
	}
	if ctx.Err() == nil && n.append(peer, frames) {
		return nil
	}
	waited, err := n.retryWhileFull(ctx, peer, func() error {
		n.whisper = node.WhisperTo{Peer: peer, Content: n.content(frames)}
		n.largeWhisper = contentSize(n.frames) >= sharedContent
		err := n.request(&n.whisper)
		n.largeWhisper = false
		if err == nil && n.observesMessages {
			n.notifyMessage(Message{Sent: true, Kind: Whisper, Peer: peer, Frames: len(n.frames), Bytes: contentSize(n.frames)})
		}
		return err
	})
	switch {
	case errors.Is(err, ErrUnknownPeer) && peer == n.id:
		err = fmt.Errorf("%w: %s is this node's own ID", err, peer)
	case errors.Is(err, ErrUnknownPeer):
		err = fmt.Errorf("%w %s: it has not entered, or has exited", err, peer)
	case errors.Is(err, ErrSlowPeer):
		err = fmt.Errorf("%w: %s", err, peer)
	}
	return n.explainWait(waited, err)
}

// append queues a whisper behind others to the same peer: the usual case of a stream,
// which needs neither the time nor an effect of the engine. In other cases, it does
// nothing and returns false.
func (n *Node) append(peer ID, frames [][]byte) bool {
	size := contentSize(frames)
	if size >= sharedContent {
		return false
	}
	n.mu.Lock()
	if !n.phase.active() {
		n.mu.Unlock()
		return false
	}
	number, seq, ok := n.engine.Append(peer, frames, size)
	if !ok {
		n.mu.Unlock()
		return false
	}
	w := n.connected(number)
	if w != nil {
		w.conn.QueueLocked(zre.AppendWhisper(n.head[:0], seq), frames, false)
		n.counts.sent++
	}
	if n.observesMessages {
		n.notifyMessage(Message{Sent: true, Kind: Whisper, Peer: peer, Frames: len(frames), Bytes: size})
	}
	n.mu.Unlock()
	if w != nil {
		w.conn.Flush()
	}
	return true
}

// Shout sends one message to every peer in group. This node need not be a
// member, and does not receive the message itself. Without members, Shout does
// nothing and returns nil. Frames are as in Whisper.
//
// Shout reaches all members or, if it returns an error, none. While the queue
// of a member is full, Shout waits until there is room or ctx ends. A member
// that makes no room within Config.SlowPeer is disconnected, so it cannot delay
// the others for longer. TryShout does not wait for such a member.
//
// The error matches ErrInvalidGroup, ErrTooLarge, ErrClosed, or ctx.Err(). It
// also matches ErrSlowPeer if ctx ended while a queue was full.
func (n *Node) Shout(ctx context.Context, group string, frames ...[]byte) error {
	if n.mu.Reentered() {
		return ErrInCallback
	}
	waited, err := n.retryWhileFull(ctx, ID{}, func() error {
		n.shout = node.ShoutTo{Group: group, Content: n.content(frames)}
		err := n.request(&n.shout)
		if err == nil {
			n.notifyShout(group)
		}
		return err
	})
	if errors.Is(err, ErrSlowPeer) {
		err = fmt.Errorf("%w: a member of %q (TryShout skips such members)", err, group)
	}
	return n.explainWait(waited, err)
}

// TryShout sends one message to those members of group that have room for it, and
// never waits. It returns the others, sorted by ID: those whose queue is full
// (Limits.QueueMsgs, QueueBytes), or whose connection is being restored. They miss this
// message, and get later ones once they have room. So a stuck member delays no other. It
// is disconnected if it accepts no data for Config.SlowPeer.
//
// The frames may be reused once the call returns. The error matches ErrInvalidGroup,
// ErrTooLarge or ErrClosed; the message was then sent to no member.
func (n *Node) TryShout(group string, frames ...[]byte) (missed []ID, err error) {
	if n.mu.Reentered() {
		return nil, ErrInCallback
	}
	n.mu.Lock()
	defer n.unlock()
	n.shout = node.ShoutTo{Group: group, Content: n.content(frames), Partial: true}
	if err = n.request(&n.shout); err == nil {
		missed = slices.Clone(n.missed)
		n.notifyShout(group)
	}
	n.release()
	return missed, err
}

// ShoutLatest sends a reading that the next one outdates, and never waits. For each
// member, it replaces an earlier message with the same group and key that has not
// begun to leave. The last one arrives at every member that stays. So a member
// on a slow link gets fewer readings, and fresh ones. Receivers see ordinary
// shouts, without the key.
//
// Messages with one key keep their order. Waiting keys take turns, and other
// messages may overtake them. The frames may be reused once the call returns.
//
// After an error that matches ErrInvalidGroup, ErrTooLarge or ErrClosed, nothing was
// sent. ErrSlowPeer means that a member misses this message, because the keys that
// wait for it exceed Limits.QueueMsgs or QueueBytes. The other members get it.
func (n *Node) ShoutLatest(group, key string, frames ...[]byte) error {
	if n.mu.Reentered() {
		return ErrInCallback
	}
	n.mu.Lock()
	defer n.unlock()
	defer n.release()
	n.latest = node.ShoutLatest{Group: group, Key: key, Content: n.content(frames)}
	err := n.request(&n.latest)
	if err == nil || errors.Is(err, ErrSlowPeer) {
		n.notifyShout(group)
	}
	return err
}

// notifyShout tells observers that the current frames were shouted. The caller must hold mu.
func (n *Node) notifyShout(group string) {
	if n.observesMessages {
		n.notifyMessage(Message{Sent: true, Kind: Shout, Group: group, Frames: len(n.frames), Bytes: contentSize(n.frames)})
	}
}

// content returns frames in the form that the engine needs, valid until release. It has
// at least one frame, because C nodes and pyre do not count a message without frames.
func (n *Node) content(frames [][]byte) [][]byte {
	n.frames = append(n.frames[:0], frames...)
	if len(frames) == 0 {
		n.frames = append(n.frames, nil)
	}
	return n.frames
}

// release drops the references to the caller's frames.
func (n *Node) release() {
	clear(n.frames)
	n.whisper.Content, n.shout.Content = nil, nil
	n.latest.Content = nil
}
