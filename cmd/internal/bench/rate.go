package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/zyre"
)

// partnerTimeout limits how long a benchmark waits for its other process.
const partnerTimeout = 10 * time.Second

// drainTimeout limits how long Flood waits for the sink to receive the queued messages.
const drainTimeout = 30 * time.Second

// Sink receives count whispers with Borrow or Recv, and prints their throughput.
func Sink(ctx context.Context, node *zyre.Node, out *console.Printer, count int, withRecv bool) error {
	var began time.Time
	got := 0
	wantsMore := func(kind zyre.EventKind) bool {
		if kind == zyre.Whisper {
			if got == 0 {
				began = time.Now()
			}
			got++
		}
		return got < count
	}
	if withRecv {
		for {
			if ev, err := node.Recv(ctx); err != nil || !wantsMore(ev.Kind) {
				break
			}
		}
	} else {
		for ev, err := range node.Borrow(ctx) {
			if err != nil || !wantsMore(ev.Kind) {
				break
			}
		}
	}
	took := time.Since(began)
	if got < count {
		return fmt.Errorf("stopped after %d of %d whispers", got, count)
	}
	printRate(out, "whisper_rate", float64(count-1), took, "msg/s")
	return nil
}

// Flood finds a Sink and sends it count whispers of size bytes, in batches of batch.
func Flood(ctx context.Context, node *zyre.Node, progress io.Writer, count, size, batch int) error {
	to, err := awaitPartner(ctx, node, "sink")
	if err != nil {
		return err
	}
	_, _ = fmt.Fprintf(progress, "found %s; sending %s of %s\n", console.NameWithID(to.Name, to.ID),
		usertext.Count(count, "message"), usertext.Count(size, "byte"))
	sending, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go watchExit(sending, node, to.ID, cancel)

	began := time.Now()
	if sent, err := floodAll(sending, node, to.ID, count, size, batch); err != nil {
		if ended := context.Cause(sending); ended != nil {
			err = ended
		}
		return fmt.Errorf("after %d of %d messages: %w", sent, count, err)
	}
	// From here on the sink may leave: it has received everything.
	if err := drained(ctx, node, to.ID); err != nil {
		return err
	}
	took := time.Since(began)
	_, _ = fmt.Fprintf(progress, "sent %d messages in %s\n", count, console.FormatDuration(took))
	return nil
}

// floodAll sends count messages in batches of batch, and returns how many it sent.
func floodAll(ctx context.Context, node *zyre.Node, to zyre.ID, count, size, batch int) (sent int, err error) {
	frame := make([]byte, size)
	if batch == 1 {
		for ; sent < count; sent++ {
			if err := node.Whisper(ctx, to, frame); err != nil {
				return sent, err
			}
		}
		return sent, nil
	}
	messages := make([][][]byte, batch)
	for i := range messages {
		messages[i] = [][]byte{frame}
	}
	for sent < count && err == nil {
		var n int
		n, err = node.WhisperBatch(ctx, to, messages[:min(batch, count-sent)]...)
		sent += n
	}
	return sent, err
}

// watchExit calls gone if the sink disconnects. It returns when ctx is done.
func watchExit(ctx context.Context, node *zyre.Node, sink zyre.ID, gone func(error)) {
	for ev, err := range node.Events(ctx) {
		if err != nil {
			return
		}
		if ev.Kind == zyre.Exit && ev.Peer == sink {
			gone(fmt.Errorf("the sink disconnected (%s)", ev.Reason))
		}
	}
}

// drained waits until the queue to a peer is empty, or the peer has left.
func drained(ctx context.Context, node *zyre.Node, id zyre.ID) error {
	ctx, cancel := context.WithTimeout(ctx, drainTimeout)
	defer cancel()
	for {
		p, ok := node.Peer(id)
		if !ok || p.Queued == 0 {
			return nil
		}
		if err := clock.Sleep(ctx, time.Millisecond); err != nil {
			return fmt.Errorf("%d messages are still queued: %w", p.Queued, err)
		}
	}
}

// awaitPartner waits for the peer whose benchmark header is role.
func awaitPartner(ctx context.Context, node *zyre.Node, role string) (zyre.Peer, error) {
	ctx, cancel := context.WithTimeout(ctx, partnerTimeout)
	defer cancel()
	var found []zyre.Peer
	err := node.WaitFor(ctx, func() bool {
		found = lookup.FilterPeers(node.Peers(), func(p zyre.Peer) bool { return p.Headers[RoleHeader] == role })
		return len(found) > 0
	})
	if errors.Is(err, context.DeadlineExceeded) {
		return zyre.Peer{}, fmt.Errorf("no %s found within %v: start one with 'zyre bench %s', using the same --interface and --port", role, partnerTimeout, role)
	}
	if err != nil {
		return zyre.Peer{}, err
	}
	return found[0], nil
}
