package zyre

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/node/leaves"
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

// Whisper sends a message to one peer. The caller may reuse the frames after the call.
// Without frames, Whisper sends one empty frame.
//
// A nil error means that the message is queued behind earlier ones. It is delivered once
// and in order, even if connections break, unless the peer exits first. In that case,
// Event.Lost of the Exit event counts the messages that may have been lost. See
// docs/reference/guarantees.md.
//
// Whisper applies backpressure: while the peer's queue is full (see Limits.QueueMsgs
// and Limits.QueueBytes) or the peer has asked this node to slow down, it blocks until
// there is room, ctx is done, or the peer exits.
//
// Whisper may be called from the loop that receives events. The loop can answer each shout with one
// whisper to its sender, before it receives again. That whisper gets room that this node's own shouts
// cannot take, so programs that shout from a second goroutine can answer each other at any volume.
// Other loops that block each other for a second read on into a reserve.
// With the default Limits, each of two loops can thus fall behind by 192 MiB or a million messages,
// and each of three or more by 64 MiB. Beyond that, the node logs a warning, and the session ends
// after Config.SlowPeer. Send from a second goroutine if you need more, or if you cannot let one slow
// peer delay the loop.
//
// A peer can exit and reconnect while its messages are still in the reserve. Until the application
// has received that Exit event, a Whisper to the peer that would block returns ErrUnknownPeer.
//
// The error matches ErrUnknownPeer, ErrTooLarge, ErrClosed, or ctx.Err(). It also
// matches ErrSlowPeer if ctx was done while the queue was full. After an error, the
// message is not sent, and later messages are unaffected.
func (n *Node) Whisper(ctx context.Context, peer ID, frames ...[]byte) error {
	if n.mu.Reentered() {
		return ErrInCallback
	}
	isUpkeep := marksUpkeep(ctx, frames)
	if ctx.Err() == nil && n.append(peer, frames, isUpkeep) {
		return nil
	}
	waited, err := n.retryWhileFull(ctx, peer, func() error {
		n.mu.scratch.whisper = node.WhisperTo{Peer: peer, Content: n.content(frames), IsUpkeep: isUpkeep}
		n.mu.scratch.whisper.IsAnswer = n.events.IsFull() && !n.isLayer(n.mu.scratch.frames) && n.events.HasUnanswered(peer)
		n.mu.scratch.largeWhisper = framing.Size(n.mu.scratch.frames) >= sharedContent
		err := n.request(&n.mu.scratch.whisper)
		n.mu.scratch.largeWhisper = false
		if errors.Is(err, ErrSlowPeer) && n.answersEndedSession(&n.mu.scratch.whisper) {
			return ErrUnknownPeer
		}
		if err == nil && n.mu.scratch.whisper.IsAnswer {
			n.events.NoteAnswer(peer)
		}
		if err == nil && n.mu.observers.wantMessages {
			n.notifyMessage(Message{Sent: true, Kind: Whisper, Peer: peer, Frames: len(n.mu.scratch.frames), Bytes: framing.Size(n.mu.scratch.frames)})
		}
		return err
	})
	switch {
	case errors.Is(err, ErrUnknownPeer) && peer == n.id:
		err = fmt.Errorf("%w: %s is this node's own ID", err, peer)
	case errors.Is(err, ErrUnknownPeer):
		err = fmt.Errorf("%w %s: it has not connected yet, or has left%s", err, peer, leaves.Hint(n.isLeaf))
	case errors.Is(err, ErrSlowPeer):
		err = fmt.Errorf("%w: %s", err, peer)
	}
	return n.explainWait(waited, err)
}

// marksUpkeep reports whether a layer sends frames with naming.WithUpkeep. Other messages do not pay for searching ctx.
func marksUpkeep(ctx context.Context, frames [][]byte) bool {
	return len(frames) > 0 && naming.IsLayerMessage(frames[0]) && ctx.Value(naming.UpkeepKey{}) != nil
}

// append queues a whisper behind others to the same peer: the usual case of a stream,
// which needs neither the time nor an effect of the engine. In other cases, it does
// nothing and returns false.
func (n *Node) append(peer ID, frames [][]byte, isUpkeep bool) bool {
	size := framing.Size(frames)
	if size >= sharedContent {
		return false
	}
	n.mu.Lock()
	if !n.mu.phase.active() || n.topics.owesFilters {
		n.mu.Unlock()
		return false
	}
	number, seq, ok := n.mu.engine.Append(peer, frames, size, isUpkeep)
	if !ok {
		n.mu.Unlock()
		return false
	}
	w := n.connected(number)
	if w != nil {
		if wire := n.mu.engine.Appended(); wire != nil {
			w.conn.QueueEncoded(wire)
		} else {
			w.conn.QueueLocked(zre.AppendWhisper(n.mu.scratch.head[:0], seq), frames, false)
		}
		n.mu.counts.sent++
	}
	if n.mu.observers.wantMessages {
		n.notifyMessage(Message{Sent: true, Kind: Whisper, Peer: peer, Frames: len(frames), Bytes: size})
	}
	n.mu.Unlock()
	if w != nil {
		w.conn.Flush()
	}
	return true
}

// Shout sends a message to every peer in group. This node does not need to be a member,
// and does not receive the message itself. If the group has no members, Shout does
// nothing and returns nil. Frames are handled as in Whisper.
//
// The message is queued for all members or, if Shout returns an error, for none. While
// any member's queue is full, Shout blocks until there is room or ctx is done, so the
// slowest member sets the pace. A member that makes no progress for Config.SlowPeer is
// disconnected, but during an outage only if another member is reachable. Use TryShout to skip
// slow members instead. The caller may reuse the frames after the call.
//
// A member whose Limits.Message or Limits.Frames the message exceeds is disconnected too, so
// that it cannot keep the message from the others. If no member accepts a message of more than
// 64 KiB or 64 frames, Shout returns ErrTooLarge instead.
//
// The error matches ErrInvalidGroup, ErrTooLarge, ErrClosed, or ctx.Err(). It also
// matches ErrSlowPeer if ctx was done while a queue was full.
func (n *Node) Shout(ctx context.Context, group string, frames ...[]byte) error {
	return n.shoutTo(ctx, nil, group, frames...)
}

// shoutTo implements hooks.Node.ShoutTo.
func (n *Node) shoutTo(ctx context.Context, to hooks.Selection, group string, frames ...[]byte) error {
	if n.mu.Reentered() {
		return ErrInCallback
	}
	waited, err := n.retryWhileFull(ctx, ID{}, func() error {
		n.mu.scratch.shout = node.ShoutTo{Group: group, Content: n.content(frames), Only: to}
		err := n.request(&n.mu.scratch.shout)
		if err == nil {
			n.notifyShout(group)
		}
		return err
	})
	if errors.Is(err, ErrSlowPeer) {
		err = fmt.Errorf("%w: a member of %q is not keeping up (TryShout skips such members)", err, group)
	}
	return n.explainWait(waited, err)
}

// TryShout is like Shout, but never blocks. It skips a member if the member's queue is full
// (see Limits.QueueMsgs and Limits.QueueBytes), if the member has asked this node to slow
// down, if it is reconnecting, or if the message exceeds its Limits.Message or Limits.Frames.
// TryShout returns the sorted IDs of the skipped members. They miss this message, and receive
// later ones once they have room, so a slow member does not delay the others. A member that
// makes no progress for Config.SlowPeer is still disconnected.
//
// The caller may reuse the frames after the call. The error matches ErrInvalidGroup,
// ErrTooLarge or ErrClosed, and means that the message was not sent to any member.
func (n *Node) TryShout(group string, frames ...[]byte) (missed []ID, err error) {
	if n.mu.Reentered() {
		return nil, ErrInCallback
	}
	n.mu.Lock()
	defer n.unlock()
	n.mu.scratch.shout = node.ShoutTo{Group: group, Content: n.content(frames), Partial: true}
	if err = n.request(&n.mu.scratch.shout); err == nil {
		missed = slices.Clone(n.mu.scratch.missed)
		n.notifyShout(group)
	}
	n.release()
	return missed, err
}

// ShoutLatest is a non-blocking Shout for data of which only the latest value matters, such
// as a sensor reading. For each member, it replaces a queued message with the same group
// and key whose transmission has not begun. A member on a slow link therefore receives
// fewer but current values, and the last value reaches every member that stays connected.
// Receivers see ordinary shouts, without the key.
//
// Messages with the same key stay in order. If messages with different keys are queued, the
// keys take turns. Messages sent with other methods can overtake the queued ones. The
// caller may reuse the frames after the call. The limits of members apply as in Shout.
//
// If the error matches ErrInvalidGroup, ErrTooLarge or ErrClosed, nothing was sent.
// ErrSlowPeer means that a member misses this message, because the values already queued
// for that member would exceed Limits.QueueMsgs or Limits.QueueBytes; the other members
// receive it.
func (n *Node) ShoutLatest(group, key string, frames ...[]byte) error {
	return n.shoutLatestTo(nil, group, key, frames...)
}

// shoutLatestTo implements hooks.Node.ShoutLatestTo.
func (n *Node) shoutLatestTo(to hooks.Selection, group, key string, frames ...[]byte) error {
	if n.mu.Reentered() {
		return ErrInCallback
	}
	n.mu.Lock()
	defer n.unlock()
	defer n.release()
	n.mu.scratch.latest = node.ShoutLatest{Group: group, Key: key, Content: n.content(frames), Only: to}
	err := n.request(&n.mu.scratch.latest)
	if err == nil || errors.Is(err, ErrSlowPeer) {
		n.notifyShout(group)
	}
	return err
}

// notifyShout notifies observers that the current frames were shouted. The caller must hold mu.
func (n *Node) notifyShout(group string) {
	if n.mu.observers.wantMessages {
		n.notifyMessage(Message{Sent: true, Kind: Shout, Group: group, Frames: len(n.mu.scratch.frames), Bytes: framing.Size(n.mu.scratch.frames)})
	}
}

// content returns frames in the form that the engine needs, valid until release. It has
// at least one frame, because C nodes and pyre do not count a message without frames.
func (n *Node) content(frames [][]byte) [][]byte {
	n.mu.scratch.frames = append(n.mu.scratch.frames[:0], frames...)
	if len(frames) == 0 {
		n.mu.scratch.frames = append(n.mu.scratch.frames, nil)
	}
	return n.mu.scratch.frames
}

// release drops the references to the caller's frames.
func (n *Node) release() {
	clear(n.mu.scratch.frames)
	n.mu.scratch.whisper.Content = nil
	n.mu.scratch.shout.Content = nil
	n.mu.scratch.latest.Content = nil
}
