package zyre

import (
	"github.com/zyremesh/go-zyre/internal/zyre/eventqueue"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	// minRunMsgs is how many consecutive whispers and shouts make a run. minRunBytes is
	// how many bytes of content do. Fewer messages are handled one by one.
	minRunMsgs  = 4
	minRunBytes = 16 << 10
)

// newRun makes a run of the consecutive whispers and shouts of a batch that begin with
// message from. It ends before any other message, a message of a layer, and a wrap of the
// sequence number.
func (w *peerConn) newRun(b *link.Batch, from int) *eventqueue.Run {
	run := eventqueue.NewRun()
	frames := 0
	next := 0
	for i := from; i < b.Len(); i++ {
		head := b.Head(i)
		n, size := b.Content(i)
		kind, seq, group := w.dec.Data(head, n, size)
		switch {
		case kind == 0, i > from && int(seq) != next, w.layers != nil && w.layers.ofFrame(b.First(i)) != nil:
			return run
		case i == from:
			run.SetFirstSeq(seq)
		}
		next = int(seq) + 1
		frames += n
		var groupNumber uint32
		if kind == zre.KindShout {
			groupNumber = run.Group(group)
		}
		run.Add(frames, groupNumber, size)
	}
	return run
}

// newShortRun makes a run of a batch that has nothing but whispers of one short frame
// each, like most streams. It stores nothing for a single message, as the batch can be
// read again. It returns nil for other batches.
func (w *peerConn) newShortRun(b *link.Batch) *eventqueue.Run {
	n, head := b.Series()
	if n < minRunMsgs {
		return nil
	}
	if w.layers != nil && w.layers.inSeries(b, n) {
		return nil
	}
	first, ok := zre.WhisperSeq(head)
	if !ok {
		return nil
	}
	run := eventqueue.NewShortRun(n, b.SeriesBytes())
	run.SetFirstSeq(first)
	return run
}
